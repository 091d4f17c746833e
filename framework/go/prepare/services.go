package main

import (
	"fmt"
	"go/types"
	"path/filepath"
	"strings"
)

// serviceKind describes a package of the course other than Raft.
type serviceKind struct {
	// The name on the command line, and that of its template.
	name string
	// The names of the service's folder in the editions, the latest first.
	folders     []string
	constructor string
	// The parameters that the constructor must have. It may have more.
	params  []string
	hasRaft bool
	// The other services that this one needs in the same program.
	bases []*serviceKind
}

var (
	kvsrv = &serviceKind{
		name: "kvsrv", folders: []string{"kvsrv1"},
		constructor: "StartKVServer", params: []string{"ends", "gid", "srv", "persister"},
	}
	lock = &serviceKind{
		name: "lock", folders: []string{"kvsrv1/lock"},
		constructor: "MakeLock", params: []string{"clerk", "name"},
	}
	kvraft = &serviceKind{
		name: "kvraft", folders: []string{"kvraft"}, hasRaft: true,
		constructor: "StartKVServer", params: []string{"servers", "me", "persister", "maxraftstate"},
	}
	rsm = &serviceKind{
		name: "rsm", folders: []string{"kvraft1/rsm"}, hasRaft: true,
		constructor: "MakeRSM", params: []string{"servers", "me", "persister", "maxraftstate", "sm"},
	}
	kvraft1 = &serviceKind{
		name: "kvraft1", folders: []string{"kvraft1"}, hasRaft: true, bases: []*serviceKind{rsm},
		constructor: "StartKVServer", params: []string{"servers", "gid", "me", "persister", "maxraftstate"},
	}
	shardctrler = &serviceKind{
		name: "shardctrler", folders: []string{"shardctrler", "shardmaster"}, hasRaft: true,
		constructor: "StartServer", params: []string{"servers", "me", "persister"},
	}
	shardkv = &serviceKind{
		name: "shardkv", folders: []string{"shardkv"}, hasRaft: true, bases: []*serviceKind{shardctrler},
		constructor: "StartServer", params: []string{"servers", "me", "persister", "maxraftstate", "gid", "ctrlers", "make_end"},
	}
	shardgrp = &serviceKind{
		name: "shardgrp", folders: []string{"shardkv1/shardgrp"}, hasRaft: true, bases: []*serviceKind{rsm},
		constructor: "StartServerShardGrp", params: kvraft1.params,
	}
	shardctrler1 = &serviceKind{
		name: "shardctrler1", folders: []string{"shardkv1/shardctrler"}, bases: []*serviceKind{kvsrv},
		constructor: "MakeShardCtrler", params: []string{"clnt"},
	}
	shardkv1 = &serviceKind{
		name: "shardkv1", folders: []string{"shardkv1"}, hasRaft: true, bases: []*serviceKind{shardgrp, shardctrler1},
		constructor: "MakeClerk", params: []string{"clnt", "sck"},
	}

	serviceKinds = []*serviceKind{kvsrv, lock, kvraft, rsm, kvraft1, shardctrler, shardkv, shardgrp, shardctrler1, shardkv1}
)

const (
	// The package with the messages and the errors of kvsrv1.
	rpcFolder = "kvsrv1/rpc"
	// The package with the configurations of shardkv1.
	configFolder = "shardkv1/shardcfg"
)

// service is a loaded package of one of the serviceKinds.
type service struct {
	*pkg
	kind *serviceKind
	// The server's type. It is nil if the package has only a client.
	server *types.Named
	// The path from the server to its Raft, if it has one.
	raftField string
}

// folderIn returns the service's folder, or "" if the solution lacks it.
func (k *serviceKind) folderIn(root string) string {
	for _, name := range k.folders {
		if folder := filepath.Join(root, name); hasGoFiles(folder) {
			return folder
		}
	}
	return ""
}

