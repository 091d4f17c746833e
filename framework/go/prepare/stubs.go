package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"raftlab/source"
)

// networkNames are the names in the course's labrpc that only a tester needs. guest/labrpc lacks
// them.
var networkNames = []string{"Network", "Server", "Service", "MakeNetwork", "MakeServer", "MakeService"}

// isMissing reports whether a name is in a package that the copy lacks: the course's network, or one that
// only its tester imports.
func (s *solution) isMissing(f *file, selector *ast.SelectorExpr) bool {
	qualifier, _ := selector.X.(*ast.Ident)
	imported, isPackage := s.info.Uses[qualifier].(*types.PkgName)
	if !isPackage || s.info.Uses[selector.Sel] != nil {
		return false
	}
	if f.isTester {
		return !s.isStandard(imported.Imported().Path())
	}
	return imported.Imported().Path() == labrpcPath && slices.Contains(networkNames, selector.Sel.Name)
}

func (s *solution) missingIn(f *file, node ast.Node) []*ast.SelectorExpr {
	isPresent := func(selector *ast.SelectorExpr) bool { return !s.isMissing(f, selector) }
	return slices.DeleteFunc(source.All[*ast.SelectorExpr](node), isPresent)
}

func (s *solution) isMissingAt(f *file, pos token.Pos) bool {
	return slices.ContainsFunc(s.missingIn(f, f.Syntax), func(name *ast.SelectorExpr) bool { return name.Sel.Pos() == pos })
}

// stubs has the text that replaces each node that cannot be compiled without the course's tester.
type stubs map[ast.Node]string

// findStubs returns the replacements that let a helper compile although it names the tester's
// types. A missing type becomes an empty struct, and a function that works with one loses its body.
// Only the course's tests can call such a function.
func (s *solution) findStubs() stubs {
	found := stubs{}
	hasMissingType := map[types.Object]bool{}
	for _, f := range s.allFiles() {
		for _, name := range s.missingIn(f, f.Syntax) {
			found[name] = "struct{}"
		}
		for _, field := range source.All[*ast.Field](f.Syntax) {
			// An embedded field needs a name once its type becomes an anonymous struct.
			if missing := s.missingIn(f, field.Type); len(missing) > 0 && isEmbedded(f, field) {
				found[field.Type] = missing[0].Sel.Name + " struct{}"
			}
			for _, name := range field.Names {
				hasMissingType[s.info.Defs[name]] = len(s.missingIn(f, field.Type)) > 0
			}
		}
		for _, function := range f.functions() {
			hasMissingType[s.info.Defs[function.Name]] = len(s.missingIn(f, function.Type)) > 0
		}
	}
	for _, f := range s.allFiles() {
		for _, function := range f.functions() {
			usesMissingType := slices.ContainsFunc(s.uses(function.Body), func(o types.Object) bool { return hasMissingType[o] })
			if f.isTester && isAnnotation(function) {
				found[function.Body] = emptyBody(f, function)
			} else if usesMissingType || len(s.missingIn(f, function.Body)) > 0 || s.usesMissingMember(function.Body) {
				found[function.Body] = fmt.Sprintf("{ _lab.NeedsTester(%q); for {} }", function.Name.Name)
			}
		}
	}
	s.redirectCalls(found)
	return found
}

func isEmbedded(f *file, field *ast.Field) bool {
	hasIt := func(structure *ast.StructType) bool { return slices.Contains(structure.Fields.List, field) }
	return field.Names == nil && slices.ContainsFunc(source.All[*ast.StructType](f.Syntax), hasIt)
}

// usesMissingMember reports whether a body uses a field or a method that an embedded missing type would have.
func (s *solution) usesMissingMember(body *ast.BlockStmt) bool {
	isMissing := func(field *types.Var) bool {
		return field.Embedded() && pointee(field.Type()) == types.Typ[types.Invalid]
	}
	return slices.ContainsFunc(source.All[*ast.SelectorExpr](body), func(selector *ast.SelectorExpr) bool {
		owner := s.info.TypeOf(selector.X)
		return s.info.Uses[selector.Sel] == nil && owner != nil && slices.ContainsFunc(fieldsOf(owner), isMissing)
	})
}

// redirectCalls sends the calls of a tester.Clnt through the battery's network.
func (s *solution) redirectCalls(found stubs) {
	clnt := s.testerType("Clnt")
	if clnt == nil || s.service(kvsrv) == nil && s.service(kvraft1) == nil {
		return
	}
	call := method(clnt, "Call")
	if _, decl := s.declaration(call); decl != nil {
		arguments := call.Type().(*types.Signature).Recv().Name()
		for i := range paramsOf(call).Len() {
			arguments += ", " + paramsOf(call).At(i).Name()
		}
		found[decl.Body] = "{ return _lab.CallThrough(" + arguments + ") }"
	}
}

// apply replaces the stubs below root, and returns the identifiers that remain.
func (all stubs) apply(f *file, root ast.Node) (remaining []*ast.Ident) {
	ast.Inspect(root, func(node ast.Node) bool {
		if text, isStub := all[node]; isStub {
			f.Replace(node, text)
			return false
		}
		if name, isName := node.(*ast.Ident); isName {
			remaining = append(remaining, name)
		}
		return true
	})
	return remaining
}
