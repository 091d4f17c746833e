package overlay

import (
	"encoding/json"
	"go/build"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"raftlab/source"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func runGo(t *testing.T, args ...string) {
	t.Helper()
	if output, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}

func TestTheGuestPassesVet(t *testing.T) {
	t.Setenv("GOOS", "wasip1")
	t.Setenv("GOARCH", "wasm")
	runGo(t, "vet", "-trimpath", "-overlay", must(Write(build.Default.GOROOT, t.TempDir())), "../guest/...")
}

func TestTheMemoChangesNoByte(t *testing.T) {
	path := must(Write(build.Default.GOROOT, t.TempDir()))
	var list struct{ Replace map[string]string }
	must(0, json.Unmarshal(must(os.ReadFile(path)), &list))
	maps.DeleteFunc(list.Replace, func(file, _ string) bool { return !strings.Contains(file, "encoding/gob") })
	must(0, source.Write(path, must(json.Marshal(list))))
	runGo(t, "run", "-overlay", path, "./testdata/memo")
}

func TestAnotherRuntimeIsRefused(t *testing.T) {
	for renamed, expected := range map[string]string{"func goexit1(": "`goexit1`", "cheaprandn(": "`selectgo`"} {
		goroot := t.TempDir()
		for name := range hooks {
			text := string(must(os.ReadFile(filepath.Join(build.Default.GOROOT, "src", name))))
			text = strings.ReplaceAll(text, renamed, strings.Replace(renamed, "(", "New(", 1))
			must(0, source.Write(filepath.Join(goroot, "src", name), []byte(text)))
		}
		if _, err := Write(goroot, t.TempDir()); err == nil || !strings.Contains(err.Error(), expected) {
			t.Errorf("expected an error about %s, got %v", expected, err)
		}
	}
}
