//go:build wasip1

package lab

import (
	"runtime"
	"sync"

	"raftlab/guest/host"
)

// Mutex takes the place of sync.Mutex. The lock itself is in the host.
type Mutex struct {
	// A copy of a mutex is another mutex.
	self   *Mutex
	number int64
}

var mutexCount int64

func (m *Mutex) request(op runtime.LabOp) {
	if m.self != m {
		m.self, m.number = m, mutexCount
		mutexCount++
	}
	runtime.LabRequest(op, m.number)
}

func (m *Mutex) try(op runtime.LabOp) bool {
	m.request(op)
	return host.Int(0) != 0
}

// Lock is like that of sync.Mutex.
func (m *Mutex) Lock() { m.request(runtime.LabLock) }

// TryLock is like that of sync.Mutex.
func (m *Mutex) TryLock() bool { return m.try(runtime.LabTryLock) }

// Unlock is like that of sync.Mutex.
func (m *Mutex) Unlock() {
	beforeUnlock()
	if !m.try(runtime.LabUnlock) {
		runtime.LabFatal("sync: unlock of unlocked mutex")
	}
}

// RWMutex takes the place of sync.RWMutex.
type RWMutex struct{ writer }

// An exported field would travel in messages, and could hide a field of the solution.
type writer = Mutex

// RLock is like that of sync.RWMutex.
func (m *RWMutex) RLock() { m.request(runtime.LabReadLock) }

// TryRLock is like that of sync.RWMutex.
func (m *RWMutex) TryRLock() bool { return m.try(runtime.LabTryReadLock) }

// RUnlock is like that of sync.RWMutex.
func (m *RWMutex) RUnlock() {
	if !m.try(runtime.LabReadUnlock) {
		runtime.LabFatal("sync: RUnlock of unlocked RWMutex")
	}
}

// RLocker is like that of sync.RWMutex.
func (m *RWMutex) RLocker() sync.Locker { return readLocker{m} }

type readLocker struct{ of *RWMutex }

func (r readLocker) Lock()   { r.of.RLock() }
func (r readLocker) Unlock() { r.of.RUnlock() }
