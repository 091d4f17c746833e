// This file lets the host, the Rust simulator, choose the goroutine that runs. Each goroutine of
// the solution has a simulated thread in the host, its lab thread, and enters Go's run queue only
// when that thread is scheduled. The host does not see the runtime's own goroutines, such as the
// collector's.

package runtime

import "unsafe"

// LabOp is the reason why a goroutine returns control to the host. See src/wasm/protocol.rs.
type LabOp uint32

const (
	labIdle LabOp = iota
	labExit
	labPark
	labSleep
	labSend
	LabLock
	LabReadLock
	LabTryLock
	LabTryReadLock
	LabUnlock
	LabReadUnlock
	LabSpin
	LabRPC
	LabSave
	LabField
	LabStaleReply
)

// The argument of labPark and labSend.
const (
	labOnReceive = iota
	labOnSend
	labOnApply
	labOnCond
	labOnGoroutines
)

// The bits of a notification. Without labSpawned, the goroutine was woken.
const (
	labSpawned = 1 << iota
	labByTimer
)

// The special results of labSuspend. Any other result is the address of a goroutine.
const (
	labRunTimers = iota
	labRunEntry
)

// labState is a field of each goroutine.
type labState struct {
	hasThread bool
	parked    bool
	applying  bool
	waits     uint32
}

var (
	// LabApplyChannel is the channel on which Raft sends to its service.
	LabApplyChannel unsafe.Pointer
	// LabBeforeApply, if it is set, runs before each send on that channel that may block.
	LabBeforeApply func()
	// LabRequests counts the requests and spawns of all goroutines.
	LabRequests uint32
	// LabStatement is 1 + the number of the running statement, or 0. See src/wasm/sampler.rs.
	LabStatement uint32

	labEntry       func()
	labEntering    bool
	labSelectState uint64

	// labPending is the request of a goroutine that has parked or ended. labOnIdle reports it,
	// because that is possible only after the goroutine has left the processor.
	labPending struct {
		op               LabOp
		arg              int64
		goroutine, place uint32
	}
)

//go:wasmimport lab suspend
func labSuspend(op uint32, arg int64, goroutine, place uint32, nextTimer int64) (next uint32)

//go:wasmimport lab notify
func labNotify(kind, goroutine, place uint32)

//go:wasmimport lab sample
func labSample(statement unsafe.Pointer)

// LabStart puts the calling goroutine, and all that it starts, under the host's control. Each call
// from the host runs entry in a new goroutine.
func LabStart(entry func()) {
	// The collector must not affect a run. Without these two lines, its start would wait on a
	// channel in a goroutine of the solution, and its scavenger would set timers.
	gcBgMarkStartWorkers()
	scavenger.parked = false
	// Handlers are short goroutines, which would spend most of their time growing their stacks.
	startingStackSize = 16 << 10
	debug.adaptivestackstart = 0
	debug.gcshrinkstackoff = 1
	// An endless recursion must reach Go's limit before wasmtime's, to get a traceback.
	maxstacksize = 2 << 20
	labEntry = entry
	labSelectState = rand()
	labSample(unsafe.Pointer(&LabStatement))
	getg().lab.hasThread = true
}

// LabServe tells the host that the program is initialised. It does not return.
func LabServe() {
	labOnExit()
	block()
}

// LabRequest sends op to the host, and returns when the caller's lab thread has performed it.
func LabRequest(op LabOp, arg int64) {
	gp := getg()
	if !gp.lab.hasThread {
		return
	}
	LabRequests++
	if op == LabRPC || op == labSleep || op == labSend {
		gp.lab.waits++
	}
	statement := LabStatement
	LabStatement = 0
	next := labSuspend(uint32(op), arg, labID(gp), labCallerPlace(0), timeSleepUntil())
	if next != labID(gp) {
		labEnqueue(next)
		gopark(nil, nil, waitReasonIOWait, traceBlockGeneric, 1)
	}
	LabStatement = statement
}

// LabWaits counts the calls, sleeps, sends and other waits of the calling goroutine.
func LabWaits() uint32 { return getg().lab.waits }

// LabGoroutine identifies the calling goroutine.
func LabGoroutine() uint32 { return labID(getg()) }

// LabAside runs f, and then restores the runtime's random numbers, which decide the iteration order
// of each map.
func LabAside(f func()) {
	mp := getg().m
	chacha8 := mp.chacha8
	cheaprand := mp.cheaprand
	f()
	mp.chacha8 = chacha8
	mp.cheaprand = cheaprand
}

