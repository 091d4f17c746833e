package main

import (
	"fmt"
	"go/ast"
	"slices"
	"strconv"
)

// rewrite connects the copy to the host: its imports, locks, loops, statements and saves.
func (s *solution) rewrite(a *api) {
	fields := s.findFields(a)
	loops := &loopRewriter{solution: s}
	for _, p := range s.packages {
		for _, f := range p.files {
			for spec, resolved := range f.imports {
				f.Replace(spec.Path, strconv.Quote(resolved))
			}
			f.Insert(f.Syntax.Name.End(), fmt.Sprintf(`; import (_lab %q; _runtime "runtime")`, labPath))
			f.Insert(f.Syntax.FileEnd, "\nvar _ _lab.Loop\nvar _ _runtime.Error\n")
			if slices.ContainsFunc(s.uses(f.Syntax), isFrom("time", "LoadLocation")) {
				f.Insert(f.Syntax.Name.End(), `; import _ "time/tzdata"`) // the machine's files are out of reach
			}
			if !p.isLibrary() && !f.isTester {
				s.replaceStandardNames(f, a)
				loops.rewrite(f, f.Syntax, 0)
				(&statementRewriter{s, f, fields, s.wrappers(f, a)}).rewrite()
			}
		}
	}
	s.registerEarly()
	s.reportRestores()
	for _, save := range a.saves {
		f, decl := s.declaration(save)
		// The first deferred call runs last, after the Persister's own lock is released.
		f.Insert(decl.Body.Lbrace+1, "defer "+decl.Recv.List[0].Names[0].Name+".labSave();")
	}
}

// reportRestores lets the host see each snapshot that a group of shardkv1 restores.
func (s *solution) reportRestores() {
	group := s.service(shardgrp)
	if group == nil {
		return
	}
	restore := method(group.server, "Restore")
	if endsWithBytes(restore, 1) && !s.ignoresLastParam(restore) {
		if f, decl := s.declaration(restore); decl != nil {
			f.Insert(decl.Body.Lbrace+1, "_lab.ReportRestore("+paramsOf(restore).At(0).Name()+");")
		}
	}
}

func (s *solution) replaceStandardNames(f *file, a *api) {
	ast.Inspect(f.Syntax, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt:
			return s.stubs[node] == ""
		case *ast.TypeSpec:
			return !a.isPersister(s.info.Defs[node.Name])
		case *ast.SelectorExpr:
			object := s.info.Uses[node.Sel]
			// Each replacement adds a declaration at the end of the file, so that the import stays
			// in use.
			if isFrom("sync", "Mutex", "RWMutex")(object) {
				f.Replace(node.X, "_lab")
				f.Insert(f.Syntax.FileEnd, "var _ *"+f.Text(node)+"\n")
			} else if isFrom("math/rand", "Seed", "NewSource")(object) && object.Parent() == object.Pkg().Scope() {
				f.Replace(node.X, "_lab")
				f.Insert(f.Syntax.FileEnd, "var _ = "+f.Text(node)+"\n")
			}
		}
		return true
	})
}
