// Programs for go_test.py, chosen by the first argument. With a second argument, a race is fixed.
package main

import (
	"os"
	"sync"
)

var isFixed = len(os.Args) > 2
var lock sync.Mutex
var total int

func add() {
	if isFixed {
		lock.Lock()
		defer lock.Unlock()
	}
	for i := 0; i < 10; i++ {
		seen := total
		total = next(seen) // writes
	}
}

//go:noinline
func next(number int) int { return number + 1 }

type account struct{ sync.Mutex }

func transfer(from, to *account) {
	from.Lock()
	to.Lock()
	to.Unlock()
	from.Unlock()
}

func together(functions ...func()) {
	var all sync.WaitGroup
	for _, each := range functions {
		all.Add(1)
		go func(function func()) {
			function()
			all.Done()
		}(each)
	}
	all.Wait()
}

func main() {
	switch os.Args[1] {
	case "plain":
		together(add, add)
		if total != 20 {
			os.Exit(1)
		}
	case "lock-order":
		a, b := &account{}, &account{}
		from, to := b, a
		if isFixed {
			from, to = a, b
		}
		together(func() { transfer(a, b) }, func() { transfer(from, to) })
	}
}