func (s *solution) loadService(kind *serviceKind) error {
	for _, base := range kind.bases {
		if err := s.loadService(base); err != nil {
			return err
		}
	}
	folder := kind.folderIn(s.root)
	if folder == "" {
		return problemf("compile", "there is no folder %s in %s", kind.folders[0], s.root)
	}
	p, err := s.parse(folder)
	s.services = append(s.services, &service{pkg: p, kind: kind})
	return err
}

// service returns the loaded service of this kind, or nil.
func (s *solution) service(kind *serviceKind) *service {
	for _, candidate := range s.services {
		if candidate.kind == kind {
			return candidate
		}
	}
	return nil
}

// findServer sets v.server and v.raftField, which need the results of the type checker.
func (v *service) findServer(a *api) error {
	missing := problemf("interface", "package %s has no `%s(%s)`", v.types.Name(), v.kind.constructor, strings.Join(v.kind.params, ", "))
	constructor := signatureOf(v.pkg, v.kind.constructor, len(v.kind.params))
	if constructor == nil {
		return missing
	}
	result := constructor.Results().At(0).Type()
	switch v.kind {
	case lock, shardctrler1, shardkv1:
		return nil
	case kvsrv, kvraft1, shardgrp:
		// The constructor returns a list of interfaces, so it does not name the server's type.
		if v.server = v.typeWithHandlers(); v.server == nil {
			return problemf("interface", "package %s has no type `KVServer`", v.types.Name())
		}
		return nil
	}
	if v.server = named(result); v.server == nil {
		return missing
	}
	if v.kind != rsm {
		v.raftField = raftFieldOf(v.server, a.raft)
	}
	return nil
}

// typeWithHandlers returns KVServer, or else the first type of the package that has RPC handlers.
func (v *service) typeWithHandlers() *types.Named {
	for _, name := range append([]string{"KVServer"}, v.types.Scope().Names()...) {
		declared, isType := v.types.Scope().Lookup(name).(*types.TypeName)
		if isType && (name == "KVServer" || declared.Exported() && len(handlers(named(declared.Type()))) > 0) {
			return named(declared.Type())
		}
	}
	return nil
}

// isTested reports whether the host calls this service. An rsm below another service is only a library.
func (s *solution) isTested(v *service) bool { return v.kind != rsm || len(s.services) == 1 }

// controllerMethod returns a method of shardkv1's controller, or nil.
func (s *solution) controllerMethod(name string) *types.Func {
	controller := s.service(shardctrler1)
	if controller == nil {
		return nil
	}
	return method(named(signatureOf(controller.pkg, shardctrler1.constructor, 1).Results().At(0).Type()), name)
}

func raftFieldOf(server, raft *types.Named) string {
	// The controller's tester uses this method, and the others use the field.
	if method(server, "Raft") != nil {
		return "Raft()"
	}
	path := "rf"
	for _, field := range fieldsOf(server) {
		if named(field.Type()) == raft {
			path = field.Name()
		}
	}
	return path
}

// redirectQueries rewrites the controller's Query, so that a clerk made by shardkv asks the
// battery's controller, which a test can script.
func (s *solution) redirectQueries() error {
	controller := s.service(shardctrler)
	missing := problemf("interface", "package %s has no `MakeClerk(servers)` whose clerk has `Query(num)`", controller.types.Name())
	constructor := signatureOf(controller.pkg, "MakeClerk", 1)
	if constructor == nil || named(constructor.Results().At(0).Type()) == nil {
		return missing
	}
	query := method(named(constructor.Results().At(0).Type()), "Query")
	f, decl := s.declaration(query)
	if decl == nil || paramsOf(query).Len() != 1 || decl.Type.Results.NumFields() != 1 {
		return missing
	}
	signature := query.Type().(*types.Signature)
	result := "*labConfig(_config)"
	if _, isPointer := signature.Results().At(0).Type().(*types.Pointer); isPointer {
		result = "labConfig(_config)"
	}
	const hook = "if _config, _ok := _lab.QueryHost(%s, %s); _ok { return %s };"
	f.Insert(decl.Body.Lbrace+1, fmt.Sprintf(hook, signature.Recv().Name(), paramsOf(query).At(0).Name(), result))
	s.redirected = decl
	return nil
}
