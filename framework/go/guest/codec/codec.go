// Package codec writes RPC messages in the battery's format, which is MessagePack with field names.
//
// A solution must not notice that this is not gob. So the codec refuses the same values, and delivers
// the others in the same form. gob_test.go compares the two.
package codec

import (
	"encoding"
	"encoding/gob"
	"reflect"
	"slices"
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
	// If Codes is set, the field is a status code, and keeps its own name. Name then names an
	// additional boolean, which tells whether the field holds one of these codes.
	Codes []string
}

// Codec encodes and decodes messages.
type Codec struct {
	// Field returns the mapping for a path such as "Raft.AppendEntries.args.Entries.Term".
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
	stream *stream
}

type root struct {
	method string
	side   Side
	typ    reflect.Type
}

// A plan caches what reflection would otherwise compute again for each value at one path.
type plan struct {
	Field
	typ  reflect.Type
	kind reflect.Kind
	// The encoded name of the field, or of the registered type.
	label string
	// The field's position in its struct.
	index     int
	offset    uintptr
	fields    []*plan
	key, elem *plan
	// The booleans that the battery reads in place of the status codes of a struct.
	flags []*plan
	// Whether the battery reads this field.
	isMapped bool
	// Whether this is a struct with only fields of the types int, int64 and any, like most log
	// entries.
	isFlat bool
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

// Decode fills the value that target points to, from a message that was encoded from the type sent.
// The value may share memory with message.
//
// gob sends no zero field, so a reused target can keep an old value. Decode returns the name of
// such a field, or "".
func (c *Codec) Decode(method string, side Side, message []byte, sent reflect.Type, target any) (stale string) {
	if target == nil {
		return ""
	}
	v := reflect.ValueOf(target)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		panic("gob: attempt to decode into a non-pointer or a nil pointer")
	}
	for v.Kind() == reflect.Pointer && !v.IsNil() {
		v = v.Elem()
	}
	isSameType := baseOf(v.Type()) == baseOf(sent)
	if isSameType && v.IsZero() {
		c.decode(&reader{data: message}, c.planOf(root{method, side, v.Type()}), v)
		return ""
	}
	// The target is reused or has another type, so let gob itself merge and convert the value.
	p := c.planOf(root{method, side, baseOf(sent)})
	fresh := c.decodeNew(&reader{data: message}, p)
	c.Transfer(fresh.Addr().Interface(), target)
	if !isSameType {
		return ""
	}
	for _, field := range p.fields {
		if isOmitted(field, fresh.Field(field.index)) && !isOmitted(field, v.Field(field.index)) {
			return p.typ.Field(field.index).Name
		}
	}
	return ""
}

// baseOf returns the type behind all pointers.
func baseOf(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

func (c *Codec) planOf(key root) *plan {
	if c.plans == nil {
		c.plans = map[root]*plan{}
		c.names = map[string]*plan{}
		c.types = map[reflect.Type]*plan{}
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
		p.key = inner(t.Key())
		p.elem = inner(t.Elem())
	case reflect.Pointer, reflect.Slice, reflect.Array:
		p.elem = inner(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); isSent(f) {
				field := c.newPlan(f.Type, path+"."+f.Name, outer)
				field.Field = c.Field(path + "." + f.Name)
				field.index = i
				field.offset = f.Offset
				if field.Codes != nil {
					p.flags = append(p.flags, &plan{Field: field.Field, index: i})
					field.Field = Field{}
				}
				field.isMapped = field.Name != ""
				if !field.isMapped {
					field.Name = f.Name
				}
				field.label = string(appendString(nil, field.Name))
				p.fields = append(p.fields, field)
			}
		}
		p.isFlat = p.flags == nil && !slices.ContainsFunc(p.fields, needsReflection)
		if HasOnlyHiddenFields(t) {
			panic("gob: type " + t.String() + " has no exported fields")
		}
	case reflect.Chan, reflect.Func, reflect.UnsafePointer:
		panic("gob: cannot encode type " + t.String())
	}
	return p
}

// HasOnlyHiddenFields reports whether t is a struct, or points to one, that gob refuses because it
// would send none of its fields.
func HasOnlyHiddenFields(t reflect.Type) bool {
	t = baseOf(t)
	if kindOf(t) != reflect.Struct {
		return false
	}
	for i := range t.NumField() {
		if isSent(t.Field(i)) {
			return false
		}
	}
	return t.NumField() > 0
}

func needsReflection(field *plan) bool {
	return field.typ != reflect.TypeFor[any]() && (field.kind != reflect.Int || field.typ.Size() != 8)
}

func isSent(field reflect.StructField) bool {
	t := baseOf(field.Type)
	return field.IsExported() && t.Kind() != reflect.Chan && t.Kind() != reflect.Func
}

// isOmitted reports whether gob would leave out a field with this value. It looks behind pointers.
func isOmitted(p *plan, v reflect.Value) bool {
	switch p.kind {
	case reflect.Pointer:
		return v.IsNil() || isOmitted(p.elem, v.Elem())
	case reflect.Slice, kindBytes:
		return v.Len() == 0
	case reflect.Struct, reflect.Array, kindMarshaler:
		return false
	}
	return v.IsZero()
}

// kindOf returns the kind of t, with one kind for all those that have the same encoding.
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
	case zero.CanComplex():
		return reflect.Complex128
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
