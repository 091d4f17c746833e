// This file remembers how gob has encoded the last slice of each type. Raft saves its whole log
// after each change, and would spend most of a run on entries that it has encoded before. The
// output is the same as that of plain gob.

package gob

import (
	"maps"
	"reflect"
	"slices"
	"unsafe"
)

// LabMemoMin is the shortest slice that is worth remembering.
var LabMemoMin = 8

type labMemo struct {
	// A shallow copy of the slice. It keeps the strings alive, so equal addresses mean equal text.
	elements reflect.Value
	// Element i is bytes[starts[i]:starts[i+1]].
	bytes  []byte
	starts []int
	// The indexes of the elements that are encoded again each time. Such an element has a map or
	// its own encoder, or is the first with some type in an interface, which gob may have to
	// describe there.
	volatile  []int
	firstUses map[reflect.Type]int
	// The memory behind the pointers and slices of the elements, in their order.
	regions []labRegion
}

type labRegion struct {
	element    int
	live, copy unsafe.Pointer
	size       uintptr
}

var labMemos = map[reflect.Type]*labMemo{}

// labEncodeSlice reports whether it has encoded value.
func (enc *Encoder) labEncodeSlice(b *encBuffer, value reflect.Value, op encOp, elemIndir int) bool {
	t := value.Type()
	if t.Kind() != reflect.Slice || value.Len() < LabMemoMin || t.Elem().Size() == 0 ||
		t.Elem().Kind() != reflect.Struct && t.Elem().Kind() != reflect.Pointer && t.Elem().Kind() != reflect.Interface {
		return false
	}
	memo := labMemos[t]
	if memo == nil {
		memo = &labMemo{elements: reflect.Zero(t), starts: []int{0}, firstUses: map[reflect.Type]int{}}
	}
	// Remove the memo while it is in use: encoding an element may panic, or reach a slice of this
	// type.
	labMemos[t] = nil
	known := memo.keepPrefixOf(value)

	state := enc.newEncoderState(b)
	defer enc.freeEncoderState(state)
	state.fieldnum = -1
	state.sendZero = true
	state.encodeUint(uint64(value.Len()))
	encodeElement := func(i int) {
		element := value.Index(i)
		if elemIndir > 0 {
			if element = encIndirect(element, elemIndir); !valid(element) {
				errorf("encodeArray: nil element")
			}
		}
		op(nil, state, element)
	}
	written := 0
	for _, i := range memo.volatile {
		b.Write(memo.bytes[written:memo.starts[i]])
		written = memo.starts[i]
		encodeElement(i)
	}
	b.Write(memo.bytes[written:])
	for i := known; i < value.Len(); i++ {
		start := b.Len()
		encodeElement(i)
		if memo.isStable(value.Index(i), i) {
			memo.bytes = append(memo.bytes, b.Bytes()[start:]...)
		} else {
			memo.volatile = append(memo.volatile, i)
		}
		memo.starts = append(memo.starts, len(memo.bytes))
	}
	memo.elements = reflect.AppendSlice(memo.elements, value.Slice(known, value.Len()))
	labMemos[t] = memo
	return true
}

// keepPrefixOf forgets the elements from the first one whose memory differs, and returns how many are left.
func (m *labMemo) keepPrefixOf(value reflect.Value) int {
	size := value.Type().Elem().Size()
	shared := uintptr(min(value.Len(), m.elements.Len())) * size
	count := int(labEqualPrefix(m.elements.UnsafePointer(), value.UnsafePointer(), shared) / size)
	for i := range m.regions {
		r := &m.regions[i]
		if r.element >= count || labEqualPrefix(r.live, r.copy, r.size) < r.size {
			count = min(count, r.element)
			break
		}
	}
	if count < m.elements.Len() {
		m.elements = m.elements.Slice(0, count)
		m.starts = m.starts[:count+1]
		m.bytes = m.bytes[:m.starts[count]]
		m.volatile = slices.DeleteFunc(m.volatile, func(i int) bool { return i >= count })
		m.regions = slices.DeleteFunc(m.regions, func(r labRegion) bool { return r.element >= count })
		maps.DeleteFunc(m.firstUses, func(_ reflect.Type, i int) bool { return i >= count })
	}
	return count
}

// labEqualPrefix returns the number of equal bytes at the beginning. Go's own comparison takes one byte at
// a time in wasm.
func labEqualPrefix(a, b unsafe.Pointer, size uintptr) (equal uintptr) {
	for ; equal+32 <= size; equal += 32 {
		x := (*[4]uint64)(unsafe.Add(a, equal))
		y := (*[4]uint64)(unsafe.Add(b, equal))
		if (x[0]^y[0])|(x[1]^y[1])|(x[2]^y[2])|(x[3]^y[3]) != 0 {
			break
		}
	}
	for equal+8 <= size && *(*uint64)(unsafe.Add(a, equal)) == *(*uint64)(unsafe.Add(b, equal)) {
		equal += 8
	}
	for equal < size && *(*byte)(unsafe.Add(a, equal)) == *(*byte)(unsafe.Add(b, equal)) {
		equal++
	}
	return equal
}

// watch keeps a copy of the memory behind a pointer or a slice.
func (m *labMemo) watch(v reflect.Value, element int) {
	size := v.Type().Elem().Size()
	var kept reflect.Value
	if v.Kind() == reflect.Pointer {
		kept = reflect.New(v.Type().Elem())
		kept.Elem().Set(v.Elem())
	} else {
		kept = reflect.AppendSlice(reflect.Zero(v.Type()), v)
		size *= uintptr(v.Len())
	}
	m.regions = append(m.regions, labRegion{element, v.UnsafePointer(), kept.UnsafePointer(), size})
}

// isStable reports whether the encoding of v, a part of this element, stays the same as long as its
// memory does. It adds the memory behind v's pointers and slices to the regions.
func (m *labMemo) isStable(v reflect.Value, element int) bool {
	switch v.Kind() {
	case reflect.Map:
		return v.IsNil()
	case reflect.Pointer:
		if v.IsNil() {
			return true
		}
		m.watch(v, element)
		return m.isStable(v.Elem(), element)
	case reflect.Slice, reflect.Array:
		if userType(v.Type()).externalEnc != 0 {
			return false
		}
		if v.Kind() == reflect.Slice && v.Len() > 0 {
			m.watch(v, element)
		}
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return true
		}
		for i := range v.Len() {
			if !m.isStable(v.Index(i), element) {
				return false
			}
		}
	case reflect.Interface:
		if v.IsNil() {
			return true
		}
		_, isKnown := m.firstUses[v.Elem().Type()]
		if !isKnown {
			m.firstUses[v.Elem().Type()] = element
		}
		return isKnown && m.isStable(v.Elem(), element)
	case reflect.Struct:
		if userType(v.Type()).externalEnc != 0 {
			return false
		}
		for i := range v.NumField() {
			if field := v.Field(i); field.CanInterface() && !m.isStable(field, element) {
				return false
			}
		}
	}
	return true
}
