// Memo changes a log at random, and checks that the overlay's patches to gob change no byte of its
// encoding. The memo (lab_memo.go) reuses the bytes of slice elements that gob has encoded before.
// The caches (lab_cache.go) share type descriptions and a buffer between encoders.
package main

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"log"
	"math"
	"math/rand"
)

type op struct {
	Key   string
	Inner any
}

type list struct{ Items []int }

type entry struct {
	Term    int
	Command any
	Shared  *int
}

// encode uses the memo for slices with at least memoMin elements. math.MaxInt turns off both the
// memo and the caches.
func encode(memoMin int, values ...any) []byte {
	gob.LabMemoMin = memoMin
	gob.LabCaches = memoMin < math.MaxInt
	var buffer bytes.Buffer
	encoder := gob.NewEncoder(&buffer)
	for _, value := range values {
		if err := encoder.Encode(value); err != nil {
			log.Fatal(err)
		}
	}
	return buffer.Bytes()
}

func main() {
	gob.Register(op{})
	gob.Register(list{})
	gob.Register(map[int]int{})
	random := rand.New(rand.NewSource(1))
	shared := []int{0}
	data := make([]byte, 43) // 32 + 8 + 3 bytes reach all three loops of labEqualPrefix
	draw := func() entry {
		key := fmt.Sprint(random.Intn(99))
		commands := []any{nil, key, 7, op{key, nil}, op{key, list{}}, list{shared}, data, &op{key, data}, map[int]int{1: 1}}
		return entry{random.Intn(3), commands[random.Intn(len(commands))], []*int{nil, nil, &shared[0]}[random.Intn(3)]}
	}
	entries := []entry{{}}
	for step := range 20000 {
		switch at := random.Intn(len(entries)); random.Intn(20) {
		case 0:
			entries = entries[at:]
		case 1:
			entries = entries[:at+1]
		case 2, 3:
			entries[at] = draw()
		case 4:
			shared[0]++
		case 5:
			data[random.Intn(len(data))]++
		case 6:
			switch command := entries[at].Command.(type) {
			case *op:
				command.Key += "x"
			case map[int]int:
				command[1]++
			}
		default:
			entries = append(entries, draw())
		}
		// An earlier value may have described a type already.
		before := draw()
		var pointers []*entry
		var commands []any
		for i := range entries {
			pointers = append(pointers, &entries[i])
			commands = append(commands, entries[i].Command)
		}
		form := []any{entries, pointers, commands}[random.Intn(3)]
		if !bytes.Equal(encode(1, before, form), encode(math.MaxInt, before, form)) {
			log.Fatalf("the bytes differ in step %d: %v", step, entries)
		}
	}
}
