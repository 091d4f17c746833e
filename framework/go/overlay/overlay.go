// Package overlay connects Go's runtime to the host, through `go build -overlay`. The installed Go
// stays untouched.
package overlay

import (
	"embed"
	"encoding/json"
	"fmt"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"

	"raftlab/source"
)

//go:embed _goroot
var added embed.FS

// Write puts the overlay for goroot into folder, and returns the file for the flag -overlay.
func Write(goroot, folder string) (string, error) {
	files, err := editedFiles(goroot)
	if err != nil {
		return "", err
	}
	err = fs.WalkDir(added, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files[strings.TrimPrefix(name, "_goroot/")], err = added.ReadFile(name)
		}
		return err
	})
	if err != nil {
		return "", err
	}
	replace := map[string]string{}
	for name, text := range files {
		path := filepath.Join(folder, name)
		replace[filepath.Join(goroot, "src", name)] = path
		if err := source.Write(path, text); err != nil {
			return "", err
		}
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	path := filepath.Join(folder, "overlay.json")
	return path, source.Write(path, list)
}

func editedFiles(goroot string) (map[string][]byte, error) {
	files := map[string][]byte{}
	for name, hooks := range hooks {
		file, err := source.Parse(token.NewFileSet(), filepath.Join(goroot, "src", name), name)
		if err != nil {
			return nil, err
		}
		for _, hook := range hooks {
			if !hook.fits(file) {
				return nil, fmt.Errorf("the hook for `%s` does not fit %s", hook.declaration, name)
			}
		}
		files[name] = file.Edited()
	}
	return files, nil
}
