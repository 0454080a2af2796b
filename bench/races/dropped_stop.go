// Goroutine leak: stop sends without blocking, so the request is dropped if the resolver has not
// returned to its select.
package main

import (
	"os"
	"runtime"
	"time"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type resolver struct {
	names   chan string
	answers chan int
	quit    chan struct{}
}

func (r *resolver) serve() {
	for {
		select {
		case name := <-r.names:
			r.answers <- len(name)
		case <-r.quit:
			return
		}
	}
}

func (r *resolver) stop() {
	if fixed {
		close(r.quit)
		return
	}
	select {
	case r.quit <- struct{}{}:
	default: // meant for a resolver that has already stopped
	}
}

func main() {
	before := runtime.NumGoroutine()
	for round := 0; round < 3; round++ {
		r := resolver{make(chan string), make(chan int, 1), make(chan struct{})}
		go r.serve()
		for _, name := range []string{"alpha", "beta", "gamma"} {
			r.names <- name
			if <-r.answers != len(name) {
				panic("wrong answer")
			}
		}
		r.stop()
	}
	runtime.Gosched()
	for pause := time.Millisecond; runtime.NumGoroutine() > before; pause *= 2 {
		if pause > 30*time.Second {
			panic("a goroutine has leaked")
		}
		time.Sleep(pause)
	}
}
