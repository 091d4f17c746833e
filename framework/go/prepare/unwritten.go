package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"raftlab/source"
)

// unwritten returns the parts that are still as in the course's skeleton, each with the evidence.
func (s *solution) unwritten(a *api) map[string]string {
	parts := map[string]string{}
	if s.raft != nil {
		s.addUnwrittenRaft(a, parts)
	}
	for _, service := range s.services {
		s.addUnwrittenService(service, parts)
	}
	return parts
}

func (s *solution) addUnwrittenRaft(a *api, parts map[string]string) {
	isSave := func(o types.Object) bool {
		return slices.ContainsFunc(a.saves, func(save *types.Func) bool { return save.Name() == o.Name() })
	}
	if !slices.ContainsFunc(s.describeRaftMethods(a), func(m rpcMethod) bool { return len(m.Fields)+len(m.Unexported) > 0 }) {
		parts["2A"] = "no RPC message has a field"
	}
	if s.ignoresLastParam(method(a.raft, "Start")) {
		parts["2B"] = "`Start` does not use its command"
	}
	if !slices.ContainsFunc(s.usesFrom(s.raft), isSave) {
		parts["2C"] = "Raft never saves its state"
	}
	if a.hasSnapshots() && s.ignoresLastParam(method(a.raft, "Snapshot")) {
		parts["2D"] = "`Snapshot` does not use its data"
	}
}

func (s *solution) addUnwrittenService(v *service, parts map[string]string) {
	uses := s.usesFrom(v.pkg)
	usesSnapshots := slices.ContainsFunc(uses, func(o types.Object) bool { return strings.Contains(strings.ToLower(o.Name()), "snapshot") })
	usesFunction := func(name string) bool {
		return slices.ContainsFunc(uses, func(o types.Object) bool { return o.Name() == name })
	}
	replies := slices.ContainsFunc(handlers(v.server), func(handler *types.Func) bool { return !s.ignoresLastParam(handler) })
	require := func(isWritten bool, part, evidence string) {
		if !isWritten {
			parts[part] = evidence
		}
	}
	switch v.kind {
	case kvsrv:
		require(replies, "1A", "no handler uses its reply")
		require(usesFunction("Call"), "1A", "the clerk calls no server")
	case lock:
		require(usesFunction("Put"), "1B", "the lock never calls `Put`")
	case kvraft:
		require(slices.ContainsFunc(uses, isFrom(labrpcPath, "Call")), "3A", "the clerk calls no server")
		require(usesSnapshots, "3B", "the service does not use snapshots")
	case rsm:
		require(!s.ignoresLastParam(method(v.server, "Submit")), "3S", "`Submit` does not use its request")
		require(usesFunction("Restore"), "3B", "rsm never calls `Restore`")
	case kvraft1:
		require(replies, "3A", "no handler uses its reply")
		require(usesFunction("Call"), "3A", "the clerk calls no server")
		require(!s.ignoresLastParam(method(v.server, "Restore")), "3B", "`Restore` does not use its data")
	case shardctrler:
		require(replies, "4A", "no handler uses its reply")
	case shardkv:
		require(replies, "4B", "no handler uses its reply")
		require(s.usesMakeEnd(v), "moves", "the server never uses `make_end`")
		require(usesSnapshots, "snapshots", "the service does not use snapshots")
	case shardgrp:
		require(replies, "groups", "no handler of shardgrp uses its reply")
		require(!s.ignoresLastParam(method(v.server, "Restore")), "snapshots", "`Restore` of shardgrp does not use its data")
	case shardctrler1:
		require(!s.ignoresLastParam(s.controllerMethod("InitConfig")), "5A", "`InitConfig` does not use its configuration")
		require(!s.ignoresLastParam(s.controllerMethod("ChangeConfigTo")), "moves", "`ChangeConfigTo` does not use its configuration")
		require(s.usesReceiver(s.controllerMethod("InitController")), "5B", "`InitController` does nothing")
	case shardkv1:
		require(usesFunction("Query"), "groups", "the clerk never calls `Query`")
	}
}

// usesFrom returns the objects that a package and its helper packages refer to. Raft and the
// services do not count as helpers.
func (s *solution) usesFrom(root *pkg) (objects []types.Object) {
	isSeen := map[*pkg]bool{s.raft: true}
	for _, service := range s.services {
		isSeen[service.pkg] = true
	}
	for queue := []*pkg{root}; len(queue) > 0; queue = queue[1:] {
		for _, f := range queue[0].ownFiles() {
			objects = append(objects, s.uses(f.Syntax)...)
			for _, path := range f.imports {
				if imported := s.byPath[path]; imported != nil && !isSeen[imported] {
					isSeen[imported] = true
					queue = append(queue, imported)
				}
			}
		}
	}
	return objects
}

// usesMakeEnd reports whether a server does more with its argument make_end than store it in a
// field.
func (s *solution) usesMakeEnd(v *service) bool {
	count := len(v.kind.params)
	makeEnd := signatureOf(v.pkg, v.kind.constructor, count).Params().At(count - 1)
	fields := fieldsOf(v.server)
	var ofParam, ofField int
	for _, used := range s.usesFrom(v.pkg) {
		variable, _ := used.(*types.Var)
		if variable == makeEnd {
			ofParam++
		} else if slices.Contains(fields, variable) && types.Identical(variable.Type(), makeEnd.Type()) {
			ofField++
		}
	}
	return ofField > 1 || ofParam > ofField
}

// usesReceiver reports whether a method exists, and works with its receiver.
func (s *solution) usesReceiver(function *types.Func) bool {
	return function != nil && s.worksWith(function, function.Type().(*types.Signature).Recv())
}

func (s *solution) ignoresLastParam(function *types.Func) bool {
	if function == nil || paramsOf(function).Len() == 0 {
		return false
	}
	return !s.worksWith(function, paramsOf(function).At(paramsOf(function).Len()-1))
}

// worksWith reports whether a function does more with a parameter than to print it, or to assign it to _.
func (s *solution) worksWith(function *types.Func, parameter types.Object) bool {
	_, decl := s.declaration(function)
	if decl == nil {
		return true
	}
	isNamed := func(target ast.Expr) bool { return types.ExprString(target) != "_" }
	for _, statement := range decl.Body.List {
		assignment, isAssignment := statement.(*ast.AssignStmt)
		discards := isAssignment && !slices.ContainsFunc(assignment.Lhs, isNamed) && source.All[*ast.CallExpr](statement) == nil
		if !discards && !s.printsText(statement) && slices.Contains(s.uses(statement), parameter) {
			return true
		}
	}
	return false
}

// printsText reports whether the statement is a print with a literal text. The literal is required,
// because `rf.append(command)` can have the signature of a print.
func (s *solution) printsText(statement ast.Stmt) bool {
	isText := func(literal *ast.BasicLit) bool {
		return literal.Kind == token.STRING && strings.ContainsAny(literal.Value, " %")
	}
	return s.isPrint(statement) && slices.ContainsFunc(source.All[*ast.BasicLit](statement), isText)
}
