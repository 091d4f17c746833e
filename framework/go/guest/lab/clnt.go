//go:build wasip1

package lab

import (
	"strconv"
	"strings"

	"raftlab/guest/labrpc"
)

// The course's tester names a server by its group and its index. Group 0 is the only group of a
// key/value service, and the store of a sharded one.
const inGroup0 = "server-0-"

// In shardkv1, the service of the store has this prefix, because its type has the same name as that of
// the groups. See storePrefix in prepare/store.go.
const storePrefix = "store."

type caller func(server, method string, args, reply any) bool

// callers has the function behind each tester.Clnt.
var callers map[any]caller

func newClnt[C any](call caller) *C {
	if callers == nil {
		callers = map[any]caller{}
	}
	// The extra byte gives each Clnt its own address, even if C is an empty type.
	clnt := &new(struct {
		value C
		_     byte
	}).value
	callers[clnt] = call
	return clnt
}

// NewClnt returns a tester.Clnt whose calls go through these ends, and the names of their servers.
func NewClnt[C any](ends []*labrpc.ClientEnd) (clnt *C, servers []string) {
	byName := map[string]*labrpc.ClientEnd{}
	for i, end := range ends {
		servers = append(servers, inGroup0+strconv.Itoa(i))
		byName[servers[i]] = end
	}
	return newClnt[C](func(server, method string, args, reply any) bool {
		if byName[server] == nil {
			panic("the clerk calls the server `" + server + "`, but `MakeClerk` did not get that name")
		}
		return byName[server].Call(method, args, reply)
	}), servers
}

// NewShardClnt returns a tester.Clnt that reaches the store and all groups of shardkv1.
func NewShardClnt[C any](setup Setup) *C {
	makeEnd := directory(setup.handles[0])
	return newClnt[C](func(server, method string, args, reply any) bool {
		if strings.HasPrefix(server, inGroup0) {
			method = storePrefix + method
		}
		return makeEnd(server).Call(method, args, reply)
	})
}

// CallThrough is the body of tester.Clnt.Call.
func CallThrough(clnt any, server, method string, args, reply any) bool {
	return callers[clnt](server, method, args, reply)
}
