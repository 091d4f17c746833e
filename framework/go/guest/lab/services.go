//go:build wasip1

package lab

import (
	"reflect"

	"raftlab/guest/labrpc"
)

// Services is the result of a server's constructor since 2025: the objects that have its handlers.
type Services []any

// ServicesOf converts the result of a constructor, which is a slice or one service.
func ServicesOf(result any) (services Services) {
	list := reflect.ValueOf(result)
	if list.Kind() != reflect.Slice {
		return Services{result}
	}
	for i := range list.Len() {
		services = append(services, list.Index(i).Interface())
	}
	return services
}

// Find returns the service of the type S.
func Find[S any](services Services) *S {
	for _, service := range services {
		if found, isIt := service.(*S); isIt {
			return found
		}
	}
	panic("the constructor of a server does not return its " + reflect.TypeFor[S]().Name())
}

// Kill kills each service, as the tester of 2025 does. Later testers end the process instead.
func (services Services) Kill() {
	for _, service := range services {
		if mortal, hasKill := service.(interface{ Kill() }); hasKill && labrpc.Edition < 2026 {
			mortal.Kill()
		}
	}
}

// StartSingle calls kvsrv1's constructor. The signature differs between the editions, and a single server
// has no use for the parameters.
func StartSingle(constructor any) Services {
	function := reflect.ValueOf(constructor)
	arguments := make([]reflect.Value, function.Type().NumIn())
	for i := range arguments {
		parameter := function.Type().In(i)
		arguments[i] = reflect.Zero(parameter)
		if parameter.Kind() == reflect.Pointer {
			arguments[i] = reflect.New(parameter.Elem())
		}
	}
	return ServicesOf(function.Call(arguments)[0].Interface())
}
