package codec

import (
	"bytes"
	"encoding"
	"encoding/gob"
	"reflect"
)

// decode fills v, which has its zero value.
func (c *Codec) decode(r *reader, p *plan, v reflect.Value) {
	switch p.kind {
	case reflect.Bool:
		v.SetBool((r.head() != 0) != p.Negated)
	case reflect.Int:
		v.SetInt(int64(r.head()) - p.Offset)
	case reflect.Uint:
		v.SetUint(r.head() - uint64(p.Offset))
	case reflect.Float64:
		v.SetFloat(r.float())
	case reflect.Complex128:
		r.head()
		v.SetComplex(complex(r.float(), r.float()))
	case reflect.String:
		v.SetString(string(r.bytes()))
	case kindBytes:
		if data := r.bytes(); len(data) > 0 {
			v.SetBytes(data)
		}
	case kindMarshaler:
		unmarshal(r.bytes(), v)
	case reflect.Pointer:
		v.Set(reflect.New(p.elem.typ))
		c.decode(r, p.elem, v.Elem())
	case reflect.Interface:
		if !r.skipNil() {
			v.Set(c.decodeInterface(r))
		}
	case reflect.Slice, reflect.Array:
		n := int(r.head())
		if p.kind == reflect.Slice && n > 0 {
			v.Set(reflect.MakeSlice(p.typ, n, n))
		}
		for i := range n {
			c.decode(r, p.elem, v.Index(i))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(p.typ))
		for range r.head() {
			v.SetMapIndex(c.decodeNew(r, p.key), c.decodeNew(r, p.elem))
		}
	case reflect.Struct:
		for position := range int(r.head()) {
			if field := p.field(position, r.bytes()); field != nil {
				c.decodeField(r, field, v.Field(field.index))
			} else {
				r.skip()
			}
		}
	}
}

func (c *Codec) decodeField(r *reader, field *plan, v reflect.Value) {
	if r.skipNil() {
		return
	}
	c.decode(r, field, v)
	if field.kind == reflect.Pointer && isOmitted(field, v) {
		v.SetZero()
	}
}

// field finds a field by its name, and tries the position likely first. The order can differ,
// because the battery also writes messages, for its scripted peers.
func (p *plan) field(likely int, name []byte) *plan {
	if likely < len(p.fields) && p.fields[likely].Name == string(name) {
		return p.fields[likely]
	}
	for _, field := range p.fields {
		if field.Name == string(name) {
			return field
		}
	}
	return nil
}

func (c *Codec) decodeNew(r *reader, p *plan) reflect.Value {
	v := reflect.New(p.typ).Elem()
	c.decode(r, p, v)
	return v
}

func (c *Codec) decodeInterface(r *reader) reflect.Value {
	if r.peek() == markFixArray|2 {
		r.at++
		return c.decodeNew(r, c.registered(r.bytes()))
	}
	data, isTyped := bytes.CutPrefix(r.bytes(), []byte(typedPrefix))
	if !isTyped {
		return reflect.ValueOf(string(data))
	}
	r.at -= len(data)
	return c.decodeNew(r, c.registered(r.bytes()))
}

func unmarshal(data []byte, v reflect.Value) {
	var err error
	switch target := v.Addr().Interface().(type) {
	case gob.GobDecoder:
		err = target.GobDecode(data)
	case encoding.BinaryUnmarshaler:
		err = target.UnmarshalBinary(data)
	}
	if err != nil {
		panic(err)
	}
}
