//go:build wasip1

package labrpc

import "reflect"

const (
	// The number of controller servers in the course's tests.
	controllerCount = 3
	// The depth limit of findEnd. A clerk may keep its ends in nested structs, and pointers may
	// form a cycle.
	depthMax = 8
)

// ControllerEnds returns ends that stand for the host's handle to a controller.
func ControllerEnds(handle int) []*ClientEnd {
	ends := make([]*ClientEnd, controllerCount)
	for i := range ends {
		ends[i] = &ClientEnd{number: handle, isController: true}
	}
	return ends
}

// ControllerOf returns the handle of a clerk that was made with ControllerEnds.
func ControllerOf(clerk any) (handle int, found bool) {
	end := findEnd(reflect.ValueOf(clerk), 0)
	if !end.IsValid() {
		return 0, false
	}
	return int(end.FieldByName("number").Int()), end.FieldByName("isController").Bool()
}

// findEnd returns the first ClientEnd in v, or the zero Value.
func findEnd(v reflect.Value, depth int) reflect.Value {
	if !v.IsValid() || v.Type() == reflect.TypeFor[ClientEnd]() {
		return v
	}
	if depth < depthMax {
		for _, part := range partsOf(v) {
			if end := findEnd(part, depth+1); end.IsValid() {
				return end
			}
		}
	}
	return reflect.Value{}
}

// partsOf returns the fields of a struct, the target of a pointer, or one element of a collection.
func partsOf(v reflect.Value) (parts []reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		parts = append(parts, v.Elem())
	case reflect.Slice, reflect.Array:
		if v.Len() > 0 {
			parts = append(parts, v.Index(0))
		}
	case reflect.Map:
		if entries := v.MapRange(); entries.Next() {
			parts = append(parts, entries.Value())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			parts = append(parts, v.Field(i))
		}
	}
	return parts
}
