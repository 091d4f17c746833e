package codec

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"reflect"
	"testing"
	"time"
)

type (
	private struct{ term int }
	label   string
	entry   struct {
		Term    int
		skipped bool
		Command any
	}
	tree struct {
		Value    *int
		Children []tree
		Next     *tree
	}
)

func typesOf(values ...any) (types []reflect.Type) {
	for _, value := range values {
		types = append(types, reflect.TypeOf(value))
	}
	return types
}

var (
	keyTypes  = typesOf(0, int8(0), int64(0), uint8(0), uint64(0), false, "", label(""), [2]int{})
	leafTypes = append(typesOf(0, false, "", float32(0), 0.0, 0i, []byte{}, time.Time{}, struct{}{}, tree{}, []entry{}),
		reflect.TypeFor[any](), reflect.TypeFor[any]())
	// gob refuses these in some places.
	oddTypes        = typesOf(private{}, make(chan int), func() {})
	registeredTypes = typesOf(0, "", false, []byte{}, op{}, &tree{}, map[string]int{})
)

type generator struct{ *rand.Rand }

func (g generator) oneOf(types []reflect.Type) reflect.Type { return types[g.Intn(len(types))] }

func (g generator) newType(depth int) reflect.Type {
	switch choice := g.Intn(40); {
	case choice == 0:
		return g.oneOf(oddTypes)
	case choice < 5:
		return g.oneOf(keyTypes)
	case choice < 12 || depth == 0:
		return g.oneOf(leafTypes)
	case choice < 19:
		return reflect.PointerTo(g.newType(depth - 1))
	case choice < 24:
		return reflect.SliceOf(g.newType(depth - 1))
	case choice < 26:
		return reflect.ArrayOf(g.Intn(3), g.newType(depth-1))
	case choice < 30:
		return reflect.MapOf(g.oneOf(keyTypes), g.newType(depth-1))
	}
	var fields []reflect.StructField
	for i := range 1 + g.Intn(4) {
		field := reflect.StructField{Name: fmt.Sprint("F", i), Type: g.newType(depth - 1)}
		if g.Intn(10) == 0 {
			field.Name = fmt.Sprint("f", i)
			field.PkgPath = "raft"
		}
		fields = append(fields, field)
	}
	return reflect.StructOf(fields)
}

// newValue returns a random value. It is often zero, because most of gob's rules concern zero
// values.
func (g generator) newValue(t reflect.Type, depth int) reflect.Value {
	v := reflect.New(t).Elem()
	if depth == 0 || g.Intn(4) == 0 {
		return v
	}
	number := int64(g.Uint64()) >> g.Intn(64)
	length := g.Intn(4)
	switch kindOf(t) {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Uint, reflect.Float64:
		v.Set(reflect.ValueOf(number).Convert(t))
	case reflect.Complex128:
		v.SetComplex(complex(g.Float64(), g.Float64()))
	case reflect.String:
		v.SetString(fmt.Sprintf("%*d", length*100, number))
	case kindMarshaler:
		v.Set(reflect.ValueOf(time.Unix(0, number).UTC()))
	case reflect.Pointer:
		v.Set(g.newValue(t.Elem(), depth-1).Addr())
	case reflect.Interface:
		v.Set(g.newValue(g.oneOf(append(typesOf(label("unregistered")), registeredTypes...)), depth-1))
	case reflect.Slice, kindBytes:
		v.Set(reflect.MakeSlice(t, length, length))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			v.Index(i).Set(g.newValue(t.Elem(), depth-1))
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(t))
		for range length {
			v.SetMapIndex(g.newValue(t.Key(), depth-1), g.newValue(t.Elem(), depth-1))
		}
	case reflect.Struct:
		for i := range t.NumField() {
			if v.Field(i).CanSet() {
				v.Field(i).Set(g.newValue(t.Field(i).Type, depth-1))
			}
		}
	}
	return v
}

func codecWithRegisteredTypes() *Codec {
	c := newCodec(nil)
	byName := map[string]reflect.Type{}
	for _, t := range registeredTypes {
		gob.Register(reflect.Zero(t).Interface())
		byName[t.String()] = t
	}
	c.NameOf = func(t reflect.Type) (string, bool) { return t.String(), byName[t.String()] != nil }
	c.TypeOf = func(name string) (reflect.Type, bool) { return byName[name], true }
	return c
}

func panicOf(action func()) (cause any) {
	defer func() { cause = recover() }()
	action()
	return nil
}

// drawCall returns a value, and a target for it: a new one, a reused one, or one of another type.
func drawCall(seed int64) (value, target any) {
	g := generator{rand.New(rand.NewSource(seed))}
	t := baseOf(g.newType(4))
	value = g.newValue(t, 6).Addr().Interface()
	switch g.Intn(8) {
	case 0:
		return value, reflect.New(g.newType(1)).Interface()
	case 1, 2, 3:
		return value, g.newValue(t, 6).Addr().Interface()
	}
	return value, reflect.New(t).Interface()
}

func TestRandomTypesAndValuesArriveAsWithGob(t *testing.T) {
	const seeds = 10_000
	c := codecWithRegisteredTypes()
	refused := 0
	for seed := range int64(seeds) {
		c.StringCommands = seed%2 == 0
		value, ours := drawCall(seed)
		_, theirs := drawCall(seed)
		ourError := panicOf(func() {
			c.Decode("M", Reply, bytes.Clone(c.Encode("M", Reply, value)), reflect.TypeOf(value), ours)
		})
		theirError := panicOf(func() { new(Codec).Transfer(value, theirs) })
		if (ourError == nil) != (theirError == nil) {
			t.Fatalf("seed %d, %#v into %T:\nour error is %v\ngob's is %v", seed, value, ours, ourError, theirError)
		}
		if ourError != nil {
			refused++
		} else if !reflect.DeepEqual(ours, theirs) {
			t.Fatalf("seed %d:\ngot       %#v\ngob gives %#v", seed, ours, theirs)
		}
	}
	if refused < seeds/20 || seeds/2 < refused {
		t.Errorf("%d of %d values are refused, so one side is hardly tested", refused, seeds)
	}
}
