// WaitGroup released too early: deferred calls run in reverse order, so Done comes before the
// worker adds its subtotal.
package main

import (
	"os"
	"sync"
	"sync/atomic"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

func add(first, last int64, total *int64, group *sync.WaitGroup) {
	var subtotal int64
	flush := func() { atomic.AddInt64(total, subtotal) }
	if fixed {
		defer group.Done()
		defer flush()
	} else {
		defer flush()
		defer group.Done()
	}
	for number := first; number <= last; number++ {
		subtotal += number
	}
}

func main() {
	for round := 0; round < 20; round++ {
		var total int64
		var group sync.WaitGroup
		for part := int64(0); part < 4; part++ {
			group.Add(1)
			go add(part*250+1, (part+1)*250, &total, &group)
		}
		group.Wait()
		if atomic.LoadInt64(&total) != 500500 {
			panic("a subtotal is missing")
		}
	}
}
