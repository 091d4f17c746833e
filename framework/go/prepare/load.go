package main

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/scanner"
	"go/token"
	"go/types"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftlab/source"
)

const errorsMax = 10

// solution is the package under test, and the user's packages that it needs.
type solution struct {
	// The folder that has the packages.
	root   string
	goroot string
	module *module
	// The platform whose build tags select the files.
	platform build.Context
	fset     *token.FileSet
	info     *types.Info
	// Each package comes after those that it imports.
	packages []*pkg
	// The Raft package, or nil in lab 1.
	raft *pkg
	// The service under test is the last one.
	services []*service
	byPath   map[string]*pkg
	// The rewritten files identify each statement by its index in this list.
	statements []statement
	stubs      stubs
	// The method whose calls go to the battery's controller.
	redirected *ast.FuncDecl
}

type pkg struct {
	// The package's import path in the rewritten copy.
	path   string
	folder string
	files  []*file
	types  *types.Package
}

type file struct {
	*source.File
	// The file's path from the root.
	name     string
	isTester bool
	// Whether the file is left out of the copy.
	isDropped bool
	// The path in the copy for each of its imports.
	imports map[*ast.ImportSpec]string
}

func load(found *layout, name string, platform build.Context) (s *solution, err error) {
	s = &solution{
		platform: platform,
		root:     found.Root,
		goroot:   build.Default.GOROOT,
		fset:     token.NewFileSet(),
		byPath:   map[string]*pkg{},
	}
	if s.module, err = readModule(found.Packages[name]); err != nil {
		return nil, err
	}
	s.module.addWorkspace()
	kind := slices.IndexFunc(serviceKinds, func(kind *serviceKind) bool { return kind.name == name })
	if kind < 0 || serviceKinds[kind].hasRaft {
		s.raft, err = s.parse(found.Packages["raft"])
	} else {
		err = s.loadKVTester()
	}
	if err == nil && kind >= 0 {
		err = s.loadService(serviceKinds[kind])
	}
	if s.raft == nil {
		s.sortByImports()
	}
	return s, err
}

// sortByImports puts each package after the loaded ones that it imports, even if only its tester does.
func (s *solution) sortByImports() {
	var sorted []*pkg
	isVisited := map[*pkg]bool{}
	var visit func(*pkg)
	visit = func(p *pkg) {
		if p == nil || isVisited[p] {
			return
		}
		isVisited[p] = true
		for _, f := range p.files {
			for _, spec := range f.Syntax.Imports {
				if !strings.HasSuffix(f.name, "_test.go") {
					visit(s.byPath[f.imports[spec]])
				}
			}
		}
		sorted = append(sorted, p)
	}
	for _, p := range s.packages {
		visit(p)
	}
	s.packages = sorted
}

// loadKVTester loads the packages whose types are in the interfaces of lab 1. The imports of a tester are
// not followed.
func (s *solution) loadKVTester() error {
	for _, name := range []string{rpcFolder, testerFolder, kvTesterFolder} {
		folder := filepath.Join(s.root, name)
		if !hasGoFiles(folder) {
			return problemf("compile", "kvsrv1 needs the course's folder `%s`, which is not in %s", name, s.root)
		}
		if _, err := s.parse(folder); err != nil {
			return err
		}
	}
	return nil
}

func (s *solution) parse(folder string) (*pkg, error) {
	p := &pkg{path: path.Join(copyModule, s.relative(folder)), folder: folder}
	if known := s.byPath[p.path]; known != nil {
		return known, nil
	}
	s.byPath[p.path] = p
	if err := s.parseFiles(p); err != nil {
		return nil, err
	}
	for _, f := range p.files {
		for _, spec := range f.Syntax.Imports {
			resolved, imported := s.resolve(importPathOf(spec), folder)
			f.imports[spec] = resolved
			if base := path.Base(resolved); imported == "" && !f.isTester && (base == testerFolder || base == "raftapi") {
				return nil, problemf("folder", "%s needs the course's folder `%s`, which is not in %s", f.name, base, s.root)
			}
			if imported != "" && !f.isTester {
				if _, err := s.parse(imported); err != nil {
					return nil, err
				}
			}
		}
	}
	s.packages = append(s.packages, p)
	return p, nil
}

func importPathOf(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, "\"`") }

func (s *solution) parseFiles(p *pkg) (err error) {
	var testerFiles []*file
	for _, base := range goFiles(p.folder) {
		if matches, err := s.platform.MatchFile(p.folder, base); !matches && err == nil {
			continue
		}
		f := &file{name: path.Join(s.relative(p.folder), base), imports: map[*ast.ImportSpec]string{}}
		f.File, err = source.Parse(s.fset, filepath.Join(p.folder, base), f.name)
		if strings.HasSuffix(base, "_test.go") && (err != nil || strings.HasSuffix(f.Syntax.Name.Name, "_test")) {
			continue
		}
		if err != nil {
			var text strings.Builder
			scanner.PrintError(&text, err)
			return problemf("compile", "%s", &text)
		}
		if slices.ContainsFunc(f.Syntax.Imports, func(spec *ast.ImportSpec) bool { return importPathOf(spec) == "C" }) {
			if s.platform.GOARCH == "wasm" {
				continue // as Go does without cgo
			}
			return problemf("compile", "%s: it needs cgo", f.name)
		}
		if f.isTester = isTester(f); f.isTester {
			testerFiles = append(testerFiles, f)
		} else {
			p.files = append(p.files, f)
		}
	}
	// The tester's files come last. If the solution and the tester declare the same name, the type
	// checker then reports the error in the tester, where it is ignored.
	p.files = append(p.files, testerFiles...)
	return nil
}

