//go:build wasip1

package lab

import (
	"reflect"
	"runtime"
	"time"
)

// WithApplyChannel calls Raft's constructor, and returns a function that receives from the apply
// channel. MIT's older testers start to receive before they call Make (receivesEarly), and the
// newer ones afterwards.
func WithApplyChannel[M any](receivesEarly bool, construct func(chan M)) func() (M, bool) {
	channel := make(chan M)
	runtime.LabApplyChannel = reflect.ValueOf(channel).UnsafePointer()
	var early []M
	if receivesEarly {
		early = receiveDuring(channel, construct)
	} else {
		refuseDuring(channel, construct)
	}
	return func() (message M, isOpen bool) {
		if len(early) > 0 {
			message = early[0]
			early = early[1:]
			return message, true
		}
		message, isOpen = <-channel
		return message, isOpen
	}
}

// receiveDuring calls construct, and returns the messages that were sent on channel meanwhile.
func receiveDuring[M any](channel chan M, construct func(chan M)) (messages []M) {
	constructed := make(chan struct{})
	stopped := make(chan struct{})
	// The receiver runs from a timer. If an ordinary goroutine ended here, a report would mistake
	// that for the end of one of the solution's loops.
	receiver := time.AfterFunc(time.Millisecond, func() {
		defer close(stopped)
		for {
			select {
			case message, isOpen := <-channel:
				if !isOpen {
					return
				}
				messages = append(messages, message)
			case <-constructed:
				return
			}
		}
	})
	construct(channel)
	if !receiver.Stop() {
		close(constructed)
		<-stopped
	}
	return messages
}

// refuseDuring calls construct, and ends the program if construct itself sends on channel.
func refuseDuring[M any](channel chan M, construct func(chan M)) {
	constructor := runtime.LabGoroutine()
	runtime.LabBeforeApply = func() {
		if runtime.LabGoroutine() == constructor {
			runtime.LabFatal("`Make` sends on the apply channel, and waits forever\n" +
				"the tester of this edition receives only after `Make` has returned")
		}
	}
	construct(channel)
	runtime.LabBeforeApply = nil
}
