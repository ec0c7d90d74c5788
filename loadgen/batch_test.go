package loadgen

import (
	"testing"
	"time"
)

// batchingTarget completes its operations when they are flushed.
type batchingTarget struct {
	held    []func()
	flushes int
}

func (h *batchingTarget) Hold()                         {}
func (h *batchingTarget) Reentrant(Target) bool         { return false }
func (h *batchingTarget) Close() error                  { return nil }
func (h *batchingTarget) Submit(op *Op, done func(*Op)) { h.held = append(h.held, func() { done(op) }) }

func (h *batchingTarget) Flush() {
	h.flushes++
	for _, complete := range h.held {
		complete()
	}
	h.held = nil
}

func TestWaitingForABatchCountsAsLatency(t *testing.T) {
	target := new(batchingTarget)
	h := NewHistograms()
	g, err := New(Options{Rate: 2000, Duration: 200 * time.Millisecond, BatchInterval: 10 * time.Millisecond}, target, h)
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	s := h.Stats()
	if s.Offered != 400 || target.flushes > 100 || *s.ResponseUs.P50 < 2500 {
		t.Errorf("got %d operations in %d batches with a p50 of %v µs, want 400 in about 20, and about 5 ms",
			s.Offered, target.flushes, *s.ResponseUs.P50)
	}
}

func TestBatchIntervalIsASmallPartOfTheLatency(t *testing.T) {
	const us = time.Microsecond
	for _, c := range []struct{ gap, read, write, fixed, want time.Duration }{
		{gap: 30 * us, write: 2000 * us, want: 200 * us},
		{gap: 30 * us, write: 100 * us, want: BatchIntervalMin},
		{gap: 30 * us, write: time.Second, want: batchIntervalMax},
		{gap: 30 * us, read: 1000 * us, write: time.Second, want: 100 * us},
		{gap: 200 * us, write: time.Second, want: BatchIntervalMin},
		{gap: 30 * us, write: time.Second, fixed: 70 * us, want: 70 * us},
	} {
		g, err := New(Options{BatchInterval: c.fixed}, new(batchingTarget), Tee())
		if err != nil {
			t.Fatal(err)
		}
		for range 10_000 {
			g.service.add(&Op{Kind: Set, Done: c.write})
			if c.read > 0 {
				g.service.add(&Op{Kind: Get, Done: c.read})
			}
		}

		p := pacer{g: g, gap: c.gap}
		if got := p.batchInterval(); (got - c.want).Abs() > us {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
