// Send on a closed channel: publish tests the closed flag under the lock, but sends after it has
// released the lock.
package main

import (
	"os"
	"sync"
)

const publishers, events = 2, 20

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type subscription struct {
	mutex  sync.Mutex
	closed bool
	events chan int
}

func (s *subscription) publish(event int) {
	s.mutex.Lock()
	open := !s.closed
	if fixed {
		defer s.mutex.Unlock()
	} else {
		s.mutex.Unlock()
	}
	if open {
		s.events <- event // never blocks: the buffer holds all events
	}
}

func (s *subscription) cancel() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.closed = true
	close(s.events)
}

func main() {
	for round := 0; round < 10; round++ {
		s := subscription{events: make(chan int, publishers*events)}
		var group sync.WaitGroup
		for publisher := 0; publisher < publishers; publisher++ {
			group.Add(1)
			go func() {
				defer group.Done()
				for event := 0; event < events; event++ {
					s.publish(event)
				}
			}()
		}
		<-s.events
		s.cancel()
		group.Wait()
	}
}
