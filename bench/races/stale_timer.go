// Stale timer: Stop cannot recall a callback that has already started, so the expiry of the old
// token can delete the new one.
package main

import (
	"os"
	"sync"
	"time"
)

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type cache struct {
	mutex  sync.Mutex
	token  string
	timer  *time.Timer
	timers sync.WaitGroup
}

func (c *cache) stopTimer() {
	if c.timer != nil && c.timer.Stop() {
		c.timers.Done()
	}
}

func (c *cache) expire(token string) {
	defer c.timers.Done()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if !fixed || c.token == token {
		c.token = ""
	}
}

func (c *cache) put(token string, lifetime time.Duration) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.stopTimer()
	c.token = token
	c.timers.Add(1)
	c.timer = time.AfterFunc(lifetime, func() { c.expire(token) })
}

func main() {
	for round := 0; round < 3; round++ {
		var c cache
		c.put("provisional", time.Millisecond)
		time.Sleep(5 * time.Millisecond)
		c.put("confirmed", time.Hour)
		c.stopTimer()
		c.timers.Wait()
		if c.token != "confirmed" {
			panic("the new token has expired")
		}
	}
}
