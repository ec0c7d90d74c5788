package loadgen

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// readBackInflight is the number of reads that ReadBack keeps in flight.
const readBackInflight = 128

// ReadBack reads every key once after the load and records each read, so that lost writes can be detected. Sequence
// numbers start at firstSeq. A failed read is recorded with its outcome, and its key counts as unread. If ctx is done,
// ReadBack waits up to one second for reads in flight and returns the context's error. The recorder may still be called
// until the target is closed.
func ReadBack(
	ctx context.Context, target Target, keys []string, firstSeq uint64, timeout time.Duration, clk Clock,
	recorder Recorder,
) error {
	if timeout <= 0 || timeout > TimeoutMax {
		return fmt.Errorf("timeout = %v: want above 0 and at most %v", timeout, TimeoutMax)
	}
	if clk == (Clock{}) {
		clk = NewClock()
	}
	slots := make(chan struct{}, readBackInflight)
	var reads sync.WaitGroup
	done := func(op *Op) {
		op.settle(clk)
		recorder.Record(op)
		<-slots
		reads.Done()
	}
	for i, key := range keys {
		select {
		case <-ctx.Done():
		case slots <- struct{}{}:
		}
		if ctx.Err() != nil {
			break
		}
		now := clk.Now()
		reads.Add(1)
		target.Submit(&Op{
			Seq: firstSeq + uint64(i), Kind: Get, Key: []byte(key),
			Intended: now, Dispatched: now, Sent: -1, Done: -1, Deadline: now + timeout,
		}, done)
	}
	all := make(chan struct{})
	go func() { reads.Wait(); close(all) }()
	stuck := time.After(timeout + stuckAfter)
	select {
	case <-all:
		return ctx.Err()
	case <-stuck:
	case <-ctx.Done():
		select {
		case <-all:
		case <-time.After(interruptedDrain):
		}
		return ctx.Err()
	}
	return fmt.Errorf("read back %d keys: %w", len(keys), ErrStuck)
}
