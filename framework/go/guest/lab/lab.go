//go:build wasip1

// Package lab serves the host's calls, and provides what the rewritten files of a solution use.
// Each of those files imports lab, so lab is initialised before them.
package lab

import (
	"math/rand"
	"runtime"

	"raftlab/guest/host"
	"raftlab/guest/labrpc"
)

// The kinds of calls from the host. The first number of the input is one of these. See Call in
// src/wasm/protocol.rs.
const (
	callHandler = iota
	callMakeRaft
	callStart
	callGetState
	callSnapshot
	callKill
	callReceive
	callMakeServer
	callMakeClerk
	callGet
	callPut
	callAppend
	callMakeController
	callMakeControllerClerk
	callQuery
	callJoin
	callLeave
	callMove
	callMakeSingleServer
	callVersionedGet
	callVersionedPut
	callMakeLock
	callAcquire
	callRelease
	callMakeShardServer
	callMakeShardClerk
	callMakeShardCtrler
	callPlan
	callInitConfig
	callChangeConfig
	callInitController
)

func init() {
	runtime.MemProfileRate = 0
	// Without a seed, math/rand would share the runtime's generator with every map, and an added
	// print could change its numbers.
	rand.Seed(rand.Int63())
	runtime.LabStart(serve)
}

func serve() {
	salt = 0
	switch call := host.Int(0); call {
	case callHandler:
		host.PutBytes(labrpc.Serve(host.String(0), host.Bytes(1)))
	case callMakeRaft:
		labrpc.Codec.StringCommands = true
		raft = MakeRaft(readSetup())
		labrpc.PutHandlers()
	case callStart:
		index, term, isLeader := raft.Start(host.String(0))
		host.PutBool(isLeader)
		host.PutInt(term)
		host.PutInt(index)
	case callGetState:
		term, isLeader := raft.GetState()
		host.PutBool(isLeader)
		host.PutInt(term)
	case callSnapshot:
		raft.Snapshot(host.Int(1), host.Bytes(0))
	case callKill:
		// The course's tester kills a server only once, so Kill may close a channel.
		if kill := raft.Kill; kill != nil {
			raft.Kill = nil
			kill()
		}
	case callReceive:
		receive()
	case callMakeServer:
		raft = MakeServer(readSetup())
		labrpc.PutHandlers()
	case callMakeController:
		raft = MakeController(readSetup())
		labrpc.PutHandlers()
	case callMakeShardServer:
		setup := readSetup()
		restoreWatcher = setup.handles[1]
		raft = MakeShardServer(setup)
		labrpc.PutHandlers()
	case callMakeSingleServer:
		MakeSingleServer()
		labrpc.PutHandlers()
	case callMakeClerk:
		addClient(MakeClerk(readSetup()))
	case callMakeControllerClerk:
		addClient(MakeControllerClerk(readSetup()))
	case callMakeShardClerk:
		addClient(MakeShardClerk(readSetup()))
	case callMakeShardCtrler:
		addClient(MakeShardCtrler(readSetup()))
	case callMakeLock:
		addClient(MakeLock(Store{host.Int(1)}, host.String(0)))
	default:
		clients[host.Int(1)].serve(call)
	}
}

func addClient(client Client) {
	host.PutInt(len(clients))
	clients = append(clients, client)
}

func readSetup() Setup {
	return Setup{
		Peers:        labrpc.Ends(host.Int(1), host.Int(2)),
		Me:           host.Int(3),
		MaxRaftState: host.Int(4),
		Group:        host.Int(5),
		handles:      [2]int{host.Int(6), host.Int(7)},
		State:        host.Bytes(0),
		Snapshot:     host.Bytes(1),
	}
}

// Save hands the contents of the solution's Persister to the host.
func Save(state, snapshot []byte) {
	host.PutBytes(state)
	host.PutBytes(snapshot)
	runtime.LabRequest(runtime.LabSave, 0)
}

// NeedsTester is the body of a function that cannot be compiled without the course's tester.
func NeedsTester(function string) {
	host.Unsupported("the runner cannot call " + function + ", because it needs the course's tester")
}