// LabFatal ends the program with a traceback.
func LabFatal(message string) { fatal(message) }

func labID(gp *g) uint32 { return uint32(uintptr(unsafe.Pointer(gp))) }

// labEnqueue makes the goroutine that the host has chosen runnable.
func labEnqueue(next uint32) {
	switch next {
	case labRunTimers: // the scheduler does that anyway
	case labRunEntry:
		labEntering = true
		go labEntry()
	default:
		gp := guintptr(next).ptr()
		if readgstatus(gp) == _Gwaiting {
			casgstatus(gp, _Gwaiting, _Grunnable)
		}
		runqput(getg().m.p.ptr(), gp, true)
	}
}

// labCause returns labByTimer if no goroutine is running, because only timers start or wake a
// goroutine then.
func labCause() uint32 {
	if getg().m.curg == nil {
		return labByTimer
	}
	return 0
}

func labSendKind(gp *g) int64 {
	if gp.lab.applying {
		return labOnApply
	}
	return labOnSend
}

// The edits in overlay/hooks.go call the functions below.

//go:yeswritebarrierrec
func labOnIdle() bool {
	LabStatement = 0
	report := labPending
	labPending.op = labIdle
	labPending.goroutine = 0
	labEnqueue(labSuspend(uint32(report.op), report.arg, report.goroutine, report.place, timeSleepUntil()))
	return true
}

//go:yeswritebarrierrec
func labOnSpawn(pp *p, gp *g, next bool) {
	gp.lab = labState{hasThread: labEntering || labEntry != nil && !isSystemGoroutine(gp, false)}
	if labEntering || !gp.lab.hasThread {
		labEntering = false
		runqput(pp, gp, next)
		return
	}
	LabRequests++
	place := labFrameAt(gp.gopc).place
	if place == 0 {
		place = labFrameAt(gp.startpc + 1).place // a library has started it
	}
	labNotify(labSpawned|labCause(), labID(gp), place)
}

func labOnReady(pp *p, gp *g, next bool) {
	if !gp.lab.parked {
		runqput(pp, gp, next)
		return
	}
	gp.lab.parked = false
	// If the park is not even reported yet, a timer was already due, which does not count as a
	// wait.
	if labPending.goroutine != labID(gp) {
		gp.lab.waits++
	}
	labNotify(labCause(), labID(gp), 0)
}

//go:yeswritebarrierrec
func labOnPark(reason waitReason) {
	gp := getg()
	if !gp.lab.hasThread {
		return
	}
	switch reason {
	case waitReasonChanReceive, waitReasonChanReceiveNilChan, waitReasonSelect, waitReasonSelectNoCases:
		labPending.arg = labOnReceive
	case waitReasonChanSend, waitReasonChanSendNilChan:
		labPending.arg = labSendKind(gp)
	case waitReasonSyncCondWait:
		labPending.arg = labOnCond
	case labWaitGroupReason, waitReasonSyncMutexLock, waitReasonSyncRWMutexLock, waitReasonSyncRWMutexRLock:
		labPending.arg = labOnGoroutines
	default:
		return
	}
	gp.lab.parked = true
	labPending.op = labPark
	labPending.goroutine = labID(gp)
	labPending.place = labCallerPlace(0)
}

func labOnExit() {
	if gp := getg(); gp.lab.hasThread {
		gp.lab = labState{}
		labPending.op = labExit
		labPending.goroutine = labID(gp)
		labPending.place = 0
	}
}

func labOnSleep(ns int64) bool {
	if ns > 0 {
		LabRequest(labSleep, ns)
	}
	return getg().lab.hasThread
}

//go:yeswritebarrierrec
func labOnChanSend(c *hchan, block bool) {
	if gp := getg(); block {
		gp.lab.applying = c != nil && unsafe.Pointer(c) == LabApplyChannel
		if gp.lab.applying && LabBeforeApply != nil {
			LabBeforeApply()
		}
		LabRequest(labSend, labSendKind(gp))
	}
}

// labSelectRand is a separate generator for select. The runtime's own generator also serves its
// caches, so an added print would change which case a select takes.
func labSelectRand(n uint32) uint32 {
	labSelectState = labSelectState*6364136223846793005 + 1442695040888963407
	return uint32((labSelectState >> 32) * uint64(n) >> 32)
}
