package main

import (
	"go/ast"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftlab/source"
)

const searchDepth = 4

// locate finds the folder of the Raft package: folder itself, the nearest one below, or one next to it.
func locate(folder string) (string, error) {
	if sibling := filepath.Join(folder, "../raft"); filepath.Base(folder) == "kvraft" && isNamedRaft(sibling) {
		return sibling, nil
	}
	isBoth := func(folder string) bool { return isNamedRaft(folder) && declaresMake(folder) }
	for _, fits := range []func(string) bool{isBoth, isNamedRaft, declaresMake} {
		found := nearest(folder, fits)
		// Since 2025, a folder `raft` is a leftover.
		if len(found) == 1 || len(found) == 2 && found[1] == found[0]+"1" {
			return found[len(found)-1], nil
		}
		if len(found) > 1 {
			return "", problemf("folder", "%s has several solutions:\n%s", folder, strings.Join(found, "\n"))
		}
	}
	return "", problemf("folder", "%s has no folder `raft` or `raft1` with Go files", folder)
}

func nearest(folder string, fits func(string) bool) (found []string) {
	for level, depth := []string{folder}, 0; depth <= searchDepth && found == nil; depth++ {
		var below []string
		for _, candidate := range level {
			if fits(candidate) {
				found = append(found, candidate)
			}
			below = append(below, subfolders(candidate)...)
		}
		level = below
	}
	return found
}

func isNamedRaft(folder string) bool {
	name := filepath.Base(folder)
	return (name == "raft" || name == "raft1") && hasGoFiles(folder)
}

func declaresMake(folder string) bool {
	isMake := func(function *ast.FuncDecl) bool { return function.Name.Name == "Make" }
	return slices.ContainsFunc(goFiles(folder), func(name string) bool {
		// A syntax error is reported later.
		f, _ := source.Parse(token.NewFileSet(), filepath.Join(folder, name), name)
		return f != nil && strings.HasPrefix(f.Syntax.Name.Name, "raft") &&
			slices.ContainsFunc(source.All[*ast.FuncDecl](f.Syntax), isMake)
	})
}

func goFiles(folder string) (names []string) {
	entries, _ := os.ReadDir(folder) // an unreadable folder has none
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) == ".go" && !entry.IsDir() {
			names = append(names, entry.Name())
		}
	}
	return names
}

func hasGoFiles(folder string) bool { return len(goFiles(folder)) > 0 }

func subfolders(folder string) []string {
	var found []string
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if name := entry.Name(); !entry.Type().IsRegular() && name[0] != '.' && name != "vendor" {
			found = append(found, filepath.Join(folder, name))
		}
	}
	return found
}

func exists(path ...string) bool {
	_, err := os.Stat(filepath.Join(path...))
	return err == nil
}
