//go:build wasip1

// Package host exchanges values with the host, the Rust program that runs this wasm module. The
// host takes the output at the goroutine's next request, or when the goroutine ends. The input is
// valid until then.
package host

import "unsafe"

//go:wasmimport lab put_number
func putNumber(number int64)

//go:wasmimport lab put_bytes
//go:noescape
func putBytes(from unsafe.Pointer, length uint32)

//go:wasmimport lab number
func number(position uint32) int64

// bytes returns the length of a byte string of the input, and copies it unless `to` is nil.
//
//go:wasmimport lab bytes
//go:noescape
func bytes(position uint32, to unsafe.Pointer) (length uint32)

//go:wasmimport lab unsupported
//go:noescape
func unsupported(why unsafe.Pointer, length uint32)

// Unsupported ends the run with an error of the lab. It does not blame the solution, as a panic would.
func Unsupported(why string) { unsupported(unsafe.Pointer(unsafe.StringData(why)), uint32(len(why))) }

// PutInt adds a number to the output.
func PutInt(value int) { putNumber(int64(value)) }

// PutBool adds 0 or 1 to the numbers of the output.
func PutBool(value bool) {
	if value {
		putNumber(1)
	} else {
		putNumber(0)
	}
}

// PutBytes adds a byte string to the output.
func PutBytes(value []byte) { putBytes(unsafe.Pointer(unsafe.SliceData(value)), uint32(len(value))) }

// PutString is like PutBytes.
func PutString(value string) { putBytes(unsafe.Pointer(unsafe.StringData(value)), uint32(len(value))) }

// Int returns the input's number at position, or 0 if there is none.
func Int(position uint32) int { return int(number(position)) }

// Bytes returns a byte string of the input, or nil if that is empty or missing.
func Bytes(position uint32) []byte {
	length := bytes(position, nil)
	if length == 0 {
		return nil
	}
	value := make([]byte, length)
	bytes(position, unsafe.Pointer(&value[0]))
	return value
}

// String is like Bytes.
func String(position uint32) string { return string(Bytes(position)) }
