// Deadlock of a channel and a lock: set sends its notice with the lock held, and the receiver takes
// the lock for each notice. They block each other if the receiver is a full buffer behind.
package main

import (
	"os"
	"sync"
)

const tasks, buffer = 6, 4

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type board struct {
	mutex   sync.Mutex
	states  map[int]string
	changed chan int
}

func (b *board) set(task int, state string) {
	b.mutex.Lock()
	b.states[task] = state
	if fixed {
		b.mutex.Unlock()
	} else {
		defer b.mutex.Unlock()
	}
	b.changed <- task
}

func (b *board) get(task int) string {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	return b.states[task]
}

func main() {
	b := board{states: map[int]string{}, changed: make(chan int, buffer)}
	for task := 0; task < tasks; task++ {
		go b.set(task, "done")
	}
	for notice := 0; notice < tasks; notice++ {
		if b.get(<-b.changed) != "done" {
			panic("a notice came before its change")
		}
	}
}
