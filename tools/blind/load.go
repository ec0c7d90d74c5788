package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// latency is the response time of a client. An operation without a reply counts until the client gave up.
type latency struct {
	P50, P99 time.Duration
	NotOK    int64
}

func (l latency) String() string {
	return fmt.Sprintf("p50 %.1f ms, p99 %.1f ms, %d not ok", l.P50.Seconds()*1000, l.P99.Seconds()*1000, l.NotOK)
}

// samples records the operations of a client. Unlike loadgen.Histograms, it counts the writes of the warm-up too.
type samples struct {
	mu                      sync.Mutex
	from                    time.Duration
	times                   []time.Duration
	written, unknown, notOK int64
}

// Record implements loadgen.Recorder.
func (s *samples) Record(op *loadgen.Op) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if op.Intended >= s.from {
		s.times = append(s.times, op.Done-op.Intended)
	}
	if op.Outcome != loadgen.OK {
		s.notOK++
	} else if op.Kind == loadgen.Set {
		s.written++
	}
	if op.Kind == loadgen.Set && op.Outcome == loadgen.Unknown {
		s.unknown++
	}
}

func (s *samples) latency() latency {
	if len(s.times) == 0 {
		return latency{}
	}
	slices.Sort(s.times)
	return latency{P50: s.times[len(s.times)/2], P99: s.times[len(s.times)*99/100], NotOK: s.notOK}
}

// options returns the options of a generator that runs until its context is done.
func (l load) options(seed uint64) loadgen.Options {
	return loadgen.Options{
		Rate:        float64(l.Rate),
		Schedule:    loadgen.SchedulePoisson,
		Seed:        seed,
		Clock:       loadgen.NewClock(),
		InflightMax: min(4096, 128<<20/l.Bytes),
		Drain:       300 * time.Millisecond,
		Workload:    loadgen.Workload{Keys: l.Keys, PayloadBytes: l.Bytes, ReadShare: l.ReadShare},
	}
}

// generate runs a load, and closes its target.
func (s *samples) generate(ctx context.Context, o loadgen.Options, target loadgen.Target) error {
	s.from = o.Clock.Now() + warmup
	g, err := loadgen.New(o, target, s)
	if err == nil {
		err = g.Run(ctx)
		if ctx.Err() != nil {
			err = nil
		}
	}
	return errors.Join(err, target.Close())
}
