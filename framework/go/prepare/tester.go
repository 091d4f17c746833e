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

// The packages of the tester since 2025.
const (
	// This package has the Persister, and the Clnt through which a clerk calls.
	testerFolder = "tester1"
	// This package has the interface of a clerk.
	kvTesterFolder = "kvtest1"
)

func isTesterFolder(folder string) bool {
	return path.Base(folder) == testerFolder || path.Base(folder) == kvTesterFolder
}

// testerType returns a type of the package in testerFolder, or nil.
func (s *solution) testerType(name string) *types.Named {
	if tester := s.byPath[path.Join(copyModule, testerFolder)]; tester != nil {
		if declared := tester.types.Scope().Lookup(name); declared != nil {
			return named(declared.Type())
		}
	}
	return nil
}

// isTester reports whether a file belongs to the course's tester. The name alone cannot tell:
// several tester files do not end in _test.go, and a solution may have its own config.go or
// server.go.
func isTester(f *file) bool {
	if strings.HasSuffix(f.name, "_test.go") || isTesterFolder(path.Dir(f.name)) {
		return true
	}
	usesTesting := slices.ContainsFunc(f.Syntax.Imports, func(spec *ast.ImportSpec) bool {
		return importPathOf(spec) == "testing"
	})
	for _, spec := range source.All[*ast.TypeSpec](f.Syntax) {
		name := strings.ToLower(spec.Name.Name)
		if slices.Contains([]string{"rfsrv", "rfproxy", "rsmsrv", "rsmproxy"}, name) || usesTesting && (name == "config" || name == "test" || name == "testkv") {
			return true
		}
	}
	return false
}

// dropTester removes the tester from the copy, except for the declarations that the solution and its
// adapters use.
func (s *solution) dropTester(a *api) {
	s.stubs = s.findStubs()
	var needed []types.Object
	if a.raft != nil {
		needed = append(needed, a.persister.Obj().Pkg().Scope().Lookup("MakePersister"))
		if flag := a.sizeFlag(); flag != nil {
			needed = append(needed, flag)
		}
	}
	for _, service := range s.services {
		needed = append(needed, s.registeredByTester(service)...)
	}
	isKept := map[ast.Decl]bool{}
	keep := func(f *file, decl ast.Decl) {
		if !isKept[decl] {
			isKept[decl] = true
			for _, name := range s.stubs.apply(f, decl) {
				needed = append(needed, s.uses(name)...)
			}
		}
	}
	declarations := map[types.Object][]testerDecl{}
	for _, p := range s.packages {
		for _, f := range p.files {
			if f.isTester {
				s.indexDeclarations(f, declarations)
				needed = append(needed, s.setUps(p, f)...)
				continue
			}
			for _, decl := range f.Syntax.Decls {
				keep(f, decl)
			}
		}
	}
	isUsed := map[types.Object]bool{}
	for ; len(needed) > 0; needed = needed[1:] {
		isUsed[needed[0]] = true
		for _, found := range declarations[needed[0]] {
			keep(found.file, found.decl)
		}
	}
	for _, f := range s.allFiles() {
		if f.isTester {
			keepOnly(f, isKept)
		}
		s.dropImports(f, isUsed)
	}
}

type testerDecl struct {
	file *file
	decl ast.Decl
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
func (s *solution) indexDeclarations(f *file, index map[types.Object][]testerDecl) {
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
				index[object] = append(index[object], testerDecl{f, decl})
			}
		}
	}
}

func keepOnly(f *file, isKept map[ast.Decl]bool) {
	f.isDropped = true
	for _, decl := range f.Syntax.Decls {
		if isKept[decl] {
			f.isDropped = false
		} else if !isImport(decl) {
			f.Replace(decl, "")
		}
	}
}

// dropImports removes the imports that only removed code has used.
func (s *solution) dropImports(f *file, isUsed map[types.Object]bool) {
	usedBefore := s.uses(f.Syntax)
	for _, spec := range f.Syntax.Imports {
		name := s.info.Implicits[spec]
		if spec.Name != nil {
			name = s.info.Defs[spec.Name]
		}
		if !isUsed[name] && (f.isTester || slices.Contains(usedBefore, name)) {
			f.Replace(spec, `_ "unsafe"`)
			delete(f.imports, spec)
		}
	}
}

func isImport(decl ast.Decl) bool {
	general, ok := decl.(*ast.GenDecl)
	return ok && general.Tok == token.IMPORT
}

// isAnnotation reports whether a function draws into the course's timeline. It does nothing here.
func isAnnotation(function *ast.FuncDecl) bool {
	return strings.Contains(function.Name.Name, "Annotat")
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
