package main

import (
	"bytes"
	"cmp"
	"fmt"
	"go/build/constraint"
	"io/fs"
	"os"
	"path"
	"strings"
)

// sourceRoot is the prefix of the solution's files in errors and tracebacks. See
// src/build/description.rs.
const sourceRoot = "/course/src/"

// copyInto adds the rewritten files and those that they embed, by their paths in the workspace.
func (s *solution) copyInto(files map[string][]byte) error {
	for _, p := range s.packages {
		language := s.module.languageOf(p.folder)
		for _, f := range p.files {
			if !f.isDropped {
				// Replace the underscores, so that Go does not filter the files again by a suffix
				// such as _linux or _test.
				name := strings.ReplaceAll(path.Base(f.name), "_", "--")
				files[path.Join(p.path, name)] = f.copy(language)
			}
		}
		if err := s.copyEmbedded(p, files); err != nil {
			return err
		}
	}
	return nil
}

// copy returns the file with its edits, and without its build constraints. language is the Go
// version of the file's module, or "" if that module is the solution's.
func (f *file) copy(language string) []byte {
	for _, group := range f.Syntax.Comments {
		for _, comment := range group.List {
			if constraint.IsGoBuild(comment.Text) || constraint.IsPlusBuild(comment.Text) {
				f.Replace(comment, "")
			}
		}
	}
	var text []byte
	if language = cmp.Or(f.Syntax.GoVersion, language); language != "" {
		text = fmt.Appendf(text, "//go:build %s\n\n", usableLanguage(language))
	}
	text = fmt.Appendf(text, "//line %s%s:1:1\n", sourceRoot, f.name)
	return append(text, bytes.TrimPrefix(f.Edited(), []byte("\uFEFF"))...)
}

func (s *solution) copyEmbedded(p *pkg, files map[string][]byte) error {
	folder := os.DirFS(p.folder)
	copyFile := func(name string, entry fs.DirEntry, err error) error {
		// Go would compile a source file of this package twice.
		isSource := path.Dir(name) == "." && path.Ext(name) == ".go"
		if err == nil && entry.Type().IsRegular() && !isSource {
			files[path.Join(p.path, name)], err = fs.ReadFile(folder, name)
		}
		return err
	}
	// Errors in the package or in a pattern are ignored here, because the build reports them.
	imported, _ := s.platform.ImportDir(p.folder, 0)
	for _, pattern := range imported.EmbedPatterns {
		matches, _ := fs.Glob(folder, strings.TrimPrefix(pattern, "all:"))
		for _, match := range matches {
			if err := fs.WalkDir(folder, match, copyFile); err != nil {
				return err
			}
		}
	}
	return nil
}
