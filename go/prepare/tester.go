package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"

	"raftlab/source"
)

// The package of the tester since 2025. It has the Persister.
const testerFolder = "tester1"

// isTester reports whether a file belongs to the course's tester. Several of these are no _test files,
// and a solution may have a config.go or a server.go of its own.
func isTester(f *file) bool {
	if strings.HasSuffix(f.name, "_test.go") || path.Base(path.Dir(f.name)) == testerFolder {
		return true
	}
	usesTesting := slices.ContainsFunc(f.Syntax.Imports, func(spec *ast.ImportSpec) bool {
		return importPathOf(spec) == "testing"
	})
	for _, spec := range source.All[*ast.TypeSpec](f.Syntax) {
		name := strings.ToLower(spec.Name.Name)
		if name == "rfsrv" || name == "rfproxy" || usesTesting && (name == "config" || name == "test") {
			return true
		}
	}
	return false
}

// dropTester removes the tester from the copy, except for root and the declarations that the solution uses.
func (s *solution) dropTester(root types.Object) {
	declarations := map[types.Object][]ast.Decl{}
	needed := []types.Object{root}
	var testerFiles []*file
	for _, p := range s.packages {
		for _, f := range p.files {
			if f.isTester {
				testerFiles = append(testerFiles, f)
				s.indexDeclarations(f, declarations)
				needed = append(needed, s.setUps(p, f)...)
			} else {
				needed = append(needed, s.uses(f.Syntax)...)
			}
		}
	}
	isUsed, isKept := map[types.Object]bool{}, map[ast.Decl]bool{}
	for ; len(needed) > 0; needed = needed[1:] {
		isUsed[needed[0]] = true
		for _, decl := range declarations[needed[0]] {
			if function := annotation(decl); function != nil {
				needed = append(needed, s.uses(function.Type)...)
			} else {
				needed = append(needed, s.uses(decl)...)
			}
			isKept[decl] = true
		}
		delete(declarations, needed[0])
	}
	for _, f := range testerFiles {
		s.keepOnly(f, isKept, isUsed)
	}
}

// setUps returns the init functions that a user has added to the tester, to prepare the solution.
func (s *solution) setUps(p *pkg, tester *file) (functions []types.Object) {
	isOwn := func(o types.Object) bool {
		return slices.ContainsFunc(p.ownFiles(), func(f *file) bool { return f.has(o.Pos()) })
	}
	for _, function := range tester.functions() {
		if function.Recv == nil && function.Name.Name == "init" && slices.ContainsFunc(s.uses(function), isOwn) {
			functions = append(functions, s.info.Defs[function.Name])
		}
	}
	return functions
}

// indexDeclarations notes which declarations each object needs. A type needs its methods.
func (s *solution) indexDeclarations(f *file, index map[types.Object][]ast.Decl) {
	for _, decl := range f.Syntax.Decls {
		if isImport(decl) {
			continue
		}
		var objects []types.Object
		for _, ident := range source.All[*ast.Ident](decl) {
			objects = append(objects, s.info.Defs[ident])
		}
		if method, ok := decl.(*ast.FuncDecl); ok && method.Recv != nil && !strings.HasSuffix(f.name, "_test.go") {
			objects = append(objects, s.uses(method.Recv)...)
		}
		for _, object := range objects {
			if object != nil {
				index[object] = append(index[object], decl)
			}
		}
	}
}

func (s *solution) keepOnly(f *file, isKept map[ast.Decl]bool, isUsed map[types.Object]bool) {
	f.isDropped = true
	for _, decl := range f.Syntax.Decls {
		if isKept[decl] {
			f.isDropped = false
			if function := annotation(decl); function != nil {
				f.Replace(function.Body, emptyBody(f, function))
			}
		} else if !isImport(decl) {
			f.Replace(decl, "")
		}
	}
	for _, spec := range f.Syntax.Imports {
		if !isUsed[s.info.Implicits[spec]] && !isUsed[s.info.Defs[spec.Name]] {
			f.Replace(spec, `_ "unsafe"`)
			delete(f.imports, spec)
		}
	}
}

func isImport(decl ast.Decl) bool {
	general, ok := decl.(*ast.GenDecl)
	return ok && general.Tok == token.IMPORT
}

// annotation returns decl if it draws into the course's timeline. Such a function does nothing here.
func annotation(decl ast.Decl) *ast.FuncDecl {
	if function, ok := decl.(*ast.FuncDecl); ok && strings.Contains(function.Name.Name, "Annotat") {
		return function
	}
	return nil
}

func emptyBody(f *file, function *ast.FuncDecl) string {
	var zeros []string
	if results := function.Type.Results; results != nil {
		for _, result := range results.List {
			if len(result.Names) == 0 {
				zeros = append(zeros, "*new("+f.Text(result.Type)+")")
			}
		}
	}
	return "{ return " + strings.Join(zeros, ", ") + " }"
}
