// Package source edits Go files without moving any line, so that tracebacks fit the original.
package source

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"sort"
	"strings"
)

// File is a parsed file with its pending edits.
type File struct {
	Syntax *ast.File
	text   []byte
	edits  []edit
}

type edit struct {
	from, to int
	text     string
}

// Parse reads the file at path. Positions and errors use name as the file's name.
func Parse(fset *token.FileSet, path, name string) (*File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	syntax, err := parser.ParseFile(fset, name, text, parser.ParseComments|parser.SkipObjectResolution)
	return &File{Syntax: syntax, text: text}, err
}

func (f *File) offset(pos token.Pos) int { return int(pos - f.Syntax.FileStart) }

// Text returns the original source of node.
func (f *File) Text(node ast.Node) string {
	return string(f.text[f.offset(node.Pos()):f.offset(node.End())])
}

// Insert adds text at pos, after earlier insertions there.
func (f *File) Insert(pos token.Pos, text string) {
	f.edits = append(f.edits, edit{f.offset(pos), f.offset(pos), text})
}

// Replace puts text in the place of node, and drops all edits inside it.
func (f *File) Replace(node ast.Node, text string) {
	text += strings.Repeat("\n", strings.Count(f.Text(node), "\n"))
	f.edits = append(f.edits, edit{f.offset(node.Pos()), f.offset(node.End()), text})
}

// Edited returns the file with all edits.
func (f *File) Edited() []byte {
	sort.SliceStable(f.edits, func(i, j int) bool {
		a := f.edits[i]
		b := f.edits[j]
		return a.from < b.from || a.from == b.from && a.to < b.to
	})
	var out bytes.Buffer
	copied := 0
	for _, e := range f.edits {
		if copied <= e.from {
			out.Write(f.text[copied:e.from])
			out.WriteString(e.text)
			copied = e.to
		}
	}
	out.Write(f.text[copied:])
	return out.Bytes()
}

// Write creates the file at path, and the folders above it.
func Write(path string, text []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o666)
}

// All returns the nodes of type T in root, outer ones first.
func All[T ast.Node](root ast.Node) []T {
	var found []T
	ast.Inspect(root, func(node ast.Node) bool {
		if wanted, ok := node.(T); ok {
			found = append(found, wanted)
		}
		return true
	})
	return found
}
