package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"raftlab/source"
)

const (
	// lab.Ran has this many marks.
	statementsMax = 1 << 16
	// A report quotes only the first lines of a long statement.
	linesMax = 4
)

// statement is the range of lines that a mark stands for. A mark is a flag in lab.Ran that the
// statement sets when it runs.
type statement struct {
	File     string `json:"file"`
	First    int    `json:"first"`
	Last     int    `json:"last"`
	Function string `json:"function"`
}

// addStatement registers the lines between two positions as a statement, and returns its number.
func (s *solution) addStatement(f *file, from, to token.Pos) int {
	first := s.fset.Position(from).Line
	last := min(s.fset.Position(to).Line, first+linesMax-1)
	s.statements = append(s.statements, statement{f.name, first, last, f.functionAt(from)})
	return len(s.statements) - 1
}

// functionAt returns the name of the declared function around pos, or "".
func (f *file) functionAt(pos token.Pos) string {
	for _, function := range f.functions() {
		if function.Pos() <= pos && pos < function.End() {
			return function.Name.Name
		}
	}
	return ""
}

// statementRewriter marks each statement when it runs, and lets the host see the server around each
// one that writes to it. A mark is a single store, so that runs without a failure stay fast.
type statementRewriter struct {
	*solution
	file   *file
	fields *serverFields
	// The first and last lines of the functions that only lock, call, save or log.
	wrappers [][2]int
}

func (r *statementRewriter) rewrite() {
	ast.Inspect(r.file.Syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt:
			r.rewriteList(node.List)
		case *ast.CaseClause:
			r.mark(node.Colon+1, node.Pos(), node.Colon)
			r.rewriteList(node.Body)
		case *ast.CommClause:
			r.mark(node.Colon+1, node.Pos(), node.Colon)
			r.rewriteList(node.Body)
		case *ast.IfStmt:
			r.rewriteElse(node.Else)
		}
		return true
	})
}

// mark inserts a mark for the lines between two positions, and returns its number.
func (r *statementRewriter) mark(at, from, to token.Pos) int {
	number := r.addStatement(r.file, from, to)
	line := r.statements[number].First
	isInWrapper := slices.ContainsFunc(r.wrappers, func(w [2]int) bool { return w[0] <= line && line <= w[1] })
	if number < statementsMax && !isInWrapper {
		r.file.Insert(at, fmt.Sprintf("_lab.Ran[%d] = true;", number))
	}
	return number
}

func (r *statementRewriter) rewriteElse(branch ast.Stmt) {
	switch branch := branch.(type) {
	case *ast.BlockStmt:
		r.mark(branch.Lbrace+1, branch.Lbrace, branch.Lbrace)
	case *ast.IfStmt:
		r.file.Insert(branch.Pos(), "{")
		r.mark(branch.Pos(), branch.Pos(), branch.Body.Lbrace)
		r.file.Insert(branch.End(), "}")
	}
}

func (r *statementRewriter) rewriteList(list []ast.Stmt) {
	for _, s := range list {
		switch s.(type) {
		case *ast.CaseClause, *ast.CommClause, *ast.EmptyStmt:
			continue
		}
		if r.isPrint(s) {
			r.showToSampler(s, r.addStatement(r.file, s.Pos(), s.Pos()))
			continue
		}
		number := r.mark(s.Pos(), s.Pos(), endOfHead(s))
		r.showToSampler(s, number)
		if server, writes := r.fields.writtenBy(s); writes {
			const hook = "if _lab.Inspected { _lab.%sWrite(%d, %d) }"
			r.file.Insert(s.Pos(), fmt.Sprintf(hook+";", "Before", server, number))
			r.file.Insert(s.End(), fmt.Sprintf(";"+hook, "After", server, number))
		}
	}
}

// showToSampler makes the profiler attribute time to s until the next statement begins. A return
// without a call is left out, or a getter would get the time of the call that uses its result.
func (r *statementRewriter) showToSampler(s ast.Stmt, number int) {
	isFunction := func(o types.Object) bool {
		_, is := o.(*types.Func)
		return is
	}
	if _, isReturn := s.(*ast.ReturnStmt); !isReturn || slices.ContainsFunc(r.uses(s), isFunction) {
		r.file.Insert(s.Pos(), fmt.Sprintf("_runtime.LabStatement = %d;", number+1))
	}
}

// endOfHead returns the start of the first block in s, or the end of s if it has no block. The
// lines in a block have their own marks.
func endOfHead(s ast.Stmt) token.Pos {
	if blocks := source.All[*ast.BlockStmt](s); len(blocks) > 0 {
		return blocks[0].Lbrace
	}
	return s.End()
}

// isPrint reports whether the statement only logs. Such a statement gets no mark, because it would
// lengthen a report and explain nothing.
func (s *solution) isPrint(statement ast.Stmt) bool {
	expression, isExpression := statement.(*ast.ExprStmt)
	if !isExpression {
		return false
	}
	call, isCall := expression.X.(*ast.CallExpr)
	if !isCall || s.info.TypeOf(call.Fun) == nil {
		return false
	}
	signature, isFunction := s.info.TypeOf(call.Fun).(*types.Signature)
	if !isFunction || !signature.Variadic() {
		return false
	}
	rest, isSlice := signature.Params().At(signature.Params().Len() - 1).Type().(*types.Slice)
	isBuiltin := slices.ContainsFunc(s.uses(call.Fun), func(o types.Object) bool { return o.Pkg() == nil })
	return isSlice && types.IsInterface(rest.Elem()) && !isBuiltin
}
