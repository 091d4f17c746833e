//go:build wasip1

package lab

import (
	"reflect"
	"runtime"

	"raftlab/guest/host"
	"raftlab/guest/labrpc"
)

// Answer is the result of a get or a put in kvsrv1. Err is the name of one of the course's constants, or
// any other value as a quoted string.
type Answer struct {
	Value   string
	Version uint64
	Err     string
}

// VersionedClerk is a client of kvsrv1.
type VersionedClerk struct {
	Get func(key string) Answer
	Put func(key, value string, version uint64) Answer
}

func (c VersionedClerk) serve(call int) {
	var answer Answer
	if call == callVersionedGet {
		answer = c.Get(host.String(0))
	} else {
		answer = c.Put(host.String(0), host.String(1), uint64(host.Int(2)))
	}
	host.PutString(answer.Err)
	host.PutString(answer.Value)
	host.PutInt(int(answer.Version))
}

// Lock is one client's handle to a lock.
type Lock struct{ Acquire, Release func() }

func (l Lock) serve(call int) {
	if call == callAcquire {
		l.Acquire()
	} else {
		l.Release()
	}
}

// Store is the battery's key/value store, on which a lock runs.
type Store struct{ handle int }

// Get returns the value and the version of a key.
func (s Store) Get(key string) Answer {
	host.PutString(key)
	return s.request()
}

// Put sets the value of a key that has this version.
func (s Store) Put(key, value string, version uint64) Answer {
	host.PutString(key)
	host.PutString(value)
	host.PutInt(int(version))
	return s.request()
}

func (s Store) request() Answer {
	runtime.LabRequest(runtime.LabRPC, int64(s.handle))
	return Answer{Err: host.String(0), Value: host.String(1), Version: uint64(host.Int(0))}
}

// endsOfClients maps each tester.Clnt to its ClientEnd.
var endsOfClients map[any]*labrpc.ClientEnd

// NewClnt returns a tester.Clnt whose calls go through this end.
func NewClnt[C any](end *labrpc.ClientEnd) *C {
	if endsOfClients == nil {
		endsOfClients = map[any]*labrpc.ClientEnd{}
	}
	// The extra byte gives each Clnt its own address, even if C is an empty type.
	clnt := &new(struct {
		value C
		_     byte
	}).value
	endsOfClients[clnt] = end
	return clnt
}

// ServerName is the name of the only server, as in the course's tester.
const ServerName = "server-0-0"

// CallThrough is the body of tester.Clnt.Call.
func CallThrough(clnt any, server, method string, args, reply any) bool {
	if server != ServerName {
		panic("the clerk calls the server `" + server + "`, but `MakeClerk` got the name `" + ServerName + "`")
	}
	return endsOfClients[clnt].Call(method, args, reply)
}

// StartSingle calls kvsrv1's constructor, and returns the server among its services. The signature differs
// between the editions, and a single server has no use for the parameters.
func StartSingle[S any](constructor any) *S {
	function := reflect.ValueOf(constructor)
	arguments := make([]reflect.Value, function.Type().NumIn())
	for i := range arguments {
		parameter := function.Type().In(i)
		arguments[i] = reflect.Zero(parameter)
		if parameter.Kind() == reflect.Pointer {
			arguments[i] = reflect.New(parameter.Elem())
		}
	}
	services := function.Call(arguments)[0]
	if services.Kind() != reflect.Slice {
		services = reflect.ValueOf([]any{services.Interface()})
	}
	for i := range services.Len() {
		if server, isServer := services.Index(i).Interface().(*S); isServer {
			return server
		}
	}
	panic("`StartKVServer` does not return the server")
}
