package main

import (
	"encoding/json"
	"go/build"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	// The module name of the rewritten copy. gob saves the name with each command, so it is as
	// short as the course's.
	copyModule = "course"
	labPath    = "raftlab/guest/lab"
	labgobPath = "raftlab/guest/labgob"
	labrpcPath = "raftlab/guest/labrpc"
)

type moduleVersion struct{ Path, Version string }

// module is the solution's go.mod.
type module struct {
	folder  string
	Module  moduleVersion
	Go      string
	Require []moduleVersion
	Replace []replacement
}

type replacement struct{ Old, New moduleVersion }

// readModule reads the go.mod that applies to folder. Without one, each iteration gets its own loop
// variables, which suits code of any age.
func readModule(folder string) (*module, error) {
	home := enclosing(folder, "go.mod")
	if home == "" {
		return &module{folder: filepath.Dir(folder), Go: "1.22"}, nil
	}
	text, err := runGo("", "mod", "edit", "-json", filepath.Join(home, "go.mod"))
	if err != nil {
		return nil, problemf("compile", "%v", err)
	}
	found := &module{folder: home, Go: "1.16"}
	return found, json.Unmarshal(text, found)
}

// enclosing returns the nearest folder at or above this one that has the file, or "".
func enclosing(folder, file string) string {
	for at := folder; at != filepath.Dir(at); at = filepath.Dir(at) {
		if exists(at, file) {
			return at
		}
	}
	return ""
}

// addWorkspace treats the other modules of a go.work as replacements. A broken file adds none.
func (m *module) addWorkspace() {
	home := enclosing(m.folder, "go.work")
	if home == "" {
		return
	}
	var work struct{ Use []struct{ DiskPath string } }
	text, err := runGo("", "work", "edit", "-json", filepath.Join(home, "go.work"))
	if err != nil || json.Unmarshal(text, &work) != nil {
		return
	}
	for _, use := range work.Use {
		folder := use.DiskPath
		if !filepath.IsAbs(folder) {
			folder = filepath.Join(home, folder)
		}
		if used, err := readModule(folder); err == nil {
			m.Replace = append(m.Replace, replacement{used.Module, moduleVersion{Path: folder}})
		}
	}
}

var vendoredLanguage = regexp.MustCompile(`^## .*\bgo (1[0-9.]+)`)

// languageOf returns the Go version of the package in folder if it belongs to another module, and
// "" if it belongs to m.
func (m *module) languageOf(folder string) string {
	vendor := filepath.Join(m.folder, "vendor")
	if importPath, isVendored := strings.CutPrefix(folder, vendor+"/"); isVendored {
		list, _ := os.ReadFile(filepath.Join(vendor, "modules.txt")) // a GOPATH has none
		language := ""
		for _, line := range strings.Split(string(list), "\n") {
			if strings.HasPrefix(line, "# ") {
				language = ""
			} else if found := vendoredLanguage.FindStringSubmatch(line); found != nil {
				language = "go" + found[1]
			} else if strings.TrimSpace(line) == importPath {
				return language
			}
		}
	}
	if home := enclosing(folder, "go.mod"); home != "" && home != m.folder {
		if other, err := readModule(home); err == nil {
			return "go" + other.Go
		}
	}
	return ""
}

func below(importPath, prefix string) (rest string, ok bool) {
	return strings.CutPrefix(importPath+"/", prefix+"/")
}

// folderOf returns the folder of an imported package, or "" if Go must find it elsewhere.
func (s *solution) folderOf(importPath, importer string) string {
	if build.IsLocalImport(importPath) {
		return filepath.Join(importer, importPath)
	}
	if s.isStandard(importPath) {
		return ""
	}
	m := s.module
	candidates := []string{filepath.Join(m.folder, "vendor", importPath)}
	if rest, ok := below(importPath, m.Module.Path); ok {
		candidates = append(candidates, filepath.Join(m.folder, rest))
	}
	for _, replace := range m.Replace {
		if rest, ok := below(importPath, replace.Old.Path); ok && filepath.IsAbs(replace.New.Path) {
			candidates = append(candidates, filepath.Join(replace.New.Path, rest))
		} else if ok && replace.New.Version == "" {
			candidates = append(candidates, filepath.Join(m.folder, replace.New.Path, rest))
		}
	}
	// In a GOPATH, or without a go.mod, only a suffix of the import path identifies the folder.
	for rest := importPath; rest != "" && !m.requires(importPath); _, rest, _ = strings.Cut(rest, "/") {
		candidates = append(candidates, filepath.Join(s.root, rest))
	}
	for _, candidate := range candidates {
		if candidate != importer && hasGoFiles(candidate) {
			return candidate
		}
	}
	return ""
}

func (m *module) requires(importPath string) bool {
	for _, required := range m.Require {
		if _, ok := below(importPath, required.Path); ok {
			return true
		}
	}
	return false
}

func (s *solution) isStandard(importPath string) bool {
	return hasGoFiles(filepath.Join(s.goroot, "src", importPath))
}

// relative returns the place of a folder in the copy. Reports use the same path.
func (s *solution) relative(folder string) string {
	relative, _ := filepath.Rel(s.root, folder) // both are absolute
	// Go gives a folder `vendor` a meaning of its own.
	return strings.NewReplacer("..", "up", "vendor/", "vendored/").Replace(filepath.ToSlash(relative))
}

// resolve returns the path under which the copy imports a package, and its folder if it is copied too.
func (s *solution) resolve(importPath, importer string) (resolved, folder string) {
	if path.Base(importPath) == "labrpc" {
		return labrpcPath, ""
	}
	if folder = s.folderOf(importPath, importer); folder == "" && path.Base(importPath) == "labgob" {
		return labgobPath, ""
	} else if folder == "" {
		return importPath, ""
	}
	return path.Join(copyModule, s.relative(folder)), folder
}
