//go:build wasip1

package lab

import (
	"reflect"
	"runtime"
	"time"
	"unsafe"

	"raftlab/guest/state"
)

// The ways in which a goroutine accesses a state. See src/wasm/inspection.rs.
const (
	shows = iota
	writes
	hasWritten
	releases
)

// The two states that a server can show: Raft's struct, and the service's.
const (
	OfRaft = iota
	OfService
)

var (
	// Ran has a mark for each statement of the solution, which the statement sets when it runs. The
	// host reads and clears the marks.
	Ran [1 << 16]bool
	// Inspected is true only in the replay of a failure.
	Inspected = inspect(unsafe.Pointer(&Ran))

	servers   [2]any
	describer state.Writer
)

//go:wasmimport lab inspect
//go:noescape
func hostInspects(marks unsafe.Pointer) uint32

func inspect(marks unsafe.Pointer) bool { return hostInspects(marks) != 0 }

// wantsState returns the time of the run if the host wants the state, and -1 otherwise.
//
//go:wasmimport lab wants_state
func wantsState(server, access, statement uint32) int64

//go:wasmimport lab put_state
//go:noescape
func putState(text unsafe.Pointer, length uint32)

// Shown describes a server for Show.
type Shown struct {
	// The statement number of the first line of the server's constructor.
	Statement uint32
	Module    string
	Persister any
	Constants []state.Constant
}

// Show makes the struct at this pointer visible to the host.
func Show(server uint32, pointer any, shown Shown) {
	if !Inspected {
		return
	}
	describer.Module = shown.Module
	describer.Constants = shown.Constants
	// Hide this type where it is nested: a service refers to its Raft, and the parts of a server
	// may refer back to the server.
	describer.Hidden = append(describer.Hidden, reflect.TypeOf(pointer).Elem())
	if shown.Persister != nil {
		describer.Hidden = append(describer.Hidden, reflect.TypeOf(shown.Persister).Elem())
	}
	servers[server] = pointer
	checkpoint(server, shows, shown.Statement)
}

// BeforeWrite is called before a statement that may change the fields of a server.
func BeforeWrite(server, statement uint32) { checkpoint(server, writes, statement) }

// AfterWrite is called after a statement that may have changed the fields of a server.
func AfterWrite(server, statement uint32) { checkpoint(server, hasWritten, statement) }

func beforeUnlock() {
	if Inspected {
		checkpoint(OfRaft, releases, 0)
		checkpoint(OfService, releases, 0)
	}
}

// checkpoint sends the host a description of the server's fields, if the host wants one.
func checkpoint(server, access, statement uint32) {
	if servers[server] == nil {
		return
	}
	now := wantsState(server, access, statement)
	if now < 0 {
		return
	}
	var text []byte
	defer func() {
		_ = recover() // after a panic, the empty text tells the host that the description failed
		putState(unsafe.Pointer(unsafe.SliceData(text)), uint32(len(text)))
	}()
	describer.Now = time.Duration(now)
	runtime.LabAside(func() { text = describer.Describe(servers[server]) })
}
