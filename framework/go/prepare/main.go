// Prepare compiles one package of a solution to wasm, and describes it for the host.
//
//	prepare FOLDER
//	prepare FOLDER PACKAGE WORK
//
// The first form lists the packages. The second rewrites a copy in WORK, and builds WORK/solution.wasm.
// Each prints its result or the problem as JSON.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"log"
	"os"
	"os/exec"
	"path/filepath"
)

// A problem is an error that the host can give advice for. See src/build/description.rs.
type problem struct {
	Kind    string `json:"kind"`
	Message string `json:"message"`
}

func (p *problem) Error() string { return p.Message }

func problemf(kind, format string, args ...any) error {
	return &problem{kind, fmt.Sprintf(format, args...)}
}

func main() {
	if len(os.Args) != 2 && len(os.Args) != 4 {
		log.Fatal("usage: prepare FOLDER [PACKAGE WORK]")
	}
	found, err := locate(os.Args[1])
	result := map[string]any{"Ok": found}
	if err == nil && len(os.Args) == 4 {
		result["Ok"], err = prepare(found, os.Args[2], os.Args[3])
	}
	if err != nil {
		failure := &problem{"machine", err.Error()}
		errors.As(err, &failure)
		result = map[string]any{"Err": failure}
	}
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		log.Fatal(err)
	}
}

// prepare compiles the package with this machine's build tags, and with those of WASI if that
// fails.
func prepare(found *layout, name, work string) (*description, error) {
	described, err := compile(found, name, work, build.Default)
	var failure *problem
	if !errors.As(err, &failure) || failure.Kind != "compile" && failure.Kind != "module" {
		return described, err
	}
	// The files for this machine may need its system calls, and have a fallback for other systems.
	wasi := build.Default
	wasi.GOOS = "wasip1"
	wasi.GOARCH = "wasm"
	if described, err := compile(found, name, work, wasi); err == nil {
		return described, nil
	}
	if buildsNatively(found.Packages[name]) {
		return nil, problemf("unsupported", "%s", failure.Message)
	}
	return nil, err
}

// buildsNatively reports whether `go build` accepts the package. It writes nothing into its folder.
func buildsNatively(folder string) bool {
	builds := func(settings ...string) bool {
		command := exec.Command("go", "build", "-o", os.DevNull, ".")
		command.Dir = folder
		command.Env = append(command.Environ(), settings...)
		return command.Run() == nil
	}
	if enclosing(folder, "go.mod") != "" {
		return builds() || builds("CGO_ENABLED=1")
	}
	// Relative imports work only outside a GOPATH, and the others only inside.
	return builds("GO111MODULE=off") || builds("GO111MODULE=off", "GOPATH="+filepath.Join(folder, "../.."))
}

func compile(found *layout, name, work string, platform build.Context) (*description, error) {
	s, err := load(found, name, platform)
	if err != nil {
		return nil, err
	}
	w, err := newWorkspace(work, s)
	if err != nil {
		return nil, err
	}
	exports, err := w.exports(s.externalImports())
	if err != nil {
		return nil, err
	}
	if err := s.check(exports); err != nil {
		return nil, err
	}
	s.chooseStore()
	api, err := s.findAPI()
	if err != nil {
		return nil, err
	}
	s.dropTester(api)
	if s.service(shardkv) != nil {
		if err := s.redirectQueries(); err != nil {
			return nil, err
		}
	}
	s.rewrite(api)
	files, err := s.adapters(api)
	if err != nil {
		return nil, err
	}
	return s.describe(api), w.build(s, files)
}
