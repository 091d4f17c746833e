package main

import (
	"go/ast"
	"go/types"
	"path"
	"slices"

	"raftlab/source"
)

// registerEarly repeats the constructors' calls of gob's Register in init functions. The course's
// tests run in one process, so there gob already knows these types when a restarted server decodes
// its log.
func (s *solution) registerEarly() {
	for _, function := range s.reachableFrom(s.constructors()) {
		f, decl := s.declaration(function)
		for _, call := range source.All[*ast.CallExpr](decl.Body) {
			if s.isRegistration(call) && !slices.ContainsFunc(s.uses(call.Args[0]), needsFunction) {
				f.Insert(f.Syntax.FileEnd, "func init() { "+f.Text(call)+" }\n")
			}
		}
	}
}

func (s *solution) constructors() (functions []types.Object) {
	if s.raft != nil {
		functions = append(functions, s.raft.types.Scope().Lookup("Make"))
	}
	for _, service := range s.services {
		functions = append(functions, service.types.Scope().Lookup(service.kind.constructor))
	}
	return functions
}

// reachableFrom returns the user's functions in queue, and those that they refer to, transitively.
func (s *solution) reachableFrom(queue []types.Object) (functions []*types.Func) {
	for ; len(queue) > 0; queue = queue[1:] {
		function, isFunction := queue[0].(*types.Func)
		if !isFunction || slices.Contains(functions, function) {
			continue
		}
		if f, decl := s.declaration(function); decl != nil && !f.isTester && s.stubs[decl.Body] == "" {
			functions = append(functions, function)
			queue = append(queue, s.uses(decl.Body)...)
		}
	}
	return functions
}

// registeredByTester returns the types of rsm that its tester registers with gob, such as Op.
func (s *solution) registeredByTester(v *service) (registered []types.Object) {
	if v.kind != rsm || !s.isTested(v) {
		return nil
	}
	for _, f := range v.files {
		for _, call := range source.All[*ast.CallExpr](f.Syntax) {
			if !f.isTester || !s.isRegistration(call) {
				continue
			}
			if literal, isLiteral := call.Args[0].(*ast.CompositeLit); isLiteral {
				if o := s.objectOf(literal.Type); o != nil && o.Parent() == v.types.Scope() {
					registered = append(registered, o)
				}
			}
		}
	}
	// A copy of the solution may lack the tester.
	if op := v.types.Scope().Lookup("Op"); registered == nil && op != nil {
		return []types.Object{op}
	}
	return registered
}

func (s *solution) isRegistration(call *ast.CallExpr) bool {
	selector, isSelector := call.Fun.(*ast.SelectorExpr)
	if !isSelector {
		return false
	}
	called := s.info.Uses[selector.Sel]
	if called == nil || called.Pkg() == nil || called.Name() != "Register" || len(call.Args) != 1 {
		return false
	}
	return slices.Contains([]string{"gob", "labgob"}, path.Base(called.Pkg().Path()))
}

// needsFunction reports whether o is anything but a package, a builtin or a global type. A call
// that uses such a name is not copied out of its function.
func needsFunction(o types.Object) bool {
	if _, isPackage := o.(*types.PkgName); isPackage || o.Pkg() == nil {
		return false
	}
	_, isType := o.(*types.TypeName)
	return !isType || o.Parent() != o.Pkg().Scope()
}
