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

// layout says where the packages of a solution are. See src/build/description.rs.
type layout struct {
	Root string `json:"root"`
	// The folder of each package that can be tested, by its name on the command line.
	Packages map[string]string `json:"packages"`
	// All folders with Go files in the root.
	Folders []string `json:"folders,omitempty"`
}

// locate finds the solution at or below folder. If folder is a service, it finds the solution
// around it.
func locate(folder string) (*layout, error) {
	for _, kind := range serviceKinds {
		for _, name := range kind.folders {
			if root, isService := strings.CutSuffix(folder, "/"+name); isService && isRoot(root) {
				folder = root
			}
		}
	}
	raftFolder, err := locateRaft(folder)
	if err != nil {
		return nil, err
	}
	found := &layout{Packages: map[string]string{}}
	if raftFolder != "" {
		found.Root = filepath.Dir(raftFolder)
		found.Packages["raft"] = raftFolder
	} else if roots := nearest(folder, isRoot); len(roots) == 1 {
		found.Root = roots[0]
	} else if len(roots) > 1 {
		return nil, severalSolutions(folder, roots)
	} else {
		return nil, problemf("folder", "%s has no folder `raft` or `raft1` with Go files, and no `kvsrv1`", folder)
	}
	for _, kind := range serviceKinds {
		if folder := kind.folderIn(found.Root); folder != "" {
			found.Packages[kind.name] = folder
		}
	}
	for _, folder := range subfolders(found.Root) {
		if hasGoFiles(folder) {
			found.Folders = append(found.Folders, filepath.Base(folder))
		}
	}
	return found, nil
}

func isRoot(folder string) bool {
	return slices.ContainsFunc(subfolders(folder), isNamedRaft) || kvsrv.folderIn(folder) != ""
}

func severalSolutions(folder string, found []string) error {
	return problemf("folder", "%s has several solutions:\n%s", folder, strings.Join(found, "\n"))
}

// locateRaft returns the folder of the Raft package: folder itself, the nearest one below, or "".
func locateRaft(folder string) (string, error) {
	isBoth := func(folder string) bool { return isNamedRaft(folder) && declaresMake(folder) }
	for _, fits := range []func(string) bool{isBoth, isNamedRaft, declaresMake} {
		found := nearest(folder, fits)
		// Prefer `raft1` to a `raft` next to it, which is a leftover in the editions since 2025.
		if len(found) == 1 || len(found) == 2 && found[1] == found[0]+"1" {
			return found[len(found)-1], nil
		}
		if len(found) > 1 {
			return "", severalSolutions(folder, found)
		}
	}
	return "", nil
}

// nearest searches breadth-first from folder, and returns the matches at the first depth that has
// any.
func nearest(folder string, fits func(string) bool) (found []string) {
	level := []string{folder}
	for depth := 0; depth <= searchDepth && found == nil; depth++ {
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
