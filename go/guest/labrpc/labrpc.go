//go:build wasip1

// Package labrpc takes the place of the course's package. Its calls go through the battery's network.
package labrpc

import (
	"encoding/gob"
	"runtime"

	"raftlab/guest/codec"
	"raftlab/guest/host"
)

// ClientEnd leads to one server.
type ClientEnd struct{ number int }

// Ends returns the host's ends from first on.
func Ends(first, count int) []*ClientEnd {
	ends := make([]*ClientEnd, count)
	for i := range ends {
		ends[i] = &ClientEnd{first + i}
	}
	return ends
}

// Codec encodes all messages.
var Codec = codec.Codec{Field: askForField, NameOf: gob.LabName, TypeOf: gob.LabType}

func askForField(path string) codec.Field {
	host.PutString(path)
	runtime.LabRequest(runtime.LabField, 0)
	return codec.Field{Name: host.String(0), Offset: int64(host.Int(0)), Negated: host.Int(1) != 0}
}

// Call sends a request and waits. It reports whether a reply came.
func (e *ClientEnd) Call(method string, args any, reply any) bool {
	host.PutBytes(Codec.Encode(method, codec.Args, args))
	host.PutString(method)
	runtime.LabRequest(runtime.LabRPC, int64(e.number))
	answer := host.Bytes(0)
	if answer != nil {
		Codec.Decode(method, codec.Reply, answer, reply)
	}
	return answer != nil
}

// Handler answers an encoded request.
type Handler func(request []byte) []byte

// Handlers has the server's methods, by names such as "Raft.RequestVote".
var Handlers = map[string]Handler{}

// Handle adds a method to Handlers.
func Handle[A, R any](method string, handler func(A, *R)) {
	Handlers[method] = func(request []byte) []byte {
		args, reply := new(A), new(R)
		Codec.Decode(method, codec.Args, request, args)
		handler(*args, reply)
		return Codec.Encode(method, codec.Reply, reply)
	}
}
