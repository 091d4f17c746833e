package main

import (
	"go/types"
	"strings"
)

// The battery finds the paper's fields down to this depth.
const depthMax = 3

type rpcMethod struct {
	Service    string     `json:"service"`
	Name       string     `json:"name"`
	Fields     []rpcField `json:"fields,omitempty"`
	Unexported []string   `json:"unexported,omitempty"`
}

type rpcField struct {
	// For example "args.Entries.Term".
	Path  string `json:"path"`
	Kind  string `json:"kind"`
	Codes []code `json:"codes,omitempty"`
}

func (s *solution) describeRaftMethods(a *api) []rpcMethod {
	if a.raft == nil {
		return nil
	}
	return s.describeMethods(a.raft.Obj().Name(), a.raft)
}

func (s *solution) describeMethods(service string, server *types.Named) []rpcMethod {
	var methods []rpcMethod
	for _, handler := range handlers(server) {
		m := rpcMethod{Service: service, Name: handler.Name()}
		s.addFields(&m, "args", paramsOf(handler).At(0).Type(), 1)
		s.addFields(&m, "reply", paramsOf(handler).At(1).Type(), 1)
		methods = append(methods, m)
	}
	return methods
}

func (s *solution) addFields(m *rpcMethod, parent string, of types.Type, depth int) {
	if depth > depthMax {
		return
	}
	for _, field := range fieldsOf(of) {
		path := parent + "." + field.Name()
		if !field.Exported() {
			if _, isOwn := below(field.Pkg().Path(), copyModule); isOwn {
				m.Unexported = append(m.Unexported, path)
			}
			continue
		}
		kind, inner := kindOf(field.Type())
		described := rpcField{Path: path, Kind: kind}
		if strings.HasPrefix(path, "reply") {
			described.Codes = s.codesOf(field)
		}
		m.Fields = append(m.Fields, described)
		s.addFields(m, path, inner, depth+1)
	}
}

// kindOf returns the kind of a field of type t, and the type whose fields continue the path.
func kindOf(t types.Type) (string, types.Type) {
	switch under := pointee(t).Underlying().(type) {
	case *types.Basic:
		if under.Info()&types.IsInteger != 0 {
			return "integer", t
		}
		if under.Info()&types.IsBoolean != 0 {
			return "boolean", t
		}
		if under.Info()&types.IsString != 0 {
			return "text", t
		}
	case *types.Interface:
		return "interface", t
	case *types.Slice:
		if isBytes(under) {
			return "bytes", t
		}
		return "list", under.Elem()
	}
	return "other", t
}
