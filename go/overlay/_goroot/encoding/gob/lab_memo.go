// Remembers how gob has encoded the last slice of each type. Raft saves its whole log after each change,
// and would spend most of a run on entries that it has encoded before. The bytes are the same as without.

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
	// A shallow copy. It keeps the strings alive, so equal addresses mean equal text.
	elements reflect.Value
	// Element i is bytes[starts[i]:starts[i+1]].
	bytes  []byte
	starts []int
	// The elements without bytes here. They point to something that can change, or they are the first
	// with some type in an interface, which gob may have to describe at that place.
	volatile  []int
	firstUses map[reflect.Type]int
}

var labMemos = map[reflect.Type]*labMemo{}

// labEncodeSlice reports whether it has encoded value.
func (enc *Encoder) labEncodeSlice(b *encBuffer, value reflect.Value, op encOp, elemIndir int) bool {
	t := value.Type()
	if t.Kind() != reflect.Slice || value.Len() < LabMemoMin || elemIndir != 0 ||
		t.Elem().Kind() != reflect.Struct || t.Elem().Align() != 8 || t.Elem().Size() == 0 {
		return false
	}
	memo := labMemos[t]
	if memo == nil {
		memo = &labMemo{elements: reflect.Zero(t), starts: []int{0}, firstUses: map[reflect.Type]int{}}
	}
	// An element may fail, or contain such a slice itself.
	labMemos[t] = nil
	known := memo.keepPrefixOf(value)

	state := enc.newEncoderState(b)
	defer enc.freeEncoderState(state)
	state.fieldnum, state.sendZero = -1, true
	state.encodeUint(uint64(value.Len()))
	written := 0
	for _, i := range memo.volatile {
		b.Write(memo.bytes[written:memo.starts[i]])
		written = memo.starts[i]
		op(nil, state, value.Index(i))
	}
	b.Write(memo.bytes[written:])
	for i := known; i < value.Len(); i++ {
		start := b.Len()
		op(nil, state, value.Index(i))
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
	wordsEach := int(value.Type().Elem().Size() / 8)
	words := min(value.Len(), m.elements.Len()) * wordsEach
	before := unsafe.Slice((*uint64)(m.elements.UnsafePointer()), words)
	now := unsafe.Slice((*uint64)(value.UnsafePointer()), words)
	same := 0
	for same < words && before[same] == now[same] {
		same++
	}
	count := same / wordsEach
	if count < m.elements.Len() {
		m.elements, m.starts, m.bytes = m.elements.Slice(0, count), m.starts[:count+1], m.bytes[:m.starts[count]]
		m.volatile = slices.DeleteFunc(m.volatile, func(i int) bool { return i >= count })
		maps.DeleteFunc(m.firstUses, func(_ reflect.Type, i int) bool { return i >= count })
	}
	return count
}

// isStable reports whether the memory of this part of an element decides its bytes.
func (m *labMemo) isStable(v reflect.Value, element int) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return v.IsNil()
	case reflect.Array:
		return v.Type().Elem().Kind() == reflect.Uint8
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
