package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"raftlab/guest/state"
	"raftlab/source"
)

// The two structs whose fields a replay can show: Raft's and the service's. The numbers match
// OfRaft and OfService in guest/lab.
const (
	ofRaft = iota
	ofService
)

// serverFields has the fields of Raft and of the service, and those of the structs in them.
type serverFields struct {
	*solution
	// The owner of each field, and of each named type, that a server's state has.
	owners map[types.Object]fieldOwner
}

type fieldOwner struct {
	// Either ofRaft or ofService.
	server int
	// The name of the struct that declares the field.
	name string
}

func (s *solution) findFields(a *api) *serverFields {
	fields := &serverFields{s, map[types.Object]fieldOwner{}}
	seen := map[types.Type]bool{a.persister: true}
	if a.raft != nil {
		fields.add(a.raft, ofRaft, seen)
	}
	for _, service := range s.services {
		if service.server != nil {
			fields.add(service.server, ofService, seen)
		}
	}
	return fields
}

func (f *serverFields) add(t types.Type, server int, seen map[types.Type]bool) {
	t = types.Unalias(t)
	if seen[t] {
		return
	}
	seen[t] = true
	name := "struct"
	if declared, isNamed := t.(*types.Named); isNamed {
		if declared.Obj().Pkg() == nil || f.byPath[declared.Obj().Pkg().Path()] == nil {
			return
		}
		name = declared.Obj().Name()
		f.owners[declared.Obj()] = fieldOwner{server, name}
	}
	switch under := t.Underlying().(type) {
	case *types.Struct:
		for _, field := range fieldsOf(under) {
			f.owners[field] = fieldOwner{server, name}
			f.add(field.Type(), server, seen)
		}
	case *types.Chan:
		// The messages in a channel are no part of the state.
	case interface{ Elem() types.Type }:
		f.add(under.Elem(), server, seen)
	}
}

// writtenBy reports whether a simple statement may change a field of Raft or of the service, and
// returns ofRaft or ofService.
func (f *serverFields) writtenBy(s ast.Stmt) (server int, writes bool) {
	var targets []ast.Expr
	switch s := s.(type) {
	case *ast.AssignStmt:
		targets = slices.Concat(s.Lhs, f.changedByCalls(s.Rhs...))
	case *ast.IncDecStmt:
		targets = []ast.Expr{s.X}
	case *ast.ExprStmt:
		targets = f.changedByCalls(s.X)
	}
	for _, target := range targets {
		if owner, found := f.ownerOf(target); found {
			return owner.server, true
		}
	}
	return 0, false
}

// changedByCalls returns the operands that calls may change, as in `delete(kv.m, k)`,
// `rf.term.Add(1)` or `atomic.StoreInt32(&rf.dead, 1)`. An argument `&x` counts in any call of the
// form `a.f(...)`, unless isRead exempts the function.
func (f *serverFields) changedByCalls(expressions ...ast.Expr) (targets []ast.Expr) {
	for _, expression := range expressions {
		call, isCall := expression.(*ast.CallExpr)
		if !isCall {
			continue
		}
		switch function := call.Fun.(type) {
		case *ast.Ident:
			if slices.Contains([]string{"delete", "copy", "clear"}, function.Name) && len(call.Args) > 0 {
				targets = append(targets, call.Args[0])
			}
		case *ast.SelectorExpr:
			if isFrom("sync/atomic", "Add", "Store", "Swap", "CompareAndSwap")(f.info.Uses[function.Sel]) {
				targets = append(targets, function.X)
			}
			if called := f.info.Uses[function.Sel]; called != nil && isRead(called.Name()) {
				continue
			}
			for _, argument := range call.Args {
				if address, isUnary := argument.(*ast.UnaryExpr); isUnary && address.Op == token.AND {
					targets = append(targets, address.X)
				}
			}
		}
	}
	return targets
}

// isRead reports whether a function only reads through its pointer. Each loop of a solution calls
// atomic.LoadInt32 to check for Kill, which must not count as a write.
func isRead(function string) bool { return strings.HasPrefix(function, "Load") }

// ownerOf returns the owner of the first server field in a path, such as `log` in `rf.log[i].Term`.
func (f *serverFields) ownerOf(path ast.Expr) (fieldOwner, bool) {
	switch path := path.(type) {
	case *ast.SelectorExpr:
		if outer, found := f.ownerOf(path.X); found {
			return outer, true
		}
		owner, found := f.owners[f.info.Uses[path.Sel]]
		return owner, found
	case *ast.IndexExpr:
		return f.ownerOf(path.X)
	case *ast.SliceExpr:
		return f.ownerOf(path.X)
	case *ast.StarExpr:
		if owner, found := f.ownerOf(path.X); found {
			return owner, true
		}
		// An assignment such as `*shard = Shard{}` writes all fields of a part of the state.
		if target := f.info.TypeOf(path); target != nil && named(target) != nil {
			owner, found := f.owners[named(target).Obj()]
			return owner, found
		}
	case *ast.ParenExpr:
		return f.ownerOf(path.X)
	}
	return fieldOwner{}, false
}

// constants returns the named values of enum-like fields, such as Raft's role. A field counts if
// the solution assigns it, or compares it with, two or more different integer constants.
func (f *serverFields) constants() []state.Constant {
	var all []state.Constant
	add := func(field, value ast.Expr) {
		if found, isConstant := f.constantOf(field, value); isConstant && !slices.Contains(all, found) {
			all = append(all, found)
		}
	}
	for _, p := range f.packages {
		for _, file := range p.ownFiles() {
			for _, assignment := range source.All[*ast.AssignStmt](file.Syntax) {
				if assignment.Tok == token.ASSIGN && len(assignment.Lhs) == len(assignment.Rhs) {
					for i, field := range assignment.Lhs {
						add(field, assignment.Rhs[i])
					}
				}
			}
			for _, comparison := range source.All[*ast.BinaryExpr](file.Syntax) {
				if comparison.Op == token.EQL || comparison.Op == token.NEQ {
					add(comparison.X, comparison.Y)
				}
			}
		}
	}
	isAlone := func(one state.Constant) bool {
		return !slices.ContainsFunc(all, func(other state.Constant) bool {
			return other.Field == one.Field && other.Value != one.Value
		})
	}
	return slices.DeleteFunc(slices.Clone(all), isAlone)
}

func (f *serverFields) constantOf(field, value ast.Expr) (state.Constant, bool) {
	selector, isSelector := field.(*ast.SelectorExpr)
	name, isName := value.(*ast.Ident)
	if !isSelector || !isName {
		return state.Constant{}, false
	}
	owner, isField := f.owners[f.info.Uses[selector.Sel]]
	declared, isConstant := f.info.Uses[name].(*types.Const)
	if !isField || !isConstant || declared.Val().Kind() != constant.Int {
		return state.Constant{}, false
	}
	number, _ := constant.Int64Val(declared.Val())
	return state.Constant{Field: owner.name + "." + selector.Sel.Name, Value: number, Name: name.Name}, true
}
