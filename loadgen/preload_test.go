package loadgen

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

// hangingTarget rejects the first write and leaves all others pending. Close fails the pending writes, unless
// ignoreClose is set.
type hangingTarget struct {
	rejectingTarget
	ignoreClose        bool
	firstWriteRejected bool
	closed             bool
	pending            []func()
}

func (s *hangingTarget) Submit(op *Op, done func(*Op)) {
	reject := func() { s.rejectingTarget.Submit(op, done) }
	if !s.firstWriteRejected {
		s.firstWriteRejected = true
		time.AfterFunc(time.Millisecond, reject)
		return
	}
	s.pending = append(s.pending, reject)
}

func (s *hangingTarget) Close() error {
	s.closed = true
	if s.ignoreClose {
		return nil
	}
	for _, reject := range s.pending {
		reject()
	}
	s.pending = nil
	return nil
}

// A preload returns even if the target never replies. If the preload is interrupted, it returns after one second.
// Before returning, it closes the target. Its error includes the error of the first failed write.
func TestPreloadReturnsWhenTargetIsStuck(t *testing.T) {
	for name, c := range map[string]struct {
		keys        int
		interrupted bool
		ignoreClose bool
		timeLimit   time.Duration
		want        []error
		wantText    string
	}{
		"interrupted": {keys: 1000, interrupted: true, timeLimit: 2 * time.Second, want: []error{context.Canceled}},
		"interrupted while waiting for the last replies": {
			keys:        2,
			interrupted: true,
			timeLimit:   2 * time.Second,
			want:        []error{context.Canceled},
		},
		"interrupted, and target ignores Close": {
			keys:        2,
			interrupted: true,
			ignoreClose: true,
			timeLimit:   3 * time.Second,
			want:        []error{context.Canceled, ErrStuck},
		},
		"timeout": {keys: 2, timeLimit: 61 * time.Second, wantText: "ended failed: no"},
		"target ignores Close": {
			keys:        2,
			ignoreClose: true,
			timeLimit:   62 * time.Second,
			want:        []error{ErrStuck},
			wantText:    "ended failed: no",
		},
		// All in-flight slots stay occupied, so the preload waits for two timeouts.
		"in-flight limit reached": {
			keys:        1000,
			ignoreClose: true,
			timeLimit:   123 * time.Second,
			want:        []error{ErrStuck},
			wantText:    "ended failed: no",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if c.interrupted {
				time.AfterFunc(time.Second, cancel)
			}

			clk := clock.New()
			target := &hangingTarget{rejectingTarget: rejectingTarget{clk}, ignoreClose: c.ignoreClose}
			g, err := New(Options{
				Duration: time.Second,
				Timeout:  time.Minute,
				Clock:    clk,
				Workload: Workload{Preload: true, Keys: c.keys},
			}, target, NewHistograms())
			if err != nil {
				t.Fatal(err)
			}

			start := clk.Now()
			err = g.Run(ctx)
			elapsed := clk.Now() - start
			synctest.Wait() // the target is closed in a separate goroutine
			if elapsed > c.timeLimit || !target.closed {
				t.Errorf("%s: got duration %v and target closed = %v, want at most %v and true", name, elapsed, target.closed,
					c.timeLimit)
			}
			if err == nil || !strings.Contains(err.Error(), c.wantText) {
				t.Errorf("%s: got %v, want %q", name, err, c.wantText)
			}

			for _, want := range c.want {
				if !errors.Is(err, want) {
					t.Errorf("%s: got %v, want %v", name, err, want)
				}
			}

			target.ignoreClose = false
			_ = target.Close() // releases the goroutines that wait for the pending writes
			synctest.Wait()
		})
	}
}

// slowTarget acknowledges each operation after one second.
type slowTarget struct{}

func (slowTarget) Submit(op *Op, done func(*Op)) { time.AfterFunc(time.Second, func() { done(op) }) }

func (slowTarget) Close() error { return nil }

// The preload has its own counters, and only a recorder that asks for its writes gets them.
func TestPreloadIsCountedApartFromTheLoad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys = 4 * preloadInflight
		history := NewTrace(1, 0)
		measured := NewTrace(1, 0)
		g, err := New(Options{
			Closed:   true,
			Clients:  1,
			Duration: time.Second,
			Clock:    clock.New(),
			Workload: Workload{Preload: true, Keys: keys, ReadShare: 1},
		}, slowTarget{}, Tee(history, WithoutPreload(measured)))
		if err != nil {
			t.Fatal(err)
		}

		ended := make(chan error)
		go func() { ended <- g.Run(t.Context()) }()
		time.Sleep(time.Second)
		synctest.Wait()
		want := PreloadProgress{Active: true, Keys: keys, Written: keys / 4, Took: time.Second, Left: 3 * time.Second}
		if got := g.Counters(); got != (Counters{Preload: want}) {
			t.Errorf("after 1 s: got %+v, want only the preload %+v", got, want)
		}

		if err := <-ended; err != nil {
			t.Fatal(err)
		}
		c := g.Counters()
		if want := (PreloadProgress{Keys: keys, Written: keys, Took: 4 * time.Second}); c.Preload != want {
			t.Errorf("at the end: got %+v, want %+v", c.Preload, want)
		}

		count := func(trace *Trace) (n int64) {
			for range trace.Between(0, Forever) {
				n++
			}
			return n
		}
		if c.Offered == 0 || count(measured) != c.Offered || count(history) != c.Offered+keys {
			t.Errorf("got %d measured operations and %d in the history, want %d and %d more", count(measured),
				count(history), c.Offered, keys)
		}
	})
}
