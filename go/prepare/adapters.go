package main

import (
	"bytes"
	"embed"
	"go/ast"
	"go/types"
	"go/version"
	"path"
	"slices"
	"text/template"

	"raftlab/source"
)

// The names of generated files begin with this.
const adapterPrefix = "raftlab_adapter_"

//go:embed templates
var adapterTemplates embed.FS

// adapters generates the files that call the solution, by their paths in the workspace. Most are inside
// its packages, because the course's tester uses unexported fields too.
func (s *solution) adapters(a *api) (map[string][]byte, error) {
	param := func(name string, position int) string {
		return types.TypeString(paramsOf(method(a.raft, name)).At(position).Type(), types.RelativeTo(s.raft.types))
	}
	templates := template.Must(template.New("").Funcs(template.FuncMap{"param": param}).ParseFS(adapterTemplates, "templates/*"))
	homes := map[string]*types.Package{"main": nil, "raft": s.raft.types, "persister": a.persister.Obj().Pkg()}
	if s.service != nil {
		homes["service"] = s.service.types
	}
	files, names := map[string][]byte{}, s.namesForAdapters(a)
	for name, home := range homes {
		var text bytes.Buffer
		file := adapterPrefix + name + ".go"
		if home != nil {
			file = path.Join(home.Path(), file)
			if err := templates.ExecuteTemplate(&text, "head", home.Name()); err != nil {
				return nil, err
			}
		}
		if err := templates.ExecuteTemplate(&text, name, names); err != nil {
			return nil, err
		}
		files[file] = text.Bytes()
	}
	return files, nil
}

func (s *solution) namesForAdapters(a *api) map[string]any {
	names := map[string]any{
		"Raft":            a.raft.Obj().Name(),
		"RaftPath":        s.raft.path,
		"RaftHandlers":    handlers(a.raft),
		"ApplyMsg":        a.applyMsg.Obj().Name(),
		"ApplyMsgPath":    a.applyMsg.Obj().Pkg().Path(),
		"Persister":       a.persister.Obj().Name(),
		"PersisterPath":   a.persister.Obj().Pkg().Path(),
		"State":           a.state.Name(),
		"Snapshot":        a.snapshot.Name(),
		"HasKill":         method(a.raft, "Kill") != nil,
		"HasSnapshots":    a.hasSnapshots(),
		"HasSnapshotTerm": member(a.applyMsg, "SnapshotTerm") != nil,
		"HasCondInstall":  s.needsCondInstall(a),
		"Edition":         s.edition(a),
		"ReadsTestFlags":  s.readsTestFlags(),
		"ReceivesEarly":   s.receivesBeforeMake(a),
		"IsCommand":       "m.CommandValid",
		"CommandIndex":    "CommandIndex",
		"Settings":        s.settings(),
		"Module":          copyModule + "/",
		"Constants":       s.findFields(a).constants(),
		"Make":            s.lineOf(s.raft, "Make"),
	}
	if s.hasOldApplyMsg(a) {
		names["CommandIndex"] = "Index"
		names["IsCommand"] = "true"
		if member(a.applyMsg, "UseSnapshot") != nil {
			names["IsCommand"] = "!m.UseSnapshot"
		}
	}
	if s.service != nil {
		names["Server"], names["ServicePath"] = a.server.Obj().Name(), s.service.path
		names["ServerHandlers"], names["RaftField"] = handlers(a.server), a.raftField
		names["StartKVServer"] = s.lineOf(s.service, "StartKVServer")
	}
	return names
}

// lineOf returns a number for the first line of a constructor, like that of a statement.
func (s *solution) lineOf(p *pkg, constructor string) int {
	f, decl := s.declaration(p.types.Scope().Lookup(constructor).(*types.Func))
	if decl == nil {
		return 0
	}
	return s.addStatement(f, decl.Pos(), decl.Pos())
}

// needsCondInstall reports whether the service must call CondInstallSnapshot. A Raft may also call it
// itself, or have kept it from an earlier edition, so its own tester decides if there is one.
func (s *solution) needsCondInstall(a *api) bool {
	function := method(a.raft, "CondInstallSnapshot")
	if !endsWithBytes(function, 3) {
		return false
	}
	return s.testerMentions("CondInstallSnapshot") || !s.testerMentions("SnapshotValid")
}

// hasOldApplyMsg reports whether the tester reads Index and UseSnapshot, as it did until 2017.
func (s *solution) hasOldApplyMsg(a *api) bool {
	if member(a.applyMsg, "Index") == nil {
		return false
	}
	return member(a.applyMsg, "CommandIndex") == nil || s.testerMentions("UseSnapshot") && !s.testerMentions("CommandIndex")
}

// receivesBeforeMake reports whether the tester starts its goroutine for the apply channel first. That
// changed during the course of 2021.
func (s *solution) receivesBeforeMake(a *api) bool {
	constructor := s.raft.types.Scope().Lookup("Make")
	for _, f := range s.raft.files {
		if !f.isTester {
			continue
		}
		for _, function := range f.functions() {
			starts := source.All[*ast.GoStmt](function)
			for _, name := range source.All[*ast.Ident](function) {
				if s.info.Uses[name] == constructor && len(starts) > 0 {
					return starts[0].Pos() < name.Pos()
				}
			}
		}
	}
	return s.edition(a) <= 2020
}

// readsTestFlags reports whether the solution may ask for a flag of `go test`, such as -v.
func (s *solution) readsTestFlags() bool {
	asks := func(o types.Object) bool {
		return isFrom("testing", "Verbose", "Short")(o) || isFrom("flag", "Lookup", "Parsed")(o)
	}
	return slices.ContainsFunc(s.allFiles(), func(f *file) bool { return !f.isTester && slices.ContainsFunc(s.uses(f.Syntax), asks) })
}

// settings returns the GODEBUG values. Go takes their defaults from the main module, which is not the solution's.
func (s *solution) settings() []string {
	if version.Compare(goVersion(), "go1.23") >= 0 && version.Compare("go"+s.module.Go, "go1.23") >= 0 {
		return []string{"default=go1.23"} // it has the new timers, and rand.Seed still works
	}
	return nil
}
