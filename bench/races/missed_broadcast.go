// Missed broadcast: await reads the applied index, releases the lock, and then waits without another
// test. Later entries hide the miss, so only a miss of the last entry deadlocks.
package main

import (
	"os"
	"sync"
)

const entries = 40

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type log struct {
	mutex    sync.Mutex
	advanced *sync.Cond
	applied  int
}

func (l *log) appliedIndex() int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.applied
}

func (l *log) await(index int) {
	for l.appliedIndex() < index {
		l.mutex.Lock()
		if !fixed || l.applied < index {
			l.advanced.Wait()
		}
		l.mutex.Unlock()
	}
}

func (l *log) apply(committed <-chan int) {
	for index := range committed {
		l.mutex.Lock()
		l.applied = index
		l.advanced.Broadcast()
		l.mutex.Unlock()
	}
}

func main() {
	var l log
	l.advanced = sync.NewCond(&l.mutex)
	committed := make(chan int, entries)
	go l.apply(committed)
	for index := 1; index <= entries; index++ {
		committed <- index
		if index > 2 {
			l.await(index - 2) // two entries may be in flight
		}
	}
	l.await(entries)
}
