package codec

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand"
	"reflect"
	"strings"
	"testing"
	"testing/quick"
	"time"
)

type op struct {
	Key    string
	Shards map[int][]string
}

type plain struct {
	Small  int8
	Big    int64
	Count  uint64
	Share  float64
	Flag   bool
	Data   []byte
	Pair   [2]int
	Nested []struct{ Text string }
}

type message struct {
	Plain    plain
	Commands []any
	Next     *message
	When     time.Time
	hidden   int
}

func newCodec(fields map[string]Field) *Codec {
	gob.Register(op{})
	return &Codec{
		Field:  func(path string) Field { return fields[path] },
		NameOf: func(t reflect.Type) (string, bool) { return "op", t == reflect.TypeOf(op{}) },
		TypeOf: func(string) (reflect.Type, bool) { return reflect.TypeOf(op{}), true },
	}
}

// assertLikeGob sends value into two copies of target, through the codec and through gob, and
// compares the results.
func assertLikeGob[T any](t *testing.T, c *Codec, value any, target T) {
	t.Helper()
	ours := target
	theirs := target
	c.Decode("M", Args, bytes.Clone(c.Encode("M", Args, value)), reflect.TypeOf(value), &ours)
	var buffer bytes.Buffer
	if err := gob.NewEncoder(&buffer).Encode(value); err != nil {
		t.Fatal(err)
	}
	if err := gob.NewDecoder(&buffer).Decode(&theirs); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(ours, theirs) {
		t.Fatalf("got %#v\ngob gives %#v", ours, theirs)
	}
}

func TestValuesArriveAsWithGob(t *testing.T) {
	c := newCodec(nil)
	random := rand.New(rand.NewSource(1))
	for i := range 200 {
		c.StringCommands = i%2 == 0
		drawn, _ := quick.Value(reflect.TypeOf(plain{}), random)
		commands := []any{strings.Repeat("x", 2*i), op{}, op{"k", map[int][]string{1: {"a"}, 2: {"b"}}}}
		value := message{drawn.Interface().(plain), commands, &message{When: time.Unix(7, 0).UTC()}, time.Time{}, 1}
		assertLikeGob(t, c, &value, message{})
		// The receiver's struct may lack fields.
		assertLikeGob(t, c, value, struct{ Next *message }{})
	}
}

func TestAZeroLeavesAReusedReplyAlone(t *testing.T) {
	assertLikeGob(t, newCodec(nil), plain{Big: 2}, plain{Small: 1, Big: 1, Flag: true, Data: []byte{1}})
}

func TestAReusedReplyIsStaleOnlyIfAnOldValueSurvives(t *testing.T) {
	c := newCodec(nil)
	message := bytes.Clone(c.Encode("M", Reply, plain{Big: 2}))
	for target, want := range map[*plain]string{{}: "", {Big: 1}: "", {Flag: true}: "Flag"} {
		if got := c.Decode("M", Reply, message, reflect.TypeOf(target), target); got != want {
			t.Errorf("%+v: the stale field is %q", target, got)
		}
	}
}

func TestOnlyTheBatterySeesTheMapping(t *testing.T) {
	type args struct {
		Prev     int
		Rejected bool
	}
	c := newCodec(map[string]Field{"M.args.Prev": {Name: "p", Offset: 1}, "M.args.Rejected": {Name: "s", Negated: true}})
	if got := string(c.Encode("M", Args, args{Prev: -1})); got != "\x82\xa1p\x00\xa1s\xc3" {
		t.Errorf("the message is %q", got)
	}
	assertLikeGob(t, c, args{Prev: -1}, args{})
	assertLikeGob(t, c, args{Rejected: true}, args{Prev: 5})
}

func TestAStatusCodeTravelsNextToItsBoolean(t *testing.T) {
	type status struct{ C int }
	c := newCodec(map[string]Field{"M.args.C": {Name: "s", Codes: []string{"0", "2"}}})
	for code, want := range []string{"\x82\xa1C\x00\xa1s\xc3", "\x82\xa1C\x01\xa1s\xc2", "\x82\xa1C\x02\xa1s\xc3"} {
		if got := string(c.Encode("M", Args, status{code})); got != want {
			t.Errorf("the message for %d is %q", code, got)
		}
		assertLikeGob(t, c, status{code}, status{})
	}
}

func TestEqualCommandsHaveEqualBytes(t *testing.T) {
	c := newCodec(nil)
	command := op{Shards: map[int][]string{1: nil, 2: nil, 3: nil, 4: nil}}
	first := string(c.Encode("M", Args, command))
	for range 50 {
		if string(c.Encode("M", Args, command)) != first {
			t.Fatal("the order of a map shows")
		}
	}
}

func TestAnUnregisteredTypeIsNamed(t *testing.T) {
	defer func() {
		if text := fmt.Sprint(recover()); !strings.HasSuffix(text, "not registered for interface: codec.plain") {
			t.Error(text)
		}
	}()
	newCodec(nil).Encode("M", Args, []any{plain{}})
}
