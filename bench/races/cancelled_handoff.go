// Handoff to a cancelled waiter: release takes the waiter under the lock, but sends after it has
// released the lock. A waiter that gives up in between sees nothing, and the connection is lost.
package main

import (
	"context"
	"os"
	"sync"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type pool struct {
	mutex  sync.Mutex
	idle   int
	waiter chan struct{}
}

func (p *pool) release() {
	p.mutex.Lock()
	waiter := p.waiter
	p.waiter = nil
	if waiter == nil {
		p.idle++
	}
	if fixed {
		defer p.mutex.Unlock()
	} else {
		p.mutex.Unlock()
	}
	if waiter != nil {
		waiter <- struct{}{}
	}
}

func (p *pool) query(ctx context.Context, handoff chan struct{}) {
	select {
	case <-handoff:
		p.release()
	case <-ctx.Done():
		p.mutex.Lock()
		p.waiter = nil
		p.idle += len(handoff)
		p.mutex.Unlock()
	}
}

func main() {
	for round := 0; round < 10; round++ {
		handoff := make(chan struct{}, 1)
		p := pool{waiter: handoff} // its only connection is in use
		ctx, cancel := context.WithCancel(context.Background())
		var group sync.WaitGroup
		group.Add(2)
		go func() { defer group.Done(); p.query(ctx, handoff) }()
		go func() { defer group.Done(); p.release() }()
		cancel()
		group.Wait()
		if p.idle != 1 {
			panic("the connection is lost")
		}
	}
}
