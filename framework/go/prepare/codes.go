package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"raftlab/source"
)

// code is a status code: a constant that a field of a reply can hold, such as ErrOldTerm. The name
// of a literal is its source text.
type code struct {
	Name string `json:"name"`
	// An int64 or a string.
	Value any `json:"value"`
	// The positions of the conditions and cases that test for this code. Codes with equal Tests
	// mean the same.
	Tests []token.Pos `json:"tests,omitempty"`
}

// codesOf returns the constants that the solution assigns to a field or compares it with. Then come
// those that are declared together with them, and those of the field's own type.
func (s *solution) codesOf(field *types.Var) (codes []code) {
	tests := s.testsOf(field)
	add := func(name string, value constant.Value) {
		isKnown := slices.ContainsFunc(codes, func(known code) bool { return known.Name == name })
		switch value := constant.Val(value).(type) {
		case int64, string:
			if !isKnown {
				codes = append(codes, code{name, value, tests[value]})
			}
		}
	}
	isUsed := map[types.Object]bool{}
	for _, f := range s.allFiles() {
		for _, expression := range s.valuesOf(field, f.Syntax) {
			value := s.info.Types[expression].Value
			if named, isNamed := s.objectOf(expression).(*types.Const); isNamed {
				isUsed[named] = true
				add(named.Name(), named.Val())
			} else if value != nil {
				add(value.ExactString(), value)
			}
		}
	}
	belongs := func(c *types.Const) bool {
		return isUsed[c] || named(c.Type()) != nil && types.Identical(c.Type(), field.Type())
	}
	for _, group := range s.constantGroups() {
		for _, c := range group {
			if slices.ContainsFunc(group, belongs) && types.AssignableTo(c.Type(), field.Type()) {
				add(c.Name(), c.Val())
			}
		}
	}
	return codes
}

// testsOf returns, for each value of a field, the positions of the conditions and cases that test
// for it.
func (s *solution) testsOf(field *types.Var) map[any][]token.Pos {
	tests := map[any][]token.Pos{}
	add := func(test ast.Node, expressions []ast.Expr) {
		for _, expression := range expressions {
			if value := s.info.Types[expression].Value; value != nil {
				tests[constant.Val(value)] = append(tests[constant.Val(value)], test.Pos())
			}
		}
	}
	for _, f := range s.allFiles() {
		ast.Inspect(f.Syntax, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.BinaryExpr:
				add(node, s.valuesOf(field, node))
				return false
			case *ast.SwitchStmt:
				if s.isField(node.Tag, field) {
					for _, clause := range node.Body.List {
						add(clause, clause.(*ast.CaseClause).List)
					}
				}
			}
			return true
		})
	}
	return tests
}

// isField reports whether expression names field. It also accepts any other variable of the field's
// named type, such as the receiver of `isOK()`.
func (s *solution) isField(expression ast.Expr, field *types.Var) bool {
	variable, isVariable := s.objectOf(expression).(*types.Var)
	if !isVariable || variable.IsField() {
		return variable == field
	}
	return named(field.Type()) != nil && types.Identical(variable.Type(), field.Type())
}

// valuesOf returns the expressions that the code in root assigns to a field, or tests it for.
func (s *solution) valuesOf(field *types.Var, root ast.Node) (values []ast.Expr) {
	pair := func(left ast.Expr, right ...ast.Expr) {
		if s.isField(left, field) {
			values = append(values, right...)
		}
	}
	ast.Inspect(root, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.AssignStmt:
			for i, value := range node.Rhs {
				pair(node.Lhs[i], value)
			}
		case *ast.KeyValueExpr:
			pair(node.Key, node.Value)
		case *ast.BinaryExpr:
			if node.Op == token.EQL || node.Op == token.NEQ {
				pair(node.X, node.Y)
				pair(node.Y, node.X)
			}
		case *ast.SwitchStmt:
			for _, clause := range node.Body.List {
				pair(node.Tag, clause.(*ast.CaseClause).List...)
			}
		}
		return true
	})
	return values
}

// objectOf returns the object that `name` or `x.name` refers to, and nil for any other expression.
func (s *solution) objectOf(expression ast.Expr) types.Object {
	switch expression := ast.Unparen(expression).(type) {
	case *ast.Ident:
		return s.info.Uses[expression]
	case *ast.SelectorExpr:
		return s.info.Uses[expression.Sel]
	}
	return nil
}

// constantGroups returns the constants of each `const` at the top of a file.
func (s *solution) constantGroups() (groups [][]*types.Const) {
	for _, f := range s.allFiles() {
		for _, decl := range f.Syntax.Decls {
			if general, isGeneral := decl.(*ast.GenDecl); !isGeneral || general.Tok != token.CONST {
				continue
			}
			var group []*types.Const
			for _, name := range source.All[*ast.Ident](decl) {
				if declared, isConstant := s.info.Defs[name].(*types.Const); isConstant && name.Name != "_" {
					group = append(group, declared)
				}
			}
			groups = append(groups, group)
		}
	}
	return groups
}
