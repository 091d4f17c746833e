package main

import (
	"go/ast"
	"go/types"
	"slices"

	"raftlab/source"
)

// api has the types through which the course's tester uses Raft. It is empty in lab 1.
type api struct {
	raft, applyMsg, persister *types.Named
	// The fields of the Persister.
	state, snapshot types.Object
	// The methods that write them.
	saves []*types.Func
}

func (s *solution) findAPI() (*api, error) {
	a := &api{}
	if s.raft != nil {
		if err := s.findRaft(a); err != nil {
			return nil, err
		}
	}
	for _, service := range s.services {
		if err := service.findServer(a); err != nil {
			return nil, err
		}
	}
	return a, nil
}

func (s *solution) findRaft(a *api) error {
	if constructor := signatureOf(s.raft, "Make", 4); constructor != nil {
		a.raft = named(constructor.Results().At(0).Type())
		if own := s.raft.types.Scope().Lookup("Raft"); own != nil && (a.raft == nil || types.IsInterface(a.raft)) {
			a.raft = named(own.Type())
		}
		a.persister = named(constructor.Params().At(2).Type())
		if channel, ok := constructor.Params().At(3).Type().Underlying().(*types.Chan); ok {
			a.applyMsg = named(channel.Elem())
		}
	}
	if a.raft == nil || a.persister == nil || a.applyMsg == nil {
		return problemf("interface", "package raft has no `Make(peers, me, persister, applyCh)`")
	}
	return s.findStorage(a)
}

// findStorage finds the two fields of the Persister, and the methods that write them. It reads the
// solution's own Persister, which may have additional methods.
func (s *solution) findStorage(a *api) error {
	fieldBehind := func(reader string) types.Object {
		if _, decl := s.declaration(method(a.persister, reader)); decl != nil {
			for _, field := range fieldsOf(a.persister) {
				if isBytes(field.Type()) && slices.Contains(s.uses(decl), types.Object(field)) {
					return field
				}
			}
		}
		return nil
	}
	a.state = fieldBehind("ReadRaftState")
	a.snapshot = fieldBehind("ReadSnapshot")
	if a.state == nil || a.snapshot == nil {
		return problemf("interface", "the Persister does not keep the state and the snapshot in two byte slices")
	}
	for i := range a.persister.NumMethods() {
		if candidate := a.persister.Method(i); s.writesStorage(a, candidate) {
			a.saves = append(a.saves, candidate)
		}
	}
	return nil
}

func (s *solution) writesStorage(a *api, candidate *types.Func) bool {
	_, decl := s.declaration(candidate)
	if decl == nil {
		return false
	}
	receiver := candidate.Type().(*types.Signature).Recv()
	for _, assignment := range source.All[*ast.AssignStmt](decl) {
		for _, target := range assignment.Lhs {
			if path := s.uses(target); len(path) == 2 && path[0] == receiver && (path[1] == a.state || path[1] == a.snapshot) {
				return true
			}
		}
	}
	return false
}

// sizeFlag returns the variable in which the tester of 2026 passes maxraftstate to a server, or nil.
func (a *api) sizeFlag() types.Object {
	if flag, isVariable := a.persister.Obj().Pkg().Scope().Lookup("MaxRaftState").(*types.Var); isVariable {
		return flag
	}
	return nil
}

func (a *api) isPersister(o types.Object) bool { return a.persister != nil && o == a.persister.Obj() }

// hasSnapshots reports whether Raft has the snapshot interface of 2021 and later.
func (a *api) hasSnapshots() bool {
	for _, field := range []string{"SnapshotValid", "Snapshot", "SnapshotIndex"} {
		if member(a.applyMsg, field) == nil {
			return false
		}
	}
	return endsWithBytes(method(a.raft, "Snapshot"), 2)
}

func endsWithBytes(function *types.Func, paramCount int) bool {
	return function != nil && paramsOf(function).Len() == paramCount && isBytes(paramsOf(function).At(paramCount-1).Type())
}

// handlers returns the methods that the course's labrpc would serve.
func handlers(server *types.Named) []*types.Func {
	if server == nil {
		return nil
	}
	var found []*types.Func
	methods := types.NewMethodSet(types.NewPointer(server))
	for i := range methods.Len() {
		candidate := methods.At(i).Obj().(*types.Func)
		params := paramsOf(candidate)
		results := candidate.Type().(*types.Signature).Results()
		if candidate.Exported() && params.Len() == 2 && results.Len() == 0 {
			if _, ok := types.Unalias(params.At(1).Type()).(*types.Pointer); ok {
				found = append(found, candidate)
			}
		}
	}
	return found
}

// signatureOf returns the type of a constructor, if that has at least this many parameters.
func signatureOf(p *pkg, name string, paramCount int) *types.Signature {
	if function, ok := p.types.Scope().Lookup(name).(*types.Func); ok {
		if signature := function.Type().(*types.Signature); signature.Params().Len() >= paramCount && signature.Results().Len() == 1 {
			return signature
		}
	}
	return nil
}

func paramsOf(function *types.Func) *types.Tuple { return function.Type().(*types.Signature).Params() }

// member returns the field or method with this name, or nil if the type lacks it or is nil.
func member(of *types.Named, name string) types.Object {
	if of == nil {
		return nil
	}
	found, _, _ := types.LookupFieldOrMethod(of, true, of.Obj().Pkg(), name)
	return found
}

func method(of *types.Named, name string) *types.Func {
	found, _ := member(of, name).(*types.Func)
	return found
}

func pointee(t types.Type) types.Type {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		return pointer.Elem()
	}
	return t
}

func named(t types.Type) *types.Named {
	found, _ := types.Unalias(pointee(t)).(*types.Named)
	return found
}

func fieldsOf(t types.Type) []*types.Var {
	var fields []*types.Var
	if structure, ok := pointee(t).Underlying().(*types.Struct); ok {
		for i := range structure.NumFields() {
			fields = append(fields, structure.Field(i))
		}
	}
	return fields
}

func isBytes(t types.Type) bool {
	return types.Identical(t.Underlying(), types.NewSlice(types.Typ[types.Byte]))
}
