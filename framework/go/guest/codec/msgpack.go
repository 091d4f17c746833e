package codec

import (
	"encoding/binary"
	"math"
)

// The markers of MessagePack. This file implements the format itself, because the build of a
// solution must not download a module.
const (
	markFixMap   = 0x80
	markFixArray = 0x90
	markFixStr   = 0xa0
	markNil      = 0xc0
	markFalse    = 0xc2
	markTrue     = 0xc3
	markBin8     = 0xc4
	markBin32    = 0xc6
	markFloat64  = 0xcb
	markUint16   = 0xcd
	markUint64   = 0xcf
	markInt8     = 0xd0
	markInt64    = 0xd3
	markStr8     = 0xd9
	markStr32    = 0xdb
	markArray16  = 0xdc
	markArray32  = 0xdd
	markMap16    = 0xde
	markMap32    = 0xdf
	markNegative = 0xe0
)

// widths has the size in bytes of the number or length that follows each marker, from markNil on.
var widths = [32]uint8{
	0, 0, 0, 0, 1, 2, 4, 0, 0, 0, 4, 8, 1, 2, 4, 8,
	1, 2, 4, 8, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4,
}

func appendBool(out []byte, value bool) []byte {
	if value {
		return append(out, markTrue)
	}
	return append(out, markFalse)
}

func appendUint(out []byte, n uint64) []byte {
	switch {
	case n < markFixMap:
		return append(out, byte(n))
	case n <= math.MaxUint16:
		return append(out, markUint16, byte(n>>8), byte(n))
	}
	return binary.BigEndian.AppendUint64(append(out, markUint64), n)
}

func appendInt(out []byte, n int64) []byte {
	switch {
	case n >= 0:
		return appendUint(out, uint64(n))
	case n >= -32:
		return append(out, byte(n))
	}
	return binary.BigEndian.AppendUint64(append(out, markInt64), uint64(n))
}

func appendFloat(out []byte, number float64) []byte {
	return binary.BigEndian.AppendUint64(append(out, markFloat64), math.Float64bits(number))
}

func appendLength(out []byte, n int, short, long byte) []byte {
	if n < 16 || n < 32 && short == markFixStr {
		return append(out, short|byte(n))
	}
	return binary.BigEndian.AppendUint32(append(out, long), uint32(n))
}

func appendString(out []byte, text string) []byte {
	return append(appendLength(out, len(text), markFixStr, markStr32), text...)
}

func appendBytes[T string | []byte](out []byte, data T) []byte {
	if len(data) <= math.MaxUint8 {
		return append(append(out, markBin8, byte(len(data))), data...)
	}
	return append(binary.BigEndian.AppendUint32(append(out, markBin32), uint32(len(data))), data...)
}

type reader struct {
	data []byte
	at   int
}

func (r *reader) peek() byte { return r.data[r.at] }

// skipNil reports whether the next value is nil, and reads it if so.
func (r *reader) skipNil() bool {
	if r.peek() != markNil {
		return false
	}
	r.at++
	return true
}

// head reads a number, a boolean, or the length of any other value.
func (r *reader) head() uint64 {
	mark := r.peek()
	r.at++
	switch {
	case mark < markFixMap || mark >= markNegative:
		return uint64(int8(mark))
	case mark < markFixStr:
		return uint64(mark & 15)
	case mark < markNil:
		return uint64(mark & 31)
	case mark <= markTrue:
		return uint64(mark & 1)
	}
	var n uint64
	if markInt8 <= mark && mark <= markInt64 && int8(r.peek()) < 0 {
		n = math.MaxUint64
	}
	for _, digit := range r.take(int(widths[mark-markNil])) {
		n = n<<8 | uint64(digit)
	}
	return n
}

func (r *reader) float() float64 { return math.Float64frombits(r.head()) }

func (r *reader) take(n int) []byte {
	r.at += n
	return r.data[r.at-n : r.at : r.at]
}

func (r *reader) bytes() []byte { return r.take(int(r.head())) }

func (r *reader) skip() {
	mark := r.peek()
	n := int(r.head())
	switch {
	case mark&0xf0 == markFixMap, mark == markMap16, mark == markMap32:
		n *= 2
		fallthrough
	case mark&0xf0 == markFixArray, mark == markArray16, mark == markArray32:
		for range n {
			r.skip()
		}
	case mark&0xe0 == markFixStr, markBin8 <= mark && mark <= markBin32, markStr8 <= mark && mark <= markStr32:
		r.take(n)
	}
}
