package state

import (
	"reflect"
	"strings"
)

// layout caches which fields of a struct are shown. Without it, describing a long log would spend
// most of its time in reflect.
type layout struct {
	of     reflect.Type
	name   string
	fields []field
}

type field struct {
	index     int
	name      string
	constants []Constant
}

func (w *Writer) layoutOf(t reflect.Type) *layout {
	for _, known := range w.layouts {
		if known.of == t {
			return known
		}
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	if name == "" {
		name = "struct"
	}
	found := &layout{of: t, name: name}
	for i := range t.NumField() {
		if declared := t.Field(i); declared.Name != "_" && w.shows(declared.Type) {
			constants := w.constantsOf(name + "." + declared.Name)
			found.fields = append(found.fields, field{i, declared.Name, constants})
		}
	}
	w.layouts = append(w.layouts, found)
	return found
}

func (w *Writer) constantsOf(path string) []Constant {
	var found []Constant
	for _, constant := range w.Constants {
		if constant.Field == path {
			found = append(found, constant)
		}
	}
	return found
}
