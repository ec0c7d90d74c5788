package run

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
)

func TestTurnsOfTrialsJoinToOneLoad(t *testing.T) {
	turns := trialTurns{
		ready: 100 * ms,
		spans: []hostwatch.Span{{From: 1000 * ms, To: 1500 * ms}, {From: 3000 * ms, To: 3500 * ms}},
	}
	slow := func(e *loadgen.Entry) { e.Done = e.Intended + 10*ms }
	ops := slices.Concat(benchtest.Ops(1000*ms, 1500*ms, slow), benchtest.Ops(3000*ms, 3500*ms, slow))
	m := Measurement{
		To:         9000 * ms,
		SteadyFrom: 1100 * ms,
		SteadyTo:   1400 * ms,
		Ops:        observe.OpsOf(ops),
		Host:       &hostwatch.Meter{},
	}
	m.Host.Add(hostwatch.Sample{From: 3000 * ms, To: 3500 * ms, Others: 0.5})
	got := m.stitched(turns.times(hostwatch.Span{From: m.SteadyFrom, To: m.SteadyTo}))

	if got.SteadyFrom != 200*ms || got.SteadyTo != 500*ms || got.Waited(3200*ms) != 2400*ms {
		t.Errorf("got a steady phase from %v to %v and a wait of %v, want 200ms, 500ms and 2.4s",
			got.SteadyFrom, got.SteadyTo, got.Waited(3200*ms))
	}

	next := 595 * ms // the last operations of the first turn are in flight after the seam at 600 ms
	for e := range got.Ops.InFlight(605*ms, 700*ms) {
		if e.Intended != next || e.Done != next+10*ms {
			t.Fatalf("got an operation from %v to %v, want one of 10ms at %v", e.Intended, e.Done, next)
		}
		next += ms
	}
	if next != 700*ms {
		t.Errorf("got operations until %v, want 700ms", next)
	}

	if foreign := got.InterferenceBetween(3100*ms, 3200*ms).Foreign; !foreign.Contain(3150 * ms) {
		t.Errorf("got interference at %v, want it in the second turn, on the host's clock", foreign)
	}
}

func TestWindowOfLoadOmitsTheTurnsOfOtherArms(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &Run{Clock: clock.New()}
		now := r.Clock.Now()
		r.turns = &trialTurns{spans: []hostwatch.Span{
			{From: now - 5000*ms, To: now - 4000*ms}, {From: now - 2200*ms, To: now - 2000*ms}, {From: now - 100*ms},
		}}
		ages := map[time.Duration]time.Duration{50 * ms: 50 * ms, 150 * ms: 2050 * ms, 400 * ms: 4100 * ms}
		for length, want := range ages {
			if got := now - r.LoadedSince(length); got != want {
				t.Errorf("the last %v of load began %v ago, want %v", length, got, want)
			}
		}
	})
}
