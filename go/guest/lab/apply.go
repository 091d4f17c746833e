//go:build wasip1

package lab

import (
	"reflect"
	"runtime"
	"time"
)

// WithApplyChannel calls Raft's constructor, and returns the function that receives from its channel.
// Early testers start to receive before they call Make, and later ones afterwards.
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

func receiveDuring[M any](channel chan M, construct func(chan M)) (messages []M) {
	constructed := make(chan struct{})
	stopped := make(chan struct{})
	// A report would take the end of an ordinary goroutine for that of a loop of the solution.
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
