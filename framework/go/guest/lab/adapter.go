//go:build wasip1

package lab

import (
	"raftlab/guest/host"
	"raftlab/guest/labrpc"
)

// Setup has the arguments of a constructor.
type Setup struct {
	Peers            []*labrpc.ClientEnd
	Me, MaxRaftState int
	State, Snapshot  []byte
	// The group ID of a sharded service.
	Group int
	// The numbers of further host handles, whose meaning depends on the service.
	handles [2]int
}

// Raft is a server of any edition. The methods that it lacks are nil.
type Raft struct {
	Start               func(command any) (index, term int, isLeader bool)
	GetState            func() (term int, isLeader bool)
	Snapshot            func(index int, data []byte)
	CondInstallSnapshot func(term, index int, data []byte) bool
	Kill                func()
	// Receive waits for the apply channel.
	Receive func() (message ApplyMsg, isOpen bool)
}

// ApplyMsg has the fields that the course's tests read.
type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   any
	CommandIndex, SnapshotIndex, SnapshotTerm int
	Snapshot                                  []byte
}

// Client is a clerk of any service, or a lock.
type Client interface {
	// serve calls the client's method for call. In the host's input, the arguments follow the
	// number of the call and the number of the client.
	serve(call int)
}

// Clerk is a client of kvraft or shardkv.
type Clerk struct {
	Get         func(key string) string
	Put, Append func(key, value string)
}

func (c Clerk) serve(call int) {
	switch call {
	case callGet:
		host.PutString(c.Get(host.String(0)))
	case callPut:
		c.Put(host.String(0), host.String(1))
	case callAppend:
		c.Append(host.String(0), host.String(1))
	}
}

// The generated files set the constructors of the package under test.
var (
	MakeRaft, MakeServer, MakeController func(Setup) Raft
	MakeSingleServer                     func()
	MakeClerk, MakeControllerClerk       func(Setup) Client
	MakeShardServer                      func(Setup) Raft
	MakeShardClerk, MakeShardCtrler      func(Setup) Client
	MakeLock                             func(store Store, name string) Client
)

var (
	raft    Raft
	clients []Client
	// The index of the last snapshot that CondInstallSnapshot has accepted.
	installed int
)

// receive outputs the next message that the service must apply, or nothing if the channel is
// closed.
func receive() {
	for message, isOpen := raft.Receive(); isOpen; message, isOpen = raft.Receive() {
		if message.SnapshotValid {
			if accepts(message) {
				host.PutInt(message.SnapshotIndex)
				host.PutInt(message.SnapshotTerm)
				host.PutBytes(message.Snapshot)
				return
			}
		} else if message.CommandValid && !isCovered(message.CommandIndex) {
			command, _ := message.Command.(string) // anything else is a no-op entry
			host.PutInt(message.CommandIndex)
			host.PutString(command)
			return
		}
	}
}

func accepts(snapshot ApplyMsg) bool {
	if raft.CondInstallSnapshot == nil {
		return true
	}
	isAccepted := raft.CondInstallSnapshot(snapshot.SnapshotTerm, snapshot.SnapshotIndex, snapshot.Snapshot)
	if Inspected {
		println("CondInstallSnapshot up to index", snapshot.SnapshotIndex, "returns", isAccepted)
	}
	if !isAccepted {
		return false
	}
	installed = snapshot.SnapshotIndex
	return true
}

// isCovered reports whether an installed snapshot includes index. With CondInstallSnapshot, the
// service must skip such commands, which were already on their way.
func isCovered(index int) bool { return 0 < index && index <= installed }
