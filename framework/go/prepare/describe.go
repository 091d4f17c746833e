package main

import (
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"slices"
	"strings"

	"raftlab/source"
)

// description is what the host must know about a solution. src/build/description.rs explains the fields.
type description struct {
	Root          string              `json:"root"`
	Edition       int                 `json:"edition"`
	HasKill       bool                `json:"has_kill"`
	HasSnapshots  bool                `json:"has_snapshots"`
	StoreReplicas int                 `json:"store_replicas"`
	Unwritten     map[string]string   `json:"unwritten"`
	Methods       []rpcMethod         `json:"methods,omitempty"`
	Files         map[string][][2]int `json:"files"`
	Environment   []string            `json:"environment,omitempty"`
	Goroutines    map[string]string   `json:"goroutines"`
	Statements    []statement         `json:"statements,omitempty"`
}

func (s *solution) describe(a *api) *description {
	d := &description{
		Root:          s.root,
		Edition:       s.edition(a),
		HasKill:       s.isKilled(a),
		HasSnapshots:  a.hasSnapshots(),
		StoreReplicas: s.storeReplicas(),
		Unwritten:     s.unwritten(a),
		Methods:       s.describeRaftMethods(a),
		Files:         map[string][][2]int{},
		Goroutines:    map[string]string{},
		Statements:    s.statements,
	}
	for _, service := range s.services {
		if service.server != nil {
			d.Methods = append(d.Methods, s.describeMethods(s.serviceName(service), service.server)...)
		}
		if service.kind == rsm && s.isTested(service) {
			d.Methods = append(d.Methods, rpcMethod{Service: "RSM", Name: "Submit"}) // see lab.ServeSubmit
		}
	}
	for _, p := range s.packages {
		for _, f := range p.ownFiles() {
			if !p.isLibrary() {
				d.Files[f.name] = s.wrappers(f, a)
				maps.Copy(d.Goroutines, s.goroutineNames(f))
				d.Environment = append(d.Environment, s.environment(f)...)
			}
		}
	}
	return d
}

// isKilled reports whether MIT's tester calls the Kill of this Raft. From 2026, it ends the process
// instead, so a Kill that is left over need not work.
func (s *solution) isKilled(a *api) bool {
	return method(a.raft, "Kill") != nil && s.edition(a) < 2026
}

// edition infers the year of the course. Where possible, the adapters check for a method instead of
// relying on the year.
func (s *solution) edition(a *api) int {
	if a.raft == nil {
		if s.testerType("TesterClnt") != nil {
			return 2026
		}
		return 2025
	}
	// The first copies of 2025 still have the Persister in package raft.
	isRecent := a.persister.Obj().Pkg().Name() == "tester" || rsm.folderIn(s.root) != "" && kvraft.folderIn(s.root) == ""
	switch {
	case isRecent && (method(a.persister, "Checkpoint") != nil || method(a.raft, "Kill") == nil):
		return 2026
	case isRecent:
		return 2025
	case s.testerMentions("TestInitialElection3A"):
		return 2024
	case method(a.persister, "Save") != nil:
		return 2023
	case s.testerMentions("ingestSnap"):
		return 2022
	case a.hasSnapshots():
		return 2021
	case s.hasOldApplyMsg(a):
		return 2017
	}
	return 2020
}

func (s *solution) testerMentions(name string) bool {
	isIt := func(ident *ast.Ident) bool { return ident.Name == name }
	return slices.ContainsFunc(s.raft.files, func(f *file) bool {
		return f.isTester && slices.ContainsFunc(source.All[*ast.Ident](f.Syntax), isIt)
	})
}

// wrappers returns the first and last lines of the functions that only lock, call, save or log.
// Reports name the callers of these functions, which is more informative.
func (s *solution) wrappers(f *file, a *api) [][2]int {
	const statementsMax = 3
	lines := [][2]int{}
	for _, function := range f.functions() {
		name := strings.ToLower(function.Name.Name)
		uses := s.uses(function.Body)
		locks := slices.ContainsFunc(uses, isFrom("sync", "Lock", "RLock"))
		unlocks := slices.ContainsFunc(uses, isFrom("sync", "Unlock", "RUnlock"))
		wrapsLock := locks != unlocks && strings.Contains(name, "lock")
		wrapsCall := !locks && len(function.Body.List) <= statementsMax &&
			slices.ContainsFunc(uses, isFrom(labrpcPath, "Call")) && isStraight(function)
		wrapsSave := !locks && strings.HasPrefix(name, "persist") && isStraight(function) ||
			function.Recv != nil && slices.ContainsFunc(s.uses(function.Recv), a.isPersister)
		if wrapsLock || wrapsCall || wrapsSave || function == s.redirected || s.isLikePrintf(function) || s.isOfStoreClerk(function) {
			lines = append(lines, [2]int{s.fset.Position(function.Pos()).Line, s.fset.Position(function.End()).Line})
		}
	}
	return lines
}

// isLikePrintf reports whether the last parameter is like `...any`.
func (s *solution) isLikePrintf(function *ast.FuncDecl) bool {
	return slices.ContainsFunc(function.Type.Params.List, func(parameter *ast.Field) bool {
		rest, ok := parameter.Type.(*ast.Ellipsis)
		return ok && s.info.TypeOf(rest.Elt) != nil && types.IsInterface(s.info.TypeOf(rest.Elt))
	})
}

func isStraight(function *ast.FuncDecl) bool {
	return len(source.All[*ast.ForStmt](function))+len(source.All[*ast.GoStmt](function)) == 0
}

// environment returns the environment variables that f reads by a constant name.
func (s *solution) environment(f *file) []string {
	var names []string
	if slices.ContainsFunc(s.uses(f.Syntax), isFrom("os", "UserHomeDir", "UserCacheDir", "UserConfigDir")) {
		names = append(names, "HOME")
	}
	for _, call := range source.All[*ast.CallExpr](f.Syntax) {
		function, ok := call.Fun.(*ast.SelectorExpr)
		if !ok || !isFrom("os", "Getenv", "LookupEnv")(s.info.Uses[function.Sel]) {
			continue
		}
		if value := s.info.Types[call.Args[0]].Value; value != nil {
			names = append(names, constant.StringVal(value))
		}
	}
	return names
}
