package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

const searchDepth = 4

// locate finds the folder of the Raft package: folder itself, the nearest one below, or one next to it.
func locate(folder string) (string, error) {
	for level, depth := []string{folder}, 0; depth <= searchDepth; depth++ {
		var found, below []string
		for _, candidate := range level {
			if isRaft(candidate) {
				found = append(found, candidate)
			}
			below = append(below, subfolders(candidate)...)
		}
		if len(found) == 1 {
			return found[0], nil
		}
		if len(found) > 1 {
			return "", problemf("folder", "it has several solutions:\n%s", strings.Join(found, "\n"))
		}
		level = below
	}
	if sibling := filepath.Join(folder, "../raft"); filepath.Base(folder) == "kvraft" && isRaft(sibling) {
		return sibling, nil
	}
	return "", problemf("folder", "%s has no folder `raft` or `raft1` with Go files", folder)
}

func isRaft(folder string) bool {
	name := filepath.Base(folder)
	return (name == "raft" || name == "raft1") && hasGoFiles(folder)
}

func hasGoFiles(folder string) bool {
	entries, _ := os.ReadDir(folder) // an unreadable folder has none
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return filepath.Ext(e.Name()) == ".go" })
}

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
