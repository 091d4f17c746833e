//go:build wasip1

package lab

import (
	"runtime"
	"sync"

	"raftlab/guest/host"
)

// Mutex takes the place of sync.Mutex. The lock itself is in the host.
type Mutex struct {
	// self detects a copy. A copy of a mutex is another mutex, with its own lock in the host.
	self   *Mutex
	number int64
	held   holders
	// A copy inherits the holders of its original, as in Go. The host does not know of them.
	copied holders
}

type holders struct{ writers, readers int32 }

var mutexCount int64

// adopt gives the mutex its number when it is first used at this address.
func (m *Mutex) adopt() {
	if m.self != m {
		copied := holders{m.held.writers + m.copied.writers, m.held.readers + m.copied.readers}
		*m = Mutex{self: m, number: mutexCount, copied: copied}
		mutexCount++
	}
}

// isCopyOfHeld reports whether m was copied while it was held in a way that blocks op.
func (m *Mutex) isCopyOfHeld(op runtime.LabOp) bool {
	m.adopt()
	return m.copied.writers > 0 || m.copied.readers > 0 && (op == runtime.LabLock || op == runtime.LabTryLock)
}

func (m *Mutex) lock(op runtime.LabOp, held *int32) {
	if m.isCopyOfHeld(op) {
		runtime.LabFatal("this mutex was copied while it was locked, so the goroutine waits forever\n" +
			"look for a receiver or a parameter that lacks its `*`; `go vet` finds them")
	}
	runtime.LabRequest(op, m.number)
	*held++
}

func (m *Mutex) tryLock(op runtime.LabOp, held *int32) bool {
	if m.isCopyOfHeld(op) {
		return false
	}
	runtime.LabRequest(op, m.number)
	if host.Int(0) == 0 {
		return false
	}
	*held++
	return true
}

func (m *Mutex) unlock(op runtime.LabOp, held, copied *int32) (wasLocked bool) {
	m.adopt()
	if *copied > 0 {
		*copied--
		return true
	}
	*held--
	runtime.LabRequest(op, m.number)
	return host.Int(0) != 0
}

// Lock is like that of sync.Mutex.
func (m *Mutex) Lock() { m.lock(runtime.LabLock, &m.held.writers) }

// TryLock is like that of sync.Mutex.
func (m *Mutex) TryLock() bool { return m.tryLock(runtime.LabTryLock, &m.held.writers) }

// Unlock is like that of sync.Mutex.
func (m *Mutex) Unlock() {
	beforeUnlock()
	if !m.unlock(runtime.LabUnlock, &m.held.writers, &m.copied.writers) {
		runtime.LabFatal("sync: unlock of unlocked mutex")
	}
}

// RWMutex takes the place of sync.RWMutex.
type RWMutex struct{ writer }

// writer gives the embedded Mutex an unexported name. An exported field would travel in messages,
// and could hide a field of the solution.
type writer = Mutex

// RLock is like that of sync.RWMutex.
func (m *RWMutex) RLock() { m.lock(runtime.LabReadLock, &m.held.readers) }

// TryRLock is like that of sync.RWMutex.
func (m *RWMutex) TryRLock() bool { return m.tryLock(runtime.LabTryReadLock, &m.held.readers) }

// RUnlock is like that of sync.RWMutex.
func (m *RWMutex) RUnlock() {
	if !m.unlock(runtime.LabReadUnlock, &m.held.readers, &m.copied.readers) {
		runtime.LabFatal("sync: RUnlock of unlocked RWMutex")
	}
}

// RLocker is like that of sync.RWMutex.
func (m *RWMutex) RLocker() sync.Locker { return readLocker{m} }

type readLocker struct{ of *RWMutex }

func (r readLocker) Lock()   { r.of.RLock() }
func (r readLocker) Unlock() { r.of.RUnlock() }
