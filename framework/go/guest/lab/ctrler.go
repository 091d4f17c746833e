//go:build wasip1

package lab

import (
	"runtime"

	"raftlab/guest/host"
)

// restoreWatcher is the host's handle for ReportRestore.
var restoreWatcher int

// ReportRestore is the first statement of a shard group's Restore.
func ReportRestore(snapshot []byte) {
	if len(snapshot) > 0 {
		runtime.LabRequest(runtime.LabRPC, int64(restoreWatcher))
	}
}

// ShardCtrler is a controller of shardkv1. The solution's own package shardcfg computes its configurations,
// as in the course's tests. See src/adapter/ctrler.rs for the other side.
type ShardCtrler struct {
	// Query outputs the current configuration.
	Query func()
	// Plan outputs the one that follows the result of the last Query, if the group with these servers
	// joins. A group without servers leaves.
	Plan func(group int, servers []string)
	// These two get the planned configuration.
	InitConfig, ChangeConfigTo func()
	InitController             func()
}

func (c ShardCtrler) serve(call int) {
	switch call {
	case callQuery:
		c.Query()
	case callPlan:
		servers := make([]string, host.Int(3))
		for i := range servers {
			servers[i] = host.String(uint32(i))
		}
		c.Plan(host.Int(2), servers)
	case callInitConfig:
		c.InitConfig()
	case callChangeConfig:
		c.ChangeConfigTo()
	case callInitController:
		c.InitController()
	}
}

// PutShardConfig outputs a configuration of shardkv1, without the names of its servers.
func PutShardConfig[Group ~int](number int, owners []Group, groups map[Group][]string) {
	host.PutInt(number)
	host.PutInt(len(owners))
	for _, owner := range owners {
		host.PutInt(int(owner))
	}
	for group := range groups {
		host.PutInt(int(group))
	}
}
