package state

import (
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

type entry struct {
	Term    int
	Command any
}

type storage struct{ secret int }

type server struct {
	mu       sync.Mutex
	apply    chan int
	storage  *storage
	role     int
	dead     atomic.Int32
	log      []entry
	values   map[string]string
	snapshot []byte
	deadline time.Time
	next     *server
}

// Error would panic if the writer called it.
func (s *server) Error() string { panic("a method of the solution") }

func writer() *Writer {
	return &Writer{
		Module:    "raftlab/",
		Hidden:    []reflect.Type{reflect.TypeFor[storage]()},
		Constants: []Constant{{"server.role", 2, "Leader"}, {"other.role", 0, "Wrong"}},
	}
}

func TestFieldsAreWrittenAsInRust(t *testing.T) {
	s := &server{
		storage:  &storage{secret: 1},
		role:     2,
		log:      []entry{{1, nil}, {2, "a\n"}},
		values:   map[string]string{"b": "2", "a": "1"},
		snapshot: []byte{1, 2},
	}
	s.dead.Store(1)
	want := `server { role: Leader, dead: 1, log: [entry { Term: 1, Command: nil }, entry { Term: 2, Command: "a\n" }], ` +
		`values: {"a": "1", "b": "2"}, snapshot: <2 bytes>, deadline: (zero time), next: nil }`
	if got := string(writer().Describe(s)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestACircleAndAHugeValueEnd(t *testing.T) {
	s := &server{}
	s.next = s
	if size := len(writer().Describe(s)); size > 2000 {
		t.Errorf("a circle has %d bytes", size)
	}
	s.log = make([]entry, BytesMax/10)
	if size := len(writer().Describe(s)); size <= BytesMax || size > BytesMax+2000 {
		t.Errorf("a huge log has %d bytes", size)
	}
}
