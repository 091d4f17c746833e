//go:build wasip1

package lab

import (
	"runtime"

	"raftlab/guest/host"
)

// Answer is the result of a get or a put in kvsrv1. Err is the name of one of the course's constants, or
// any other value as a quoted string.
type Answer struct {
	Value   string
	Version uint64
	Err     string
}

// VersionedClerk is a client of kvsrv1, kvraft1 or shardkv1.
type VersionedClerk struct {
	Get func(key string) Answer
	Put func(key, value string, version uint64) Answer
}

func (c VersionedClerk) serve(call int) {
	var answer Answer
	if call == callVersionedGet {
		answer = c.Get(host.String(0))
	} else {
		answer = c.Put(host.String(0), host.String(1), uint64(host.Int(2)))
	}
	host.PutString(answer.Err)
	host.PutString(answer.Value)
	host.PutInt(int(answer.Version))
}

// Lock is one client's handle to a lock.
type Lock struct{ Acquire, Release func() }

func (l Lock) serve(call int) {
	if call == callAcquire {
		l.Acquire()
	} else {
		l.Release()
	}
}

// Store is the battery's key/value store, on which a lock runs.
type Store struct{ handle int }

// Get returns the value and the version of a key.
func (s Store) Get(key string) Answer {
	host.PutString(key)
	return s.request()
}

// Put sets the value of a key that has this version.
func (s Store) Put(key, value string, version uint64) Answer {
	host.PutString(key)
	host.PutString(value)
	host.PutInt(int(version))
	return s.request()
}

func (s Store) request() Answer {
	runtime.LabRequest(runtime.LabRPC, int64(s.handle))
	return Answer{Err: host.String(0), Value: host.String(1), Version: uint64(host.Int(0))}
}
