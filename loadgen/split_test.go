package loadgen

import (
	"math"
	"testing"
	"testing/synctest"
	"time"
)

func TestSplitGivesEachOriginItsShareOfAnySample(t *testing.T) {
	shares := []float64{.7, .28, .02}
	s := NewSplit([]Target{nil, nil, nil}, shares)
	for _, oneIn := range []uint64{1, 2, 10, 64, 100} {
		const n = 2000
		var counts [3]float64
		for i := range uint64(n) {
			counts[s.OriginOf(i*oneIn)]++
		}
		for origin, want := range shares {
			if got := counts[origin] / n; math.Abs(got-want) > .005 {
				t.Errorf("one in %d: origin %d has the share %v, want %v", oneIn, origin, got, want)
			}
		}
	}
}

// An operation that is shed never reaches the target, and must still count against its own origin.
func TestShedOperationHasItsOrigin(t *testing.T) {
	s := NewSplit([]Target{noTimestampsTarget{}, noTimestampsTarget{}}, []float64{.5, .5})
	trace := NewTrace(1, 0)
	g, err := New(Options{Rate: 10_000, Duration: 20 * time.Millisecond, InflightMax: 1}, s, trace)
	if err != nil {
		t.Fatal(err)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	var shed [2]int
	for _, e := range trace.Entries() {
		if want := s.OriginOf(e.Seq); e.Origin != want {
			t.Fatalf("operation %d (%v): got the origin %d, want %d", e.Seq, e.Outcome, e.Origin, want)
		}
		if e.Outcome == Shed {
			shed[e.Origin]++
		}
	}
	if shed[0] == 0 || shed[1] == 0 {
		t.Errorf("got %v shed operations by origin, want some of each", shed)
	}
}

// sleepingTarget completes each operation after its duration.
type sleepingTarget time.Duration

func (d sleepingTarget) Submit(op *Op, done func(*Op)) {
	time.AfterFunc(time.Duration(d), func() { done(op) })
}
func (sleepingTarget) Close() error { return nil }

// In one second, seven clients at 10 ms complete 700 operations, and three clients at 100 ms complete 30.
func TestClientOfAClosedLoopStaysAtItsOrigin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSplit([]Target{sleepingTarget(10 * time.Millisecond), sleepingTarget(100 * time.Millisecond)},
			[]float64{.7, .3})
		end := time.Now().Add(time.Second)
		completed := make(chan *Op, 10)
		submit := func() { s.Submit(&Op{Closed: true}, func(op *Op) { completed <- op }) }
		for range 10 {
			submit()
		}

		var got [2]int
		for busy := 10; busy > 0; {
			op := <-completed
			got[op.Origin]++
			if time.Now().Before(end) {
				submit()
			} else {
				busy--
			}
		}
		if want := [2]int{700, 30}; got != want {
			t.Errorf("got %v operations by origin, want %v", got, want)
		}
	})
}
