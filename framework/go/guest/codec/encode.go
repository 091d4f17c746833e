package codec

import (
	"bytes"
	"encoding"
	"encoding/binary"
	"encoding/gob"
	"reflect"
	"slices"
	"strconv"
	"unsafe"
)

// typedPrefix distinguishes a command of another type from a string. The battery compares commands
// as bytes, so both are encoded as bytes.
const typedPrefix = "\xc1\xfeGo\xff\xc1"

func (c *Codec) encode(out []byte, p *plan, v reflect.Value) []byte {
	switch p.kind {
	case reflect.Bool:
		return appendBool(out, v.Bool() != p.Negated)
	case reflect.Int:
		return appendInt(out, v.Int()+p.Offset)
	case reflect.Uint:
		return appendUint(out, v.Uint()+uint64(p.Offset))
	case reflect.Float64:
		return appendFloat(out, v.Float())
	case reflect.Complex128:
		out = appendFloat(append(out, markFixArray|2), real(v.Complex()))
		return appendFloat(out, imag(v.Complex()))
	case reflect.String:
		return appendString(out, v.String())
	case kindBytes:
		return appendBytes(out, v.Bytes())
	case kindMarshaler:
		return appendBytes(out, marshal(v))
	case reflect.Pointer:
		if v.IsNil() {
			panic("gob: cannot encode a nil element of type " + p.typ.String())
		}
		return c.encode(out, p.elem, v.Elem())
	case reflect.Interface:
		return c.encodeInterface(out, v.Interface())
	case reflect.Slice, reflect.Array:
		out = appendLength(out, v.Len(), markFixArray, markArray32)
		if p.kind == reflect.Slice && p.elem.isFlat {
			return c.encodeFlat(out, p.elem, v)
		}
		for i := range v.Len() {
			out = c.encode(out, p.elem, v.Index(i))
		}
		return out
	case reflect.Map:
		return c.encodeMap(out, p, v)
	case reflect.Struct:
		out = appendLength(out, len(p.fields)+len(p.flags), markFixMap, markMap32)
		for _, field := range p.fields {
			out = c.encodeField(append(out, field.label...), field, v.Field(field.index))
		}
		for _, flag := range p.flags {
			isListed := slices.Contains(flag.Codes, codeText(v.Field(flag.index)))
			out = appendBool(appendString(out, flag.Name), isListed != flag.Negated)
		}
		return out
	}
	panic("gob: cannot encode type " + p.typ.String())
}

// encodeFlat encodes the elements of a slice without reflection. A leader sends its whole log to an
// unreachable follower again and again, which can take most of a run's time.
func (c *Codec) encodeFlat(out []byte, element *plan, slice reflect.Value) []byte {
	first := slice.UnsafePointer()
	size := element.typ.Size()
	for i := range uintptr(slice.Len()) {
		out = appendLength(out, len(element.fields), markFixMap, markMap32)
		for _, field := range element.fields {
			out = append(out, field.label...)
			value := unsafe.Add(first, i*size+field.offset)
			if field.kind == reflect.Int {
				out = appendInt(out, *(*int64)(value)+field.Offset)
			} else {
				out = c.encodeInterface(out, *(*any)(value))
			}
		}
	}
	return out
}

// codeText formats a status code. Unlike fmt, it calls no String method of the solution.
func codeText(code reflect.Value) string {
	switch code = reflect.Indirect(code); {
	case code.CanInt():
		return strconv.FormatInt(code.Int(), 10)
	case code.CanUint():
		return strconv.FormatUint(code.Uint(), 10)
	}
	return code.String()
}

func (c *Codec) encodeField(out []byte, field *plan, v reflect.Value) []byte {
	canBeNil := field.kind == reflect.Pointer || field.kind == reflect.Map
	// gob omits a pointer to zero, but in a mapped field the battery must see that zero.
	if canBeNil && isOmitted(field, v) && (v.IsNil() || !field.isMapped) {
		return append(out, markNil)
	}
	return c.encode(out, field, v)
}

func (c *Codec) encodeInterface(out []byte, value any) []byte {
	switch value := value.(type) {
	case nil:
		return append(out, markNil)
	case string:
		return appendBytes(out, value)
	}
	v := reflect.ValueOf(value)
	p := c.concrete(v.Type())
	if c.StringCommands {
		// Encode an array: the battery treats a command that is not bytes as a no-op entry.
		return c.encode(append(append(out, markFixArray|2), p.label...), p, v)
	}
	out = append(out, markBin32, 0, 0, 0, 0)
	start := len(out)
	out = c.encode(append(append(out, typedPrefix...), p.label...), p, v)
	binary.BigEndian.PutUint32(out[start-4:], uint32(len(out)-start))
	return out
}

// encodeMap sorts the pairs, so that equal commands have equal bytes.
func (c *Codec) encodeMap(out []byte, p *plan, v reflect.Value) []byte {
	var pairs [][]byte
	for pair := v.MapRange(); pair.Next(); {
		pairs = append(pairs, c.encode(c.encode(nil, p.key, pair.Key()), p.elem, pair.Value()))
	}
	slices.SortFunc(pairs, bytes.Compare)
	return append(appendLength(out, len(pairs), markFixMap, markMap32), bytes.Join(pairs, nil)...)
}

func marshal(v reflect.Value) (data []byte) {
	pointer := reflect.New(v.Type())
	pointer.Elem().Set(v)
	var err error
	switch value := pointer.Interface().(type) {
	case gob.GobEncoder:
		data, err = value.GobEncode()
	case encoding.BinaryMarshaler:
		data, err = value.MarshalBinary()
	}
	if err != nil {
		panic(err)
	}
	return data
}
