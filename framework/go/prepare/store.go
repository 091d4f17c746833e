package main

import (
	"go/ast"
	"go/constant"
	"go/types"
	"path"
	"slices"

	"raftlab/source"
)

// In shardkv1, the service of the store has this prefix, because its type has the same name as that of the
// groups. See storePrefix in guest/lab/clnt.go.
const storePrefix = "store."

// isStore reports whether v is the service in which the controllers of shardkv1 keep the configurations.
func (s *solution) isStore(v *service) bool {
	return s.service(shardkv1) != nil && (v.kind == kvsrv || v.kind == kvraft1)
}

// serviceName returns the name under which the network knows the handlers of v.
func (s *solution) serviceName(v *service) string {
	if s.isStore(v) {
		return storePrefix + v.server.Obj().Name()
	}
	return v.server.Obj().Name()
}

// chooseStore replaces kvsrv1 by kvraft1 if the controller has only a clerk of that. The course suggests
// this as an extension.
func (s *solution) chooseStore() {
	controller := s.service(shardctrler1)
	replicated := s.byPath[path.Join(copyModule, kvraft1.folders[0])]
	if controller == nil || replicated == nil {
		return
	}
	reached := s.reachableFrom([]types.Object{controller.types.Scope().Lookup(controller.kind.constructor)})
	hasClerk := func(p *pkg) bool {
		return slices.ContainsFunc(reached, func(function *types.Func) bool { return isFrom(p.path, "MakeClerk")(function) })
	}
	if store := s.service(kvsrv); hasClerk(replicated) && !hasClerk(store.pkg) {
		*store = service{pkg: replicated, kind: kvraft1}
	}
}

// storeReplicas returns the number of servers that the solution's tester gives a store on kvraft1, and 0
// for any other store.
func (s *solution) storeReplicas() int {
	const usual = 3
	if s.service(shardkv1) == nil || s.service(kvraft1) == nil {
		return 0
	}
	for _, f := range s.service(shardkv1).files {
		for _, call := range source.All[*ast.CallExpr](f.Syntax) {
			function, isSelector := call.Fun.(*ast.SelectorExpr)
			if !isSelector || function.Sel.Name != "MakeConfig" || len(call.Args) < 2 {
				continue
			}
			if value := s.info.Types[call.Args[1]].Value; value != nil {
				if count, isExact := constant.Int64Val(constant.ToInt(value)); isExact && count > 0 {
					return int(count)
				}
			}
		}
	}
	return usual
}

// isOfStoreClerk reports whether a method belongs to the clerk of the store. Its caller says more about a
// request than its own lines do.
func (s *solution) isOfStoreClerk(function *ast.FuncDecl) bool {
	return function.Recv != nil && slices.ContainsFunc(s.services, func(v *service) bool {
		return s.isStore(v) && slices.ContainsFunc(s.uses(function.Recv), isFrom(v.path, "Clerk"))
	})
}
