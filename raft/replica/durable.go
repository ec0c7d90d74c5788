package replica

import (
	"sync"

	"github.com/raftmark/raftmark/raft"
)

// durableLog tells a [WriteBackMachine] the last durable index of the log. The index alone is enough, because the core
// never applies an entry that conflicts with the log on disk.
type durableLog struct {
	mu      sync.Mutex
	changed sync.Cond
	last    raft.Index
	closed  bool
}

func newDurableLog() *durableLog {
	d := &durableLog{}
	d.changed.L = &d.mu
	return d
}

// set records the last durable index. A truncation lowers it, but never below an applied entry.
func (d *durableLog) set(last raft.Index) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.last = last
	d.changed.Broadcast()
}

// close fails every wait for an index that is not durable yet.
func (d *durableLog) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.closed = true
	d.changed.Broadcast()
}

func (d *durableLog) await(index raft.Index) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for d.last < index {
		if d.closed {
			return raft.ErrClosed
		}
		d.changed.Wait()
	}
	return nil
}
