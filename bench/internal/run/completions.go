package run

import (
	"context"
	"sync"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// completions is a loadgen.Recorder that tracks how many of the first operations are complete.
type completions struct {
	mu      sync.Mutex
	first   uint64          // all earlier operations are complete
	later   map[uint64]bool // completed out of order
	wanted  uint64
	reached chan struct{} // closed once first reaches wanted; nil if there is no waiter
}

// Record implements loadgen.Recorder.
func (c *completions) Record(op *loadgen.Op) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if op.Seq != c.first {
		c.later[op.Seq] = true
		return
	}
	for c.first++; c.later[c.first]; c.first++ {
		delete(c.later, c.first)
	}
	if c.reached != nil && c.first >= c.wanted {
		close(c.reached)
		c.reached = nil
	}
}

// await reports whether the first n operations complete within limit.
func (c *completions) await(ctx context.Context, n uint64, limit time.Duration) bool {
	reached := make(chan struct{})
	c.mu.Lock()
	done := c.first >= n
	c.wanted, c.reached = n, reached
	c.mu.Unlock()
	if done {
		return true
	}
	select {
	case <-reached:
		return true
	case <-time.After(limit):
	case <-ctx.Done():
	}
	return false
}
