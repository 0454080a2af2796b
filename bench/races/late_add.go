// WaitGroup.Add in the new goroutine: a retry counts itself only once it runs. The other uploads
// take long enough to hide that, unless the retry starts after all of them have ended.
package main

import (
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const parts, refusedPart = 6, 3

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type upload struct {
	group  sync.WaitGroup
	stored atomic.Int32
}

func (u *upload) store() {
	time.Sleep(2 * time.Millisecond)
	u.stored.Add(1)
}

func (u *upload) retry() {
	if !fixed {
		u.group.Add(1)
	}
	defer u.group.Done()
	u.store()
}

func (u *upload) send(part int) {
	defer u.group.Done()
	if part != refusedPart {
		u.store()
		return
	}
	if fixed {
		u.group.Add(1)
	}
	go u.retry()
}

func main() {
	var u upload
	u.group.Add(parts)
	for part := 0; part < parts; part++ {
		go u.send(part)
	}
	u.group.Wait()
	if u.stored.Load() != parts {
		panic("a part is missing")
	}
}
