package ab

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// turnRecorder collects the operations of a [Turn] (one short burst of load), and stops the load generator when enough
// operations have started.
type turnRecorder struct {
	enough int // completions after which to stop; the other clients then finish one more each
	stop   func()
	expire func() // starts the timer for the turn's time limit

	mu          sync.Mutex
	turn        Turn
	first, last time.Duration
	latencies   []float64
}

// Record implements loadgen.Recorder.
func (t *turnRecorder) Record(op *loadgen.Op) {
	t.mu.Lock()
	defer t.mu.Unlock()
	end := op.Done
	if op.Outcome == loadgen.OK {
		t.turn.OK++
	} else {
		t.turn.Failed++
		end = max(end, op.Deadline)
	}
	if len(t.latencies) == 0 {
		t.first = op.Intended
		t.expire()
	}
	t.first, t.last = min(t.first, op.Intended), max(t.last, op.Done)
	t.latencies = append(t.latencies, float64(end-op.Intended)/float64(time.Microsecond))
	if len(t.latencies) >= t.enough {
		t.stop()
	}
}

// runTurn runs approximately the given number of operations, but at least one, and returns their sorted latencies in
// microseconds. The time limit starts when the first operation completes. No operation starts after it expires.
func runTurn(
	ctx context.Context, c Cluster, o loadgen.Options, operations int, limit time.Duration,
) (Turn, []float64, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()
	t := &turnRecorder{enough: operations - o.Clients, stop: stop, expire: func() { time.AfterFunc(limit, stop) }}
	var recorder loadgen.Recorder = t
	if observer, ok := c.(Observer); ok {
		also, stopObserving := observer.Observe()
		defer stopObserving()
		recorder = loadgen.Tee(t, also)
	}
	generator, err := loadgen.New(o, c.Target(), recorder)
	if err == nil {
		err = generator.Run(running)
	}
	if err := cmp.Or(ctx.Err(), c.Err(), err); err != nil {
		return Turn{}, nil, err
	}
	slices.Sort(t.latencies)
	t.turn.Seconds, t.turn.P50Us = max(time.Microsecond, t.last-t.first).Seconds(), stats.Median(t.latencies)
	return t.turn, t.latencies, nil
}