func (s *solution) allFiles() (files []*file) {
	for _, p := range s.packages {
		files = append(files, p.files...)
	}
	return files
}

// ownFiles returns the files that are not part of the course's tester.
func (p *pkg) ownFiles() []*file {
	return slices.DeleteFunc(slices.Clone(p.files), func(f *file) bool { return f.isTester })
}

// isLibrary reports whether the package is not the user's own code. Reports show neither its locks
// nor its lines.
func (p *pkg) isLibrary() bool {
	base := path.Base(p.path)
	return base == "labgob" || isTesterFolder(p.path) || strings.Contains(p.path, "/vendored/")
}

// externalImports lists the imported packages that are not copied.
func (s *solution) externalImports() []string {
	paths := []string{labPath}
	for _, p := range s.packages {
		for _, f := range p.ownFiles() {
			for _, resolved := range f.imports {
				if s.byPath[resolved] == nil {
					paths = append(paths, resolved)
				}
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

type importerFunc func(string) (*types.Package, error)

func (f importerFunc) Import(path string) (*types.Package, error) { return f(path) }

// check runs the type checker. exports has the compiled file of each external package.
func (s *solution) check(exports map[string]string) error {
	s.info = &types.Info{
		Types:     map[ast.Expr]types.TypeAndValue{},
		Defs:      map[*ast.Ident]types.Object{},
		Uses:      map[*ast.Ident]types.Object{},
		Implicits: map[ast.Node]types.Object{},
	}
	external := importer.ForCompiler(s.fset, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(exports[path])
	})
	for _, p := range s.packages {
		if messages := s.checkPackage(p, external); len(messages) > 0 {
			return problemf("compile", "%s", strings.Join(messages[:min(len(messages), errorsMax)], "\n"))
		}
	}
	return nil
}

// checkPackage returns the errors outside the tester, whose imports are not loaded.
func (s *solution) checkPackage(p *pkg, external types.Importer) (messages []string) {
	var syntax []*ast.File
	for _, f := range p.files {
		syntax = append(syntax, f.Syntax)
	}
	config := types.Config{
		Sizes: types.SizesFor("gc", "wasm"),
		Importer: importerFunc(func(importPath string) (*types.Package, error) {
			resolved, _ := s.resolve(importPath, p.folder)
			if own := s.byPath[resolved]; own == nil {
				return external.Import(resolved)
			} else if own.types != nil {
				return own.types, nil
			}
			return nil, fmt.Errorf("import cycle")
		}),
		Error: func(err error) {
			// Skip soft errors, which the compiler reports later, and messages that begin with a
			// tab, which continue an earlier error.
			if e, ok := err.(types.Error); ok && !e.Soft && !strings.HasPrefix(e.Msg, "\t") {
				if slices.ContainsFunc(p.ownFiles(), func(f *file) bool { return f.has(e.Pos) && !s.isMissingAt(f, e.Pos) }) {
					messages = append(messages, e.Error())
				}
			}
		},
	}
	p.types, _ = config.Check(p.path, s.fset, syntax, s.info)
	return messages
}

func (f *file) has(pos token.Pos) bool { return f.Syntax.FileStart <= pos && pos <= f.Syntax.FileEnd }

// functions returns the declared functions that have a body.
func (f *file) functions() []*ast.FuncDecl {
	var found []*ast.FuncDecl
	for _, decl := range f.Syntax.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok && function.Body != nil {
			found = append(found, function)
		}
	}
	return found
}

// declaration returns the source of a function, or nil if the solution does not have it.
func (s *solution) declaration(function *types.Func) (*file, *ast.FuncDecl) {
	for _, p := range s.packages {
		for _, f := range p.files {
			for _, decl := range f.functions() {
				if s.info.Defs[decl.Name] == function {
					return f, decl
				}
			}
		}
	}
	return nil, nil
}

// uses returns the objects that the identifiers in node refer to.
func (s *solution) uses(node ast.Node) []types.Object {
	var objects []types.Object
	for _, ident := range source.All[*ast.Ident](node) {
		if object := s.info.Uses[ident]; object != nil {
			objects = append(objects, object)
		}
	}
	return objects
}

// isFrom returns a predicate that matches the objects of a package that have one of these names.
func isFrom(packagePath string, names ...string) func(types.Object) bool {
	return func(o types.Object) bool {
		return o != nil && o.Pkg() != nil && o.Pkg().Path() == packagePath && slices.Contains(names, o.Name())
	}
}
