package overlay

import (
	"go/ast"

	"raftlab/source"
)

// A hook edits one declaration of the standard library. Its apply returns the number of places that
// it has changed.
type hook struct {
	declaration string
	apply       func(*source.File, ast.Node) int
}

var hooks = map[string][]hook{
	"runtime/runtime2.go": {{"g", addField("lab labState")}},
	"runtime/proc.go": {
		{"newproc", redirect("runqput", "labOnSpawn")},
		{"ready", redirect("runqput", "labOnReady")},
		{"gopark", prepend("labOnPark(reason)")},
		{"goexit1", prepend("labOnExit()")},
		{"os_beforeExit", prepend(`fatal("the program calls os.Exit")`)},
	},
	"runtime/lock_wasip1.go": {{"beforeIdle", prepend("if labOnIdle() { return nil, true }")}},
	"runtime/time.go":        {{"timeSleep", prepend("if labOnSleep(ns) { return }")}},
	"runtime/chan.go":        {{"chansend", prepend("labOnChanSend(c, block)")}},
	"runtime/select.go":      {{"selectgo", redirect("cheaprandn", "labSelectRand")}},
	// Notify does nothing: no signal ever arrives, and the goroutine that waits for one would spin.
	"os/signal/signal.go":  {{"Notify", prepend("if c != nil { return }")}},
	"encoding/gob/type.go": {{"userType", redirect("validUserType", "labUserType")}},
	"encoding/gob/encoder.go": {
		{"sendActualType", redirect("enc.encode", "enc.labDescribeType")},
		{"EncodeValue", redirect("validUserType", "labUserType")},
		{"EncodeValue", prepend("enc.labBorrowBuffer(); defer enc.labReturnBuffer()")},
	},
	"encoding/gob/encode.go": {
		{"encodeArray", prepend("if enc.labEncodeSlice(b, value, op, elemIndir) { return }")},
	},
}

// fits applies the hook, and reports whether the file has exactly one place for it.
func (h hook) fits(file *source.File) bool {
	places := 0
	for _, decl := range file.Syntax.Decls {
		if function, ok := decl.(*ast.FuncDecl); ok {
			if function.Body != nil && function.Name.Name == h.declaration {
				places += h.apply(file, function.Body)
			}
			continue
		}
		for _, spec := range source.All[*ast.TypeSpec](decl) {
			if spec.Name.Name == h.declaration {
				places += h.apply(file, spec.Type)
			}
		}
	}
	return places == 1
}

func addField(field string) func(*source.File, ast.Node) int {
	return func(file *source.File, structType ast.Node) int {
		file.Insert(structType.End()-1, field)
		return 1
	}
}

func prepend(statement string) func(*source.File, ast.Node) int {
	return func(file *source.File, body ast.Node) int {
		file.Insert(body.Pos()+1, statement+";")
		return 1
	}
}

func redirect(from, to string) func(*source.File, ast.Node) int {
	return func(file *source.File, body ast.Node) int {
		places := 0
		for _, call := range source.All[*ast.CallExpr](body) {
			if file.Text(call.Fun) == from {
				file.Replace(call.Fun, to)
				places++
			}
		}
		return places
	}
}
