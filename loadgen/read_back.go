package loadgen

import (
	"context"
	"fmt"
	"time"
)

// ReadBack reads every key once after the load and records each read, so that lost writes can be detected. Sequence
// numbers start at firstSeq. A failed read is recorded with its outcome, and its key counts as unread. If ctx is done,
// ReadBack waits up to one second for reads in flight and returns the context's error. The recorder may still be called
// until the target is closed.
//
// ReadBack keeps 128 reads in flight, and up to 2048 while that does not slow the replies. If a read fails with more
// than 128 in flight, ReadBack returns to 128, repeats the read and records only the second one.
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

	replies := make(chan finalRead, readWindowMax) // never blocks the target
	window := newReadWindow(timeout)
	submit := func(key int) {
		now := clk.Now()
		round := window.round
		wide := window.size > readWindowMin
		target.Submit(&Op{
			Seq:        firstSeq + uint64(key),
			Kind:       Get,
			Key:        []byte(keys[key]),
			Intended:   now,
			Dispatched: now,
			Sent:       -1,
			Done:       -1,
			Deadline:   now + timeout,
		}, func(op *Op) {
			op.settle(clk)
			read := finalRead{key: key, round: round, took: clk.Now() - now, bytes: len(op.Value), ok: op.Outcome == OK}
			read.repeat = wide && !read.ok
			if !read.repeat {
				recorder.Record(op)
			}
			replies <- read
		})
	}

	stuck := time.NewTimer(timeout + stuckAfter)
	defer stuck.Stop()

	var repeat []int
	for next, inflight := 0, 0; ; inflight-- {
		for ; ctx.Err() == nil && inflight < window.size && (len(repeat) > 0 || next < len(keys)); inflight++ {
			if len(repeat) > 0 {
				submit(repeat[0])
				repeat = repeat[1:]
			} else {
				submit(next)
				next++
			}
		}

		if inflight == 0 || ctx.Err() != nil {
			awaitReads(replies, inflight)
			return ctx.Err()
		}

		stuck.Reset(timeout + stuckAfter)
		select {
		case read := <-replies:
			window.observe(read)
			if read.repeat {
				repeat = append(repeat, read.key)
			}
		case <-stuck.C:
			return fmt.Errorf("read back %d keys: %w", len(keys), ErrStuck)
		case <-ctx.Done():
			awaitReads(replies, inflight)
			return ctx.Err()
		}
	}
}

// awaitReads waits for n replies, for at most interruptedDrain.
func awaitReads(replies <-chan finalRead, n int) {
	limit := time.After(interruptedDrain)
	for range n {
		select {
		case <-replies:
		case <-limit:
			return
		}
	}
}

// finalRead is a completed read of ReadBack.
type finalRead struct {
	key    int // index into the keys
	round  int // the window's round when the read was submitted
	took   time.Duration
	bytes  int // length of the value
	ok     bool
	repeat bool // the read may have failed because of a wide window, and was not recorded
}

// Bounds of a readWindow. The limit in bytes applies only above readWindowMin.
const (
	readWindowMin      = 128
	readWindowMax      = 2048
	readWindowBytesMax = 8 << 20
)

// readWindow is a delay-based congestion window for ReadBack. A round is one window of reads. If the latency is network
// delay, it stays flat as the window grows. If the reads queue in the target, it doubles with the window.
type readWindow struct {
	size, round int
	limit       int // maximum size; large values and failures lower it
	timeout     time.Duration
	best        time.Duration // minimum of the rounds' mean latencies

	reads        int // completed in this round
	sum, slowest time.Duration
}

func newReadWindow(timeout time.Duration) *readWindow {
	return &readWindow{size: readWindowMin, limit: readWindowMax, timeout: timeout, best: Forever}
}

// observe adjusts the window after a read.
func (w *readWindow) observe(read finalRead) {
	if !read.ok {
		w.limit = readWindowMin
	}

	w.limit = max(readWindowMin, min(w.limit, readWindowBytesMax/max(1, read.bytes)))
	w.size = min(w.size, w.limit)
	if read.round != w.round {
		return
	}

	w.reads++
	w.sum += read.took
	w.slowest = max(w.slowest, read.took)
	if w.reads < w.size {
		return
	}

	mean := w.sum / time.Duration(w.reads)
	w.best = min(w.best, mean)
	switch {
	case mean > 3*w.best || w.slowest > w.timeout/4:
		w.size = max(w.size/2, readWindowMin)
	case mean < w.best*7/4 && w.slowest < w.timeout/10:
		w.size = min(w.size*2, w.limit)
	}

	w.round++
	w.reads = 0
	w.sum = 0
	w.slowest = 0
}
