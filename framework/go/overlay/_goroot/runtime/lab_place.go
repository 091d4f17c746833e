// This file finds the line of the solution that a goroutine is running. Every lock operation asks
// for that line, so frames are cached.

package runtime

import (
	"internal/abi"
	"internal/goarch"
	"unsafe"
)

type labFrame struct {
	pc uintptr
	// The distance to the caller's frame; 0 for the outermost one.
	size uint32
	// The host's number for the line; 0 if reports should name the caller instead.
	place uint32
}

const labFrameBits = 11

var labFrames [1 << labFrameBits]labFrame

//go:wasmimport lab place
//go:noescape
func labPlace(file unsafe.Pointer, fileLen, line uint32) uint32

// labFrameAt describes the frame that has this return address.
func labFrameAt(pc uintptr) *labFrame {
	// Fibonacci hashing. A division would take longer than the rest of a lookup.
	frame := &labFrames[uint64(pc)*0x9e3779b97f4a7c15>>(64-labFrameBits)]
	if frame.pc == pc {
		return frame
	}
	*frame = labFrame{pc: pc}
	f := findfunc(pc)
	if !f.valid() || f.funcID == abi.FuncID_goexit {
		return frame
	}
	frame.size = uint32(funcspdelta(f, pc)) + goarch.PtrSize
	for u, at := newInlineUnwinder(f, pc-1); at.valid() && frame.place == 0; at = u.next(at) {
		file, line := u.fileLine(at)
		frame.place = labPlace(unsafe.Pointer(unsafe.StringData(file)), uint32(len(file)), uint32(line))
	}
	return frame
}

// labCallerPlace returns the innermost line of the solution on the stack, or 0. In wasm, arguments are
// at the bottom of the caller's frame, and the return address is below them.
//
//go:noinline
func labCallerPlace(firstArg uintptr) uint32 {
	gp := getg()
	// The stack may move during the walk, so count from its top.
	depth := gp.stack.hi - uintptr(unsafe.Pointer(&firstArg))
	for {
		frame := labFrameAt(*(*uintptr)(unsafe.Pointer(gp.stack.hi - depth - goarch.PtrSize)))
		if frame.place != 0 || frame.size == 0 || uintptr(frame.size) > depth {
			return frame.place
		}
		depth -= uintptr(frame.size)
	}
}
