// Lock-order deadlock of three goroutines: each takes two of three locks, and no two of them
// conflict without the third.
package main

import (
	"os"
	"sync"
)

const steps = 10

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type table struct {
	sync.Mutex
	changes int
}

var nodes, jobs, volumes table

func update(first, second *table) {
	first.Lock()
	defer first.Unlock()
	first.changes++
	second.Lock()
	defer second.Unlock()
	second.changes++
}

func placeJob() { update(&nodes, &jobs) }

func claimVolume() { update(&jobs, &volumes) }

func attachVolume() {
	if fixed {
		update(&nodes, &volumes)
	} else {
		update(&volumes, &nodes)
	}
}

func main() {
	var group sync.WaitGroup
	for _, controller := range []func(){placeJob, claimVolume, attachVolume} {
		group.Add(1)
		go func(reconcile func()) {
			defer group.Done()
			for step := 0; step < steps; step++ {
				reconcile()
			}
		}(controller)
	}
	group.Wait()
	if nodes.changes+jobs.changes+volumes.changes != 6*steps {
		panic("a change is lost")
	}
}
