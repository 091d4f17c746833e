//go:build wasip1

package lab

import (
	"runtime"
	"strconv"

	"raftlab/guest/host"
	"raftlab/guest/labrpc"
)

// Answer is the result of a get or a put in kvsrv1. Err is the name of one of the course's constants, or
// any other value as a quoted string.
type Answer struct {
	Value   string
	Version uint64
	Err     string
}

// VersionedClerk is a client of kvsrv1 or kvraft1.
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

// endsOfClients maps each tester.Clnt to its ends, by the names of their servers.
var endsOfClients map[any]map[string]*labrpc.ClientEnd

// NewClnt returns a tester.Clnt whose calls go through these ends, and the names of their servers.
func NewClnt[C any](ends []*labrpc.ClientEnd) (clnt *C, servers []string) {
	if endsOfClients == nil {
		endsOfClients = map[any]map[string]*labrpc.ClientEnd{}
	}
	// The extra byte gives each Clnt its own address, even if C is an empty type.
	clnt = &new(struct {
		value C
		_     byte
	}).value
	endsOfClients[clnt] = map[string]*labrpc.ClientEnd{}
	for i, end := range ends {
		// The course's tester names a server by its group and its index.
		servers = append(servers, "server-0-"+strconv.Itoa(i))
		endsOfClients[clnt][servers[i]] = end
	}
	return clnt, servers
}

// CallThrough is the body of tester.Clnt.Call.
func CallThrough(clnt any, server, method string, args, reply any) bool {
	end := endsOfClients[clnt][server]
	if end == nil {
		panic("the clerk calls the server `" + server + "`, but `MakeClerk` did not get that name")
	}
	return end.Call(method, args, reply)
}
