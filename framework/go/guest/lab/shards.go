//go:build wasip1

package lab

import (
	"runtime"

	"raftlab/guest/host"
	"raftlab/guest/labrpc"
)

const shardCount = 10

// Config has the fields of the course's type. See src/adapter/config.rs for its encoding.
type Config struct {
	Num    int
	Shards [shardCount]int
	Groups map[int][]string
}

// ControllerClerk is a client of the shard controller.
type ControllerClerk struct {
	Query func(num int) Config
	Join  func(groups map[int][]string)
	Leave func(groups []int)
	Move  func(shard, group int)
}

func (c ControllerClerk) serve(call int) {
	switch call {
	case callQuery:
		putConfig(c.Query(host.Int(2)))
	case callJoin:
		c.Join(readGroups(2))
	case callLeave:
		groups := make([]int, host.Int(2))
		for i := range groups {
			groups[i] = host.Int(3 + uint32(i))
		}
		c.Leave(groups)
	case callMove:
		c.Move(host.Int(2), host.Int(3))
	}
}

// Controllers returns the argument `ctrlers` of shardkv's constructors.
func (s Setup) Controllers() []*labrpc.ClientEnd { return labrpc.ControllerEnds(s.handles[0]) }

// MakeEnd returns the argument `make_end` of shardkv's constructors.
func (s Setup) MakeEnd() func(string) *labrpc.ClientEnd { return directory(s.handles[1]) }

// directory returns a function that asks the host's handle for the end to a server.
func directory(handle int) func(server string) *labrpc.ClientEnd {
	// Cache the handles: solutions ask for an end before each call, and the host never frees one.
	handles := map[string]int{}
	return func(server string) *labrpc.ClientEnd {
		if _, isKnown := handles[server]; !isKnown {
			host.PutString(server)
			runtime.LabRequest(runtime.LabRPC, int64(handle))
			handles[server] = host.Int(0)
		}
		return labrpc.Ends(handles[server], 1)[0]
	}
}

// QueryHost answers a Query from the battery's controller, if shardkv has made this clerk.
func QueryHost(clerk any, num int) (config Config, isAnswered bool) {
	handle, found := labrpc.ControllerOf(clerk)
	if !found {
		return config, false
	}
	host.PutInt(num)
	runtime.LabRequest(runtime.LabRPC, int64(handle))
	config.Num = host.Int(0)
	for shard := range uint32(shardCount) {
		config.Shards[shard] = host.Int(1 + shard)
	}
	config.Groups = readGroups(1 + shardCount)
	return config, true
}

// readGroups reads groups from the host's input. Their count is at position.
func readGroups(position uint32) map[int][]string {
	groups := map[int][]string{}
	var nextName uint32
	for i := range uint32(host.Int(position)) {
		servers := make([]string, host.Int(position+2*i+2))
		for server := range servers {
			servers[server] = host.String(nextName)
			nextName++
		}
		groups[host.Int(position+2*i+1)] = servers
	}
	return groups
}

func putConfig(config Config) {
	host.PutInt(config.Num)
	for _, owner := range config.Shards {
		host.PutInt(owner)
	}
	host.PutInt(len(config.Groups))
	for group, servers := range config.Groups {
		host.PutInt(group)
		host.PutInt(len(servers))
		for _, server := range servers {
			host.PutString(server)
		}
	}
}
