package ab

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// operation is the time from the intended start of an operation to its completion.
type operation struct {
	hostwatch.Span
	penalty time.Duration // for a failed operation, the time that remained until its deadline
}

// latencies returns the sorted latencies in microseconds, without the time in the disjoint spans of paused.
func latencies(operations []operation, paused []hostwatch.Span) (us []float64) {
	for _, op := range operations {
		us = append(us, float64(running(op.Span, paused)+op.penalty)/float64(time.Microsecond))
	}
	slices.Sort(us)
	return us
}

// turnRecorder collects the operations of a [Turn] (one short burst of load), and stops the load generator when enough
// operations have completed.
type turnRecorder struct {
	enough int // completions after which to stop
	stop   func()
	expire func() // starts the timer for the turn's time limit

	mu          sync.Mutex
	turn        Turn
	first, last time.Duration
	operations  []operation
}

// Record implements loadgen.Recorder.
func (t *turnRecorder) Record(op *loadgen.Op) {
	t.mu.Lock()
	defer t.mu.Unlock()

	measured := operation{From: op.Intended, To: op.Done}
	if op.Outcome == loadgen.OK {
		t.turn.OK++
	} else {
		t.turn.Failed++
		measured.penalty = max(0, op.Deadline-op.Done)
	}

	t.turn.Connections.Record(op.Conns, op.Depth)
	if len(t.operations) == 0 {
		t.first = op.Intended
		t.expire()
	}

	t.first = min(t.first, op.Intended)
	t.last = max(t.last, op.Done)
	t.operations = append(t.operations, measured)
	if len(t.operations) >= t.enough {
		t.stop()
	}
}

// runTurn runs the given number of operations, and returns them. The time limit starts when the first operation
// completes. No operation starts after it expires.
func runTurn(
	ctx context.Context, c Cluster, o loadgen.Options, operations int, limit time.Duration,
) (Turn, []operation, error) {
	limited, stop := context.WithCancel(ctx)
	defer stop()

	t := &turnRecorder{enough: operations, stop: stop, expire: func() { time.AfterFunc(limit, stop) }}
	var recorder loadgen.Recorder = t
	if observer, ok := c.(Observer); ok {
		also, stopObserving := observer.Observe()
		defer stopObserving()
		recorder = loadgen.Tee(t, also)
	}

	generator, err := loadgen.New(o, c.Target(), recorder)
	if err == nil {
		generator.LimitOperations(operations)
		err = generator.Run(limited)
	}
	if err := cmp.Or(ctx.Err(), c.Err(), err); err != nil {
		return Turn{}, nil, err
	}

	t.turn.Seconds = max(time.Microsecond, t.last-t.first).Seconds()
	t.turn.P50Us = stats.Median(latencies(t.operations, nil))
	return t.turn, t.operations, nil
}
