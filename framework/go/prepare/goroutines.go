package main

import (
	"fmt"
	"go/ast"
	"go/token"

	"raftlab/source"
)

// goroutineNames returns a name for the goroutines that each go statement starts, by "file:line".
// The name is that of the goroutine's function, as in a traceback.
func (s *solution) goroutineNames(f *file) map[string]string {
	names := map[string]string{}
	for _, function := range f.functions() {
		for _, start := range source.All[*ast.GoStmt](function) {
			name := function.Name.Name + ".func"
			switch called := start.Call.Fun.(type) {
			case *ast.Ident:
				name = called.Name
			case *ast.SelectorExpr:
				name = called.Sel.Name
			}
			// For a closure, Go reports either of these lines.
			for _, pos := range []token.Pos{start.Pos(), start.End()} {
				names[fmt.Sprintf("%s:%d", f.name, s.fset.Position(pos).Line)] = name
			}
		}
	}
	return names
}
