// Package codec writes RPC messages in the battery's format, which is MessagePack with field names.
//
// A solution must not notice that this is not gob. So only exported fields travel, a zero value leaves
// its target alone, and the type of an interface value must be registered.
package codec

import (
	"encoding"
	"encoding/gob"
	"reflect"
)

// Side tells a request from its reply.
type Side string

// The two messages of a call.
const (
	Args  Side = "args"
	Reply Side = "reply"
)

// Field says how the battery wants to see a field. The zero value changes nothing.
type Field struct {
	Name    string
	Offset  int64
	Negated bool
}

// Codec encodes and decodes messages.
type Codec struct {
	// Field gets a path such as "Raft.AppendEntries.args.Entries.Term".
	Field func(path string) Field
	// NameOf and TypeOf look into gob's registry.
	NameOf func(reflect.Type) (string, bool)
	TypeOf func(string) (reflect.Type, bool)
	// StringCommands is set if all commands are strings. Any other value then marks a no-op entry.
	StringCommands bool

	plans  map[root]*plan
	names  map[string]*plan
	types  map[reflect.Type]*plan
	buffer []byte
}

type root struct {
	method string
	side   Side
	typ    reflect.Type
}

// A plan has what reflection would have to find out again for each value at one path.
type plan struct {
	Field
	typ  reflect.Type
	kind reflect.Kind
	// Its encoded name, as a field or as a registered type.
	label string
	// Its position in its struct.
	index     int
	fields    []*plan
	key, elem *plan
}

// Kinds that package reflect does not have.
const (
	kindBytes = reflect.UnsafePointer + 1 + iota
	kindMarshaler
)

// Encode returns the message for value. The result is valid until the next call.
func (c *Codec) Encode(method string, side Side, value any) []byte {
	v := reflect.ValueOf(value)
	if !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() {
		panic("gob: cannot encode a nil value")
	}
	c.buffer = c.encode(c.buffer[:0], c.planOf(root{method, side, v.Type()}), v)
	return c.buffer
}

// Decode fills the value that target points to. It keeps parts of message.
func (c *Codec) Decode(method string, side Side, message []byte, target any) {
	if target == nil {
		return
	}
	v := reflect.ValueOf(target)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		panic("gob: attempt to decode into a non-pointer or a nil pointer")
	}
	c.decode(&reader{data: message}, c.planOf(root{method, side, v.Type()}), v)
}

func (c *Codec) planOf(key root) *plan {
	if c.plans == nil {
		c.plans, c.names, c.types = map[root]*plan{}, map[string]*plan{}, map[reflect.Type]*plan{}
	}
	found := c.plans[key]
	if found == nil {
		found = c.newPlan(key.typ, key.method+"."+string(key.side), nil)
		c.plans[key] = found
	}
	return found
}

func (c *Codec) newPlan(t reflect.Type, path string, outer []*plan) *plan {
	p := &plan{typ: t, kind: kindOf(t)}
	outer = append(outer, p)
	inner := func(t reflect.Type) *plan {
		for _, recursive := range outer {
			if recursive.typ == t {
				return recursive
			}
		}
		return c.newPlan(t, path, outer)
	}
	switch p.kind {
	case reflect.Map:
		p.key, p.elem = inner(t.Key()), inner(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Array:
		p.elem = inner(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); isSent(f) {
				field := c.newPlan(f.Type, path+"."+f.Name, outer)
				field.Field, field.index = c.Field(path+"."+f.Name), i
				if field.Name == "" {
					field.Name = f.Name
				}
				field.label = string(appendString(nil, field.Name))
				p.fields = append(p.fields, field)
			}
		}
	}
	return p
}

func isSent(field reflect.StructField) bool {
	t := field.Type
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return field.IsExported() && t.Kind() != reflect.Chan && t.Kind() != reflect.Func
}

// kindOf joins the kinds that have the same encoding.
func kindOf(t reflect.Type) reflect.Kind {
	if t.PkgPath() != "" {
		switch reflect.New(t).Interface().(type) {
		case gob.GobEncoder, encoding.BinaryMarshaler:
			return kindMarshaler
		}
	}
	switch zero := reflect.Zero(t); {
	case zero.CanInt():
		return reflect.Int
	case zero.CanUint():
		return reflect.Uint
	case zero.CanFloat():
		return reflect.Float64
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return kindBytes
	}
	return t.Kind()
}

// registered returns the plan for the interface values whose type has this name.
func (c *Codec) registered(name []byte) *plan {
	found := c.names[string(name)]
	if found == nil {
		t, ok := c.TypeOf(string(name))
		if !ok {
			panic("gob: name not registered for interface: " + string(name))
		}
		found = c.newPlan(t, "", nil)
		c.names[string(name)] = found
	}
	return found
}

// concrete returns the plan for an interface value of type t.
func (c *Codec) concrete(t reflect.Type) *plan {
	found := c.types[t]
	if found == nil {
		name, ok := c.NameOf(t)
		if !ok {
			panic("gob: type not registered for interface: " + t.String())
		}
		found = c.newPlan(t, "", nil)
		found.label = string(appendString(nil, name))
		c.types[t] = found
	}
	return found
}
