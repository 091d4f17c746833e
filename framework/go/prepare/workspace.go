package main

import (
	"errors"
	"fmt"
	"go/build"
	"go/version"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftlab/guest"
	"raftlab/overlay"
	"raftlab/source"
)

// workspace is the module in which the copy is built. The copy is a module inside it, so that it keeps
// its language version, which decides how loop variables behave.
type workspace struct {
	folder, overlay string
	// The imports that need a third-party module.
	thirdParty []string
	module     *module
}

// goVersion returns the release that has built this program, and will build the solution.
func goVersion() string { return build.Default.ReleaseTags[len(build.Default.ReleaseTags)-1] }

// usableLanguage returns the language version of a release such as "go1.22.3", capped at the newest
// that the installed Go supports.
func usableLanguage(wanted string) string {
	if version.Compare(version.Lang(wanted), goVersion()) > 0 {
		return goVersion()
	}
	return version.Lang(wanted)
}

func runGo(folder string, args ...string) ([]byte, error) {
	command := exec.Command("go", args...)
	command.Dir = folder
	command.Env = append(command.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	output, err := command.Output()
	if failed := (*exec.ExitError)(nil); errors.As(err, &failed) && len(failed.Stderr) > 0 {
		err = errors.New(string(failed.Stderr))
	}
	return output, err
}

func newWorkspace(folder string, s *solution) (w *workspace, err error) {
	// An earlier attempt may have copied other files.
	if err := os.RemoveAll(filepath.Join(folder, copyModule)); err != nil {
		return nil, err
	}
	w = &workspace{folder: folder, module: s.module}
	if w.overlay, err = overlay.Write(s.goroot, filepath.Join(folder, "_overlay")); err != nil {
		return nil, problemf("toolchain", "%v", err)
	}
	w.thirdParty = slices.DeleteFunc(s.externalImports(), func(importPath string) bool {
		return path.Dir(importPath) == path.Dir(labPath) || s.isStandard(importPath)
	})
	files := w.moduleFiles()
	err = fs.WalkDir(guest.Sources, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			files["guest/"+name], err = guest.Sources.ReadFile(name)
		}
		return err
	})
	return w, errors.Join(err, w.write(files))
}

func (w *workspace) moduleFiles() map[string][]byte {
	language := usableLanguage("go" + w.module.Go)
	outer := fmt.Sprintf("module raftlab\ngo 1.22\nrequire %s v0.0.0\nreplace %[1]s => ./%[1]s\n", copyModule)
	files := map[string][]byte{copyModule + "/go.mod": fmt.Appendf(nil, "module %s\ngo %s\n", copyModule, language[2:])}
	// Copy the requirements only if they are needed. A module that only the tester or another lab
	// uses may be missing on this machine.
	if len(w.thirdParty) > 0 {
		for _, required := range w.module.Require {
			outer += w.module.requirement(required)
		}
		files["go.sum"], _ = os.ReadFile(filepath.Join(w.module.folder, "go.sum")) // Go can write a new one
	}
	files["go.mod"] = []byte(outer)
	return files
}

// requirement returns the lines for go.mod. A module in a folder needs none, because it is copied.
func (m *module) requirement(required moduleVersion) string {
	lines := fmt.Sprintf("require %q %s\n", required.Path, required.Version)
	for _, replace := range m.Replace {
		if replace.Old.Path == required.Path && replace.New.Version == "" {
			return ""
		} else if replace.Old.Path == required.Path {
			return lines + fmt.Sprintf("replace %q => %q %s\n", required.Path, replace.New.Path, replace.New.Version)
		}
	}
	return lines
}

func (w *workspace) write(files map[string][]byte) error {
	for name, text := range files {
		if err := source.Write(filepath.Join(w.folder, name), text); err != nil {
			return err
		}
	}
	return nil
}

func (w *workspace) run(command string, args ...string) ([]byte, error) {
	flags := []string{command, "-overlay", w.overlay, "-trimpath", "-mod=mod", "-buildvcs=false"}
	return runGo(w.folder, append(flags, args...)...)
}

// exports compiles the external packages, and returns the file of each.
func (w *workspace) exports(importPaths []string) (map[string]string, error) {
	if len(w.thirdParty) > 0 {
		if _, err := w.run("list", append([]string{"-deps", "--"}, w.thirdParty...)...); err != nil {
			return nil, problemf("module", "the solution imports %s\nits module is in %s", strings.Join(w.thirdParty, ", "), w.module.folder)
		}
	}
	format := []string{"-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}", "--"}
	output, err := w.run("list", append(format, importPaths...)...)
	if err != nil {
		if _, ownErr := w.run("build", labPath); ownErr != nil {
			return nil, problemf("toolchain", "%v", ownErr)
		}
		return nil, problemf("compile", "an imported package does not compile for wasm:\n%v", err)
	}
	exports := map[string]string{}
	for _, line := range strings.Split(string(output), "\n") {
		importPath, file, _ := strings.Cut(line, " ")
		exports[importPath] = file
	}
	return exports, nil
}

// build adds the copy to the generated files, and compiles them.
func (w *workspace) build(s *solution, files map[string][]byte) error {
	if err := s.copyInto(files); err != nil {
		return err
	}
	if err := w.write(files); err != nil {
		return err
	}
	_, err := w.run("build", "-ldflags=-s -w -buildid=", "-o", "solution.wasm", ".")
	if err == nil {
		return nil
	}
	kind := "compile"
	lines := []string{}
	for _, line := range strings.Split(err.Error(), "\n") {
		if place, message, _ := strings.Cut(line, ": "); strings.Contains(place, adapterPrefix) {
			kind = "interface"
			lines = append(lines, message)
		} else if !strings.HasPrefix(line, "#") {
			lines = append(lines, strings.TrimPrefix(strings.TrimPrefix(line, sourceRoot), copyModule+"/"))
		}
	}
	return problemf(kind, "%s", strings.Join(lines, "\n"))
}
