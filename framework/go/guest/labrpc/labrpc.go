//go:build wasip1

// Package labrpc takes the place of the course's package. Its calls go through the battery's network.
package labrpc

import (
	"encoding/gob"
	"fmt"
	"reflect"
	"runtime"

	"raftlab/guest/codec"
	"raftlab/guest/host"
)

// ClientEnd leads to one server.
type ClientEnd struct {
	// The number of the host's handle.
	number int
	// An end of the controller takes no calls. It only tells the controller's clerk which handle to
	// query.
	isController bool
}

// Ends returns count ends, for the host's handles from the number first on.
func Ends(first, count int) []*ClientEnd {
	ends := make([]*ClientEnd, count)
	for i := range ends {
		ends[i] = &ClientEnd{number: first + i}
	}
	return ends
}

// Codec encodes all messages.
var Codec = codec.Codec{Field: askForField, NameOf: gob.LabName, TypeOf: gob.LabType}

func askForField(path string) codec.Field {
	host.PutString(path)
	runtime.LabRequest(runtime.LabField, 0)
	field := codec.Field{Name: host.String(0), Offset: int64(host.Int(0)), Negated: host.Int(1) != 0}
	for i := range uint32(host.Int(2)) {
		field.Codes = append(field.Codes, host.String(1+i))
	}
	return field
}

type handler struct {
	args, reply reflect.Type
	serve       func(request []byte) []byte
}

var (
	// The declared handlers, by names such as "Raft.RequestVote".
	handlers = map[string]*handler{}
	// The names of the handlers that are bound to a server.
	served []string
	// Edition is the year of the labrpc that this package stands for.
	Edition int
)

// Declare registers the argument and reply types of a handler. It is separate from Handle, because
// a clerk needs these types too, and has no server.
func Declare[S, A, R any](method string, _ func(S, A, *R)) {
	handlers[method] = &handler{args: reflect.TypeFor[A](), reply: reflect.TypeFor[R]()}
}

// Call sends a request and waits. It reports whether a reply came.
func (e *ClientEnd) Call(method string, args any, reply any) bool {
	if e.isController {
		host.Unsupported("the runner cannot call " + method + ", because shardkv reaches the controller only through `Clerk.Query`")
	}
	// The network ends the run for an unknown method.
	handler, isKnown := handlers[method]
	if isKnown && args != nil && reflect.TypeOf(args) != handler.args {
		args = convert(method, args, handler.args)
	}
	if args != nil && arrivesEmpty(reflect.TypeOf(args)) {
		args = struct{}{}
	}
	host.PutBytes(Codec.Encode(method, codec.Args, args))
	host.PutString(method)
	runtime.LabRequest(runtime.LabRPC, int64(e.number))
	answer := host.Bytes(0)
	if answer == nil {
		return false
	}
	// Up to 2017, labrpc uses plain gob, which discards the reply in this case.
	if reply == nil && Edition > 2017 {
		panic("labgob: cannot decode the reply of " + method + " into nil")
	}
	if stale := Codec.Decode(method, codec.Reply, answer, handler.reply, reply); stale != "" {
		host.PutString(stale)
		runtime.LabRequest(runtime.LabStaleReply, 0)
	}
	return true
}

// arrivesEmpty reports whether the handler gets a zero value for arguments of this type. Up to 2020,
// labrpc ignores that gob refuses them.
func arrivesEmpty(args reflect.Type) bool {
	return Edition <= 2020 && codec.HasOnlyHiddenFields(args)
}

// convert converts args to the type of the handler's parameter, as the course's labrpc would.
func convert(method string, args any, parameter reflect.Type) any {
	if parameter.Kind() == reflect.Interface {
		host.Unsupported("the runner cannot call " + method + ", because its parameter is an interface")
	}
	// Before 2026, labrpc decodes a request into the type that the caller has passed.
	if Edition < 2026 && !reflect.TypeOf(args).AssignableTo(parameter) {
		panic(fmt.Sprintf("labrpc: %s takes %v, and this call passes %T", method, parameter, args))
	}
	converted := reflect.New(parameter).Interface()
	Codec.Transfer(args, converted)
	return converted
}

// Serve answers an encoded request.
func Serve(method string, request []byte) []byte { return handlers[method].serve(request) }

// PutHandlers adds the names of the methods that this process serves to the output.
func PutHandlers() {
	for _, method := range served {
		host.PutString(method)
	}
}

// Handle binds a declared method to its server.
func Handle[A, R any](method string, handler func(A, *R)) {
	served = append(served, method)
	handlers[method].serve = func(request []byte) []byte {
		args := new(A)
		reply := new(R)
		if !arrivesEmpty(reflect.TypeFor[A]()) {
			Codec.Decode(method, codec.Args, request, reflect.TypeFor[A](), args)
		}
		handler(*args, reply)
		runtime.LabStatement = 0
		return Codec.Encode(method, codec.Reply, reply)
	}
}
