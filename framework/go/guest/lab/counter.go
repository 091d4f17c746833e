//go:build wasip1

package lab

import (
	"encoding/gob"
	"fmt"
	"reflect"
	"runtime"
	"strconv"

	"raftlab/guest/host"
	"raftlab/guest/labrpc"
)

// The calls that a Counter reports to the host. See src/adapter/counter.rs.
const (
	hasExecuted = iota
	hasSaved
	hasRestored
)

// Inc is the request that the tests submit to an rsm. No two have the same ID.
type Inc struct{ ID int }

// IncRep is the result of an Inc: its ID, and the counter after it.
type IncRep struct{ ID, N int }

// Counter is the state machine of the tests of rsm. Like a real service, it has a lock of its own.
type Counter struct {
	mu    Mutex
	count int
}

// The number of the host's handle that watches this server's Counter.
var watcher int

// NewCounter returns the state machine for a new server.
func NewCounter(setup Setup) *Counter {
	gob.Register(Inc{})
	gob.Register(IncRep{})
	watcher = setup.handles[0]
	describer.Foreign = reflect.TypeFor[Counter]()
	return &Counter{}
}

func (c *Counter) report(call, id int) {
	host.PutInt(call)
	host.PutInt(c.count)
	host.PutInt(id)
	runtime.LabRequest(runtime.LabRPC, int64(watcher))
}

// DoOp executes an Inc. Like the course's counter, it ignores a Null, and accepts nothing else.
func (c *Counter) DoOp(request any) any {
	inc, isInc := request.(Inc)
	if !isInc && request != nil && reflect.TypeOf(request).Name() == "Null" {
		return request
	}
	if !isInc {
		panic(fmt.Sprintf("`DoOp` must get the request that was passed to `Submit`, and not a %T", request))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count++
	c.report(hasExecuted, inc.ID)
	return &IncRep{inc.ID, c.count}
}

// Snapshot returns the count.
func (c *Counter) Snapshot() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.report(hasSaved, 0)
	return strconv.AppendInt(nil, int64(c.count), 10)
}

// Restore sets the count.
func (c *Counter) Restore(data []byte) {
	count, err := strconv.Atoi(string(data))
	if err != nil {
		panic(fmt.Sprintf("`Restore` must get a result of `Snapshot`, and not these %d bytes", len(data)))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count = count
	c.report(hasRestored, 0)
}

// SubmitReply has the results of Submit. Result is zero unless Submit has returned one of DoOp.
type SubmitReply struct {
	Err    string
	Result IncRep
}

// ServeSubmit lets the host call Submit of an rsm, as an RPC.
func ServeSubmit[E ~string](submit func(any) (E, any)) {
	handler := func(request *Inc, reply *SubmitReply) {
		err, result := submit(*request)
		reply.Err = string(err)
		if result, isOfCounter := result.(*IncRep); isOfCounter && result != nil {
			reply.Result = *result
		}
	}
	labrpc.Declare("RSM.Submit", func(any, *Inc, *SubmitReply) {})
	labrpc.Handle("RSM.Submit", handler)
}
