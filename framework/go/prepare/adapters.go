package main

import (
	"bytes"
	"embed"
	"errors"
	"go/ast"
	"go/types"
	"go/version"
	"maps"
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
	names := s.namesForAdapters(a)
	files := map[string][]byte{}
	var errs []error
	add := func(file, name string, data any) {
		text := bytes.NewBuffer(files[file])
		errs = append(errs, templates.ExecuteTemplate(text, name, data))
		files[file] = text.Bytes()
	}
	addToPackage := func(home *types.Package, name string, data any) {
		file := path.Join(home.Path(), adapterPrefix+name+".go")
		add(file, "head", home.Name())
		add(file, name, data)
		add(file, "tail", nil)
	}
	if s.raft != nil {
		maps.Copy(names, s.namesForRaft(a))
		addToPackage(s.raft.types, "raft", names)
		addToPackage(a.persister.Obj().Pkg(), "persister", names)
	}
	services := map[string]any{}
	for _, service := range s.services {
		if name := service.kind.name; s.isTested(service) {
			services[name] = s.namesForService(service)
			addToPackage(service.types, name, services[name])
		}
	}
	names["Services"] = services
	add(adapterPrefix+"main.go", "main", names)
	return files, errors.Join(errs...)
}

func (s *solution) namesForAdapters(a *api) map[string]any {
	return map[string]any{
		"Edition":        s.edition(a),
		"ReadsTestFlags": s.readsTestFlags(),
		"Settings":       s.settings(),
		"Module":         copyModule + "/",
		"Constants":      s.findFields(a).constants(),
	}
}

func (s *solution) namesForService(v *service) map[string]any {
	names := map[string]any{
		"Path":           v.path,
		"Handlers":       handlers(v.server),
		"HasRaft":        v.kind.hasRaft,
		"RaftField":      v.raftField,
		"Registered":     s.registeredByTester(v),
		"Line":           s.lineOf(v.pkg, v.kind.constructor),
		"RPCPath":        path.Join(copyModule, rpcFolder),
		"TesterPath":     path.Join(copyModule, testerFolder),
		"ConfigPath":     path.Join(copyModule, configFolder),
		"ControllerPath": path.Join(copyModule, shardctrler1.folders[0]),
		"Clnts":          s.extraClnts(v),
		"HasRecovery":    s.controllerMethod("InitController") != nil,
	}
	if v.server != nil {
		names["Server"] = v.server.Obj().Name()
		names["Service"] = s.serviceName(v)
	}
	return names
}

// extraClnts returns an entry for each further parameter of a constructor, through which a server can call
// other groups: "" for a function that makes a Clnt, and "()" for a Clnt. The course's part 5D needs that
// for transactions.
func (s *solution) extraClnts(v *service) (suffixes []string) {
	isClnt := func(t types.Type) bool { return named(t) != nil && named(t) == s.testerType("Clnt") }
	params := signatureOf(v.pkg, v.kind.constructor, 0).Params()
	for i := len(v.kind.params); i < params.Len(); i++ {
		maker, isFunction := params.At(i).Type().Underlying().(*types.Signature)
		if isFunction && maker.Results().Len() == 1 && isClnt(maker.Results().At(0).Type()) {
			suffixes = append(suffixes, "")
		} else if isClnt(params.At(i).Type()) {
			suffixes = append(suffixes, "()")
		}
	}
	return suffixes
}

func (s *solution) namesForRaft(a *api) map[string]any {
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
		"HasSizeFlag":     a.sizeFlag() != nil,
		"HasKill":         s.isKilled(a),
		"HasSnapshots":    a.hasSnapshots(),
		"HasSnapshotTerm": member(a.applyMsg, "SnapshotTerm") != nil,
		"HasCondInstall":  s.needsCondInstall(a),
		"ReceivesEarly":   s.receivesBeforeMake(a),
		"IsCommand":       "m.CommandValid",
		"CommandIndex":    "CommandIndex",
		"Make":            s.lineOf(s.raft, "Make"),
	}
	if s.hasOldApplyMsg(a) {
		names["CommandIndex"] = "Index"
		names["IsCommand"] = "true"
		if member(a.applyMsg, "UseSnapshot") != nil {
			names["IsCommand"] = "!m.UseSnapshot"
		}
	}
	return names
}

// lineOf registers the first line of a constructor as a statement, and returns its number.
func (s *solution) lineOf(p *pkg, constructor string) int {
	f, decl := s.declaration(p.types.Scope().Lookup(constructor).(*types.Func))
	if decl == nil {
		return 0
	}
	return s.addStatement(f, decl.Pos(), decl.Pos())
}

// needsCondInstall reports whether the service must call CondInstallSnapshot. A Raft may also call
// the method itself, or have kept it from an earlier edition. So the solution's own tester decides,
// if there is one.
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

// receivesBeforeMake reports whether the tester starts to receive from the apply channel before it
// calls Make. MIT changed that order during the course of 2021.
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
