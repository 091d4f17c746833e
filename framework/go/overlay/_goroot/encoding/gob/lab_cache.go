// Raft makes a new encoder for each save. These caches keep the work that each would repeat. They need no
// lock, because no other goroutine runs during an encoding.

package gob

import (
	"bytes"
	"reflect"
)

// LabCaches is false only in the test that compares the bytes.
var LabCaches = true

var (
	labDescriptions map[any][]byte
	labSpareBuffer  []byte
	labUserTypes    [256]*userTypeInfo
)

// labDescribeType is like encode, for the description of a type.
func (enc *Encoder) labDescribeType(b *encBuffer, description reflect.Value, ut *userTypeInfo) {
	wire := description.Interface()
	if known := labDescriptions[wire]; known != nil && LabCaches {
		b.Write(known)
		return
	}
	start := b.Len()
	enc.encode(b, description, ut)
	if labDescriptions == nil {
		labDescriptions = map[any][]byte{}
	}
	if enc.err == nil {
		labDescriptions[wire] = bytes.Clone(b.Bytes()[start:])
	}
}

// labBorrowBuffer lends the encoder a shared buffer, so that it need not grow its own to the size
// of the log.
func (enc *Encoder) labBorrowBuffer() {
	if LabCaches {
		enc.byteBuf.data = labSpareBuffer
		labSpareBuffer = nil
	}
}

func (enc *Encoder) labReturnBuffer() {
	labSpareBuffer = enc.byteBuf.data
	enc.byteBuf.data = nil
}

// labUserType is like validUserType, whose sync.Map is slow in wasm.
func labUserType(t reflect.Type) (*userTypeInfo, error) {
	slot := &labUserTypes[uint8(uintptr(reflect.ValueOf(t).UnsafePointer())>>5)]
	if *slot != nil && (*slot).user == t && LabCaches {
		return *slot, nil
	}
	found, err := validUserType(t)
	*slot = found
	return found, err
}
