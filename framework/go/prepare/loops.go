package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"slices"

	"raftlab/source"
)

// loopRewriter gives each loop a lab.Loop, which notices if the loop polls without a wait. A range
// loop needs none, because it always ends or waits.
type loopRewriter struct {
	*solution
	count int
}

// rewrite instruments the loops below root. Their lab.Loop variables are declared at block, the
// start of the innermost body of a function or loop. A variable there is new for each execution of
// the loop, and no goto jumps over it.
func (r *loopRewriter) rewrite(f *file, root ast.Node, block token.Pos) {
	ast.Inspect(root, func(node ast.Node) bool {
		var body *ast.BlockStmt
		switch node := node.(type) {
		case *ast.FuncDecl:
			body = node.Body
			r.watchGotos(f, body)
		case *ast.FuncLit:
			body = node.Body
			r.watchGotos(f, body)
		case *ast.RangeStmt:
			body = node.Body
		case *ast.ForStmt:
			body = node.Body
			r.watch(f, block, body.Lbrace+1, r.costOf(node))
		}
		if body != nil {
			r.rewrite(f, body, body.Lbrace+1)
		}
		return body == nil
	})
}

// watchGotos instruments each goto that jumps back, which is a loop too.
func (r *loopRewriter) watchGotos(f *file, function *ast.BlockStmt) {
	if function == nil {
		return
	}
	ast.Inspect(function, func(node ast.Node) bool {
		if jump, ok := node.(*ast.BranchStmt); ok && jump.Tok == token.GOTO {
			if label := r.info.Uses[jump.Label]; label != nil && label.Pos() < jump.Pos() {
				r.watch(f, function.Lbrace+1, jump.Pos(), "Open")
			}
		}
		_, isAnotherFunction := node.(*ast.FuncLit)
		return !isAnotherFunction
	})
}

func (r *loopRewriter) watch(f *file, declaration, iteration token.Pos, cost string) {
	r.count++
	f.Insert(declaration, fmt.Sprintf("var _loop%d _lab.Loop;", r.count))
	f.Insert(iteration, fmt.Sprintf("_loop%d.Next(%[1]d, _lab.%s);", r.count, cost))
}

// costOf returns the name of the constant in guest/lab for the cost of one iteration.
func (r *loopRewriter) costOf(loop *ast.ForStmt) string {
	for _, statement := range append([]ast.Stmt{loop.Post}, loop.Body.List...) {
		if receives(statement) || loop.Cond != nil && r.steps(statement, loop.Cond) {
			return "Bounded"
		}
	}
	return "Open"
}

// steps reports whether the statement counts a variable of the condition up or down.
func (r *loopRewriter) steps(statement ast.Stmt, condition ast.Expr) bool {
	var target ast.Expr
	switch statement := statement.(type) {
	case *ast.IncDecStmt:
		target = statement.X
	case *ast.AssignStmt:
		if statement.Tok == token.ADD_ASSIGN || statement.Tok == token.SUB_ASSIGN {
			target = statement.Lhs[0]
		}
	}
	if target == nil {
		return false
	}
	path := r.uses(target)
	return len(path) > 0 && slices.Contains(r.uses(condition), path[len(path)-1])
}

// receives reports whether the statement blocks until a channel is ready.
func receives(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.SelectStmt:
		return !slices.ContainsFunc(statement.Body.List, func(c ast.Stmt) bool { return c.(*ast.CommClause).Comm == nil })
	case *ast.ExprStmt, *ast.AssignStmt:
		return slices.ContainsFunc(source.All[*ast.UnaryExpr](statement), func(e *ast.UnaryExpr) bool { return e.Op == token.ARROW })
	}
	return false
}
