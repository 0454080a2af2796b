// Concurrent map access: a cache inserts missing entries while it holds only the read lock.
package main

import (
	"os"
	"strconv"
	"sync"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type cache struct {
	mutex sync.RWMutex
	names map[int]string
}

func (c *cache) name(id int) string {
	if fixed {
		c.mutex.Lock()
		defer c.mutex.Unlock()
	} else {
		c.mutex.RLock()
		defer c.mutex.RUnlock()
	}
	name, found := c.names[id]
	if !found {
		name = "user" + strconv.Itoa(id)
		c.names[id] = name
	}
	return name
}

func main() {
	users := cache{names: map[int]string{}}
	var group sync.WaitGroup
	for worker := 0; worker < 2; worker++ {
		group.Add(1)
		go func(first int) {
			defer group.Done()
			for id := first; id < first+16; id++ {
				if users.name(id) != "user"+strconv.Itoa(id) {
					panic("wrong name")
				}
			}
		}(worker * 8)
	}
	group.Wait()
}
