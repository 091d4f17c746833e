//go:build wasip1

package lab

import "runtime"

// The cost of an iteration, by the form of its loop.
const (
	// Bounded is for a loop that counts or receives from a channel, and so probably ends or waits.
	Bounded = 1
	// Open is for any other loop.
	Open = 100
)

const (
	// A loop is busy when its iterations have cost this much without a wait.
	budget = 5_000_000
	// An iteration costs this many times as much after a request to the host, such as a lock or
	// a pause. A loop that takes a lock is more likely to poll, and slower to simulate.
	requestFactor = 25
	// A loop that was busy before counts as busy again after only this many iterations.
	iterationsAgain = 16
)

// The loops that were busy, by their numbers.
var wasBusy = map[int]bool{}

// Loop watches one execution of a loop. Virtual time stands still while a goroutine runs, so a loop
// that polls without a wait needs pauses. prepare/loops.go adds a Loop to each loop of the
// solution, except for range loops.
type Loop struct {
	waits, requests          uint32
	iterations, cost, pauses int
}

// Next is called at the start of each iteration of the loop with this number. If the loop is busy,
// Next asks the host for a pause. The host makes each further pause longer, up to a maximum.
func (l *Loop) Next(number, cost int) {
	if waits := runtime.LabWaits(); waits != l.waits {
		*l = Loop{waits: waits}
	}
	if l.requests != runtime.LabRequests {
		l.requests = runtime.LabRequests
		cost *= requestFactor
	}
	l.cost += cost
	l.iterations++
	if l.iterations == iterationsAgain && wasBusy[number] {
		l.cost = budget
	}
	if l.cost >= budget {
		wasBusy[number] = true
		l.pauses++
		runtime.LabRequest(runtime.LabSpin, int64(l.pauses))
	}
}
