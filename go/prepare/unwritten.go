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
	var inRaft, inService []types.Object
	uses := &inRaft
	for _, p := range s.packages {
		for _, f := range p.ownFiles() {
			*uses = append(*uses, s.uses(f.Syntax)...)
		}
		if p == s.raft {
			uses = &inService
		}
	}
	ignoresLastParam := func(function *types.Func) bool {
		if function == nil || paramsOf(function).Len() == 0 {
			return false
		}
		return !s.worksWith(function, paramsOf(function).At(paramsOf(function).Len()-1))
	}
	isSave := func(o types.Object) bool {
		return slices.ContainsFunc(a.saves, func(save *types.Func) bool { return save.Name() == o.Name() })
	}
	isAboutSnapshots := func(o types.Object) bool { return strings.Contains(strings.ToLower(o.Name()), "snapshot") }

	parts := map[string]string{}
	if !slices.ContainsFunc(s.describeMethods(a.raft), func(m rpcMethod) bool { return len(m.Fields)+len(m.Unexported) > 0 }) {
		parts["2A"] = "no RPC message has a field"
	}
	if ignoresLastParam(method(a.raft, "Start")) {
		parts["2B"] = "`Start` does not use its command"
	}
	if !slices.ContainsFunc(inRaft, isSave) {
		parts["2C"] = "Raft never saves its state"
	}
	if a.hasSnapshots() && ignoresLastParam(method(a.raft, "Snapshot")) {
		parts["2D"] = "`Snapshot` does not use its data"
	}
	if s.service != nil && !slices.ContainsFunc(inService, isFrom(labrpcPath, "Call")) {
		parts["3A"] = "the clerk calls no server"
	}
	if s.service != nil && !slices.ContainsFunc(inService, isAboutSnapshots) {
		parts["3B"] = "the service does not use snapshots"
	}
	return parts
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

// printsText also asks for a literal text, because `rf.append(command)` can have the type of a print.
func (s *solution) printsText(statement ast.Stmt) bool {
	isText := func(literal *ast.BasicLit) bool {
		return literal.Kind == token.STRING && strings.ContainsAny(literal.Value, " %")
	}
	return s.isPrint(statement) && slices.ContainsFunc(source.All[*ast.BasicLit](statement), isText)
}
