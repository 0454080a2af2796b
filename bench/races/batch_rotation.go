// Send on a closed channel, late in a loop: add reserves a place in the batch under the lock, but
// sends after it has released the lock. Whoever reserves the last place closes the batch.
package main

import (
	"os"
	"sync"
)

const writers, records, batchSize = 3, 50, 128

var fixed = len(os.Args) > 1 && os.Args[1] == "fixed"

type batcher struct {
	mutex    sync.Mutex
	batch    chan int
	reserved int
	flushed  int
}

func (b *batcher) add(record int) {
	b.mutex.Lock()
	batch := b.batch
	b.reserved++
	isLast := b.reserved == batchSize
	if isLast {
		b.batch, b.reserved = make(chan int, batchSize), 0
	}
	if fixed {
		defer b.mutex.Unlock()
	} else {
		b.mutex.Unlock()
	}
	batch <- record
	if isLast {
		close(batch)
		for range batch {
			b.flushed++
		}
	}
}

func main() {
	b := batcher{batch: make(chan int, batchSize)}
	var group sync.WaitGroup
	for writer := 0; writer < writers; writer++ {
		group.Add(1)
		go func() {
			defer group.Done()
			for record := 0; record < records; record++ {
				b.add(record)
			}
		}()
	}
	group.Wait()
	if b.flushed+len(b.batch) != writers*records {
		panic("a record is lost")
	}
}
