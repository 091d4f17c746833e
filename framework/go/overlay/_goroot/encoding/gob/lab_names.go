// This file exposes gob's registered types to the RPC codec, which must accept and refuse the same
// types as gob.

package gob

import "reflect"

// LabName returns the name under which t is registered.
func LabName(t reflect.Type) (string, bool) {
	found, _ := concreteTypeToName.Load(userType(t).base)
	name, ok := found.(string)
	return name, ok
}

// LabType returns the type that is registered under name.
func LabType(name string) (reflect.Type, bool) {
	found, _ := nameToConcreteType.Load(name)
	t, ok := found.(reflect.Type)
	return t, ok
}
