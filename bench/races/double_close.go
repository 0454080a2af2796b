// Check-then-act on a channel: the reader and the writer of a stream both find it open, and both
// close it.
package main

import (
	"context"
	"os"
	"sync"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type stream struct {
	frames chan int
	closed chan struct{}
	once   sync.Once
}

func (s *stream) shutDown() {
	if fixed {
		s.once.Do(func() { close(s.closed) })
		return
	}
	select {
	case <-s.closed:
	default:
		close(s.closed)
	}
}

func (s *stream) write(ctx context.Context) {
	defer s.shutDown()
	for frame := 0; ctx.Err() == nil; frame++ {
		select {
		case s.frames <- frame:
		case <-ctx.Done():
		}
	}
}

func (s *stream) read(cancel func()) {
	defer s.shutDown()
	defer cancel()
	for frame := 0; frame < 8; frame++ {
		if <-s.frames != frame {
			panic("a frame is out of order")
		}
	}
}

func main() {
	for round := 0; round < 5; round++ {
		s := stream{frames: make(chan int), closed: make(chan struct{})}
		ctx, cancel := context.WithCancel(context.Background())
		var group sync.WaitGroup
		group.Add(2)
		go func() { defer group.Done(); s.write(ctx) }()
		go func() { defer group.Done(); s.read(cancel) }()
		group.Wait()
	}
}
