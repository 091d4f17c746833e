// Package state writes a server's fields in the form of Rust's derived Debug, which the host reads.
// It calls no method of the solution.
package state

import (
	"bytes"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// BytesMax is the length at which the text of a huge value is cut off.
	BytesMax = 2 << 20
	// The depth is limited, because pointers may form a cycle.
	depthMax = 8
)

// Constant is a named constant that the solution assigns to a field, such as Leader.
type Constant struct {
	// For example "Raft.state".
	Field string
	Value int64
	Name  string
}

// Writer describes values.
type Writer struct {
	// The structs of packages whose paths begin with this are the solution's. Others are left out.
	Module string
	// A struct of another package that is shown too.
	Foreign reflect.Type
	// Further types that are left out, such as the Persister.
	Hidden    []reflect.Type
	Constants []Constant
	// The time since the start of the run. A time.Time is also written as the time since that
	// start.
	Now     time.Duration
	text    []byte
	layouts []*layout
}

// Describe returns the text of the struct at this pointer. It is valid until the next call.
func (w *Writer) Describe(pointer any) []byte {
	w.text = w.text[:0]
	w.writeStruct(reflect.ValueOf(pointer).Elem(), 0)
	return w.text
}

func (w *Writer) add(text string) { w.text = append(w.text, text...) }

// shows reports whether values of this type tell anything about the server.
func (w *Writer) shows(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Chan, reflect.Func, reflect.UnsafePointer, reflect.Uintptr:
		return false
	case reflect.Pointer, reflect.Slice, reflect.Array:
		// Do not recurse into a named type, which may have itself as its element.
		return t.Name() != "" || w.shows(t.Elem())
	case reflect.Struct:
		isOwn := t.Name() == "" || strings.HasPrefix(t.PkgPath(), w.Module) || t == w.Foreign
		return isOwn && !slices.Contains(w.Hidden, t) || t == timeType || isAtomic(t)
	}
	return true
}

var (
	timeType     = reflect.TypeFor[time.Time]()
	durationType = reflect.TypeFor[time.Duration]()
)

func isAtomic(t reflect.Type) bool { return t.PkgPath() == "sync/atomic" }

func (w *Writer) write(v reflect.Value, depth int) {
	if depth > depthMax || len(w.text) > BytesMax {
		w.add("..")
		return
	}
	if !w.shows(v.Type()) {
		w.add("_")
		return
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			w.add("nil")
		} else {
			w.write(v.Elem(), depth+1)
		}
	case reflect.Struct:
		if v.Type() == timeType {
			w.writeTime(v)
		} else if isAtomic(v.Type()) {
			w.write(v.FieldByName("v"), depth+1)
		} else {
			w.writeStruct(v, depth)
		}
	case reflect.Slice, reflect.Array:
		w.writeList(v, depth)
	case reflect.Map:
		w.writeMap(v, depth)
	default:
		w.writeSimple(v)
	}
}

func (w *Writer) writeSimple(v reflect.Value) {
	switch {
	case v.Type() == durationType:
		w.add(time.Duration(v.Int()).String())
	case v.CanInt():
		w.text = strconv.AppendInt(w.text, v.Int(), 10)
	case v.CanUint():
		w.text = strconv.AppendUint(w.text, v.Uint(), 10)
	case v.CanFloat():
		w.text = strconv.AppendFloat(w.text, v.Float(), 'g', -1, 64)
	case v.Kind() == reflect.Bool:
		w.text = strconv.AppendBool(w.text, v.Bool())
	case v.Kind() == reflect.String:
		w.text = strconv.AppendQuote(w.text, v.String())
	default:
		w.add("_")
	}
}

// writeTime reads the internals of a time.Time, because reflect cannot call a method of a value in
// an unexported field.
func (w *Writer) writeTime(v reflect.Value) {
	const hasMonotonic = 1 << 63
	wall := v.FieldByName("wall").Uint()
	reading := v.FieldByName("ext").Int()
	if wall == 0 && reading == 0 {
		w.add("(zero time)")
	} else if wall&hasMonotonic == 0 {
		w.add("date " + strconv.FormatInt(reading, 10) + "." + strconv.FormatUint(1e9+wall, 10)[1:])
	} else {
		ahead := reading - reflect.ValueOf(time.Now()).FieldByName("ext").Int()
		w.add((w.Now + time.Duration(ahead)).Round(time.Microsecond).String())
	}
}

func (w *Writer) writeStruct(v reflect.Value, depth int) {
	layout := w.layoutOf(v.Type())
	w.add(layout.name)
	for i, field := range layout.fields {
		if i == 0 {
			w.add(" { ")
		} else {
			w.add(", ")
		}
		w.add(field.name)
		w.add(": ")
		if name := nameOf(v.Field(field.index), field.constants); name != "" {
			w.add(name)
		} else {
			w.write(v.Field(field.index), depth+1)
		}
	}
	if len(layout.fields) > 0 {
		w.add(" }")
	}
}

func nameOf(v reflect.Value, constants []Constant) string {
	for _, constant := range constants {
		if v.CanInt() && v.Int() == constant.Value || v.CanUint() && int64(v.Uint()) == constant.Value {
			return constant.Name
		}
	}
	return ""
}

func (w *Writer) writeList(v reflect.Value, depth int) {
	if v.Type().Elem().Kind() == reflect.Uint8 {
		w.add("<" + strconv.Itoa(v.Len()) + " bytes>")
		return
	}
	w.add("[")
	for i := 0; i < v.Len() && len(w.text) <= BytesMax; i++ {
		if i > 0 {
			w.add(", ")
		}
		w.write(v.Index(i), depth+1)
	}
	w.add("]")
}

// writeMap sorts the entries, so that equal maps have the same text.
func (w *Writer) writeMap(v reflect.Value, depth int) {
	start := len(w.text)
	var entries [][]byte
	for entry := v.MapRange(); entry.Next() && len(w.text) <= BytesMax; {
		from := len(w.text)
		w.write(entry.Key(), depth+1)
		w.add(": ")
		w.write(entry.Value(), depth+1)
		entries = append(entries, bytes.Clone(w.text[from:]))
	}
	slices.SortFunc(entries, bytes.Compare)
	w.text = append(w.text[:start], '{')
	w.text = append(w.text, bytes.Join(entries, []byte(", "))...)
	w.add("}")
}
