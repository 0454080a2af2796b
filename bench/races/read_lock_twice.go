// Recursive read lock: hasQuorum calls size with the read lock held. A writer that arrives between
// the two waits for the first, and blocks the second.
package main

import (
	"os"
	"sync"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type cluster struct {
	mutex   sync.RWMutex
	members []int
	votes   int
}

func (c *cluster) size() int {
	c.mutex.RLock()
	defer c.mutex.RUnlock()
	return len(c.members)
}

func (c *cluster) hasQuorum() bool {
	c.mutex.RLock()
	defer c.mutex.RUnlock()
	if fixed {
		return 2*c.votes > len(c.members)
	}
	return 2*c.votes > c.size()
}

func (c *cluster) join(member int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.members = append(c.members, member)
	c.votes++
}

func main() {
	var c cluster
	c.join(0)
	joined := make(chan struct{})
	go func() {
		for member := 1; member < 5; member++ {
			c.join(member)
		}
		close(joined)
	}()
	for request := 0; request < 30; request++ {
		if !c.hasQuorum() {
			panic("the quorum is lost")
		}
	}
	<-joined
}
