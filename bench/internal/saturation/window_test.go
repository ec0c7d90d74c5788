package saturation

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/harness/hostwatch"
	"github.com/raftmark/raftmark/loadgen"
)

// TestAttemptIsExtendedOnlyForHostInterference checks that an attempt is extended to make up for time in which
// the host was busy, but not for stalls of the system under test.
func TestAttemptIsExtendedOnlyForHostInterference(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		busySpan, slowSpan   hostwatch.Span
		wantEnd              time.Duration
		excludesInterference bool
		extraGap             time.Duration // slow operations are 1 ms + extraGap apart
	}{
		"no interference": {wantEnd: 30 * s, excludesInterference: true},
		"system stall": {slowSpan: hostwatch.Span{From: 5 * s, To: 7 * s}, wantEnd: 6 * s,
			excludesInterference: true},
		"host stall": {hostwatch.Span{From: 5 * s, To: 7 * s}, hostwatch.Span{From: 5 * s, To: 8 * s},
			35 * s, true, 0},
		"one short stall": {slowSpan: hostwatch.Span{From: 20 * s, To: 20*s + 250*ms}, wantEnd: 30 * s,
			excludesInterference: true},
		"slow operations at the end": {slowSpan: hostwatch.Span{From: 20 * s, To: 30 * s}, extraGap: 39 * ms,
			wantEnd: 29 * s, excludesInterference: true},
		"host is always busy": {busySpan: hostwatch.Span{To: 60 * s}, wantEnd: 30 * s},
		"host is always busy, and the limit is missed": {
			busySpan: hostwatch.Span{To: 60 * s}, slowSpan: hostwatch.Span{From: 5 * s, To: 7 * s}, wantEnd: 13 * s,
		},
	} {
		w := &window{host: &hostwatch.Meter{}, length: 30 * s, slo: 50 * ms, slowMax: 300}
		w.SetWindow(0, loadgen.Forever)
		for at := time.Duration(0); at < 60*s; at += s {
			sample := hostwatch.Sample{Span: hostwatch.Span{From: at, To: at + s}}
			if at >= c.busySpan.From && at < c.busySpan.To {
				sample.Others = 0.5
			}
			w.host.Add(sample)
		}
		for at := c.slowSpan.From; at < c.slowSpan.To; at += ms + c.extraGap {
			w.Record(&loadgen.Op{Intended: at, Done: at + s, Outcome: loadgen.OK})
		}
		now, finished, excludesInterference := time.Duration(0), false, false
		for !finished {
			now += s
			finished, excludesInterference = w.over(now)
		}
		if now != c.wantEnd || excludesInterference != c.excludesInterference {
			t.Errorf("%s: got end time %v and excludesInterference = %v, want %v and %v", name, now, excludesInterference,
				c.wantEnd, c.excludesInterference)
		}
	}
	stall := hostwatch.Spans{{From: s, To: 2 * s}}
	got := statsWithout(observe.OpsOf(benchtest.Ops(0, 4*s, func(e *loadgen.Entry) {
		if stall.Contain(e.Intended) {
			e.Done += s
		}
	})), 0, 4*s, stall)
	if got.DurationS != 3 || got.OfferedPerS != 1000 || *got.ResponseUs.Max > 50_000 || len(got.Violations()) > 0 {
		t.Errorf("statistics excluding the stall: got %v, want 3 s at 1000/s without slow operations or violations", got)
	}
}

// Long attempts correct the rate that the short attempts found to a rate that the system can sustain.
func TestLongAttemptsFindSustainableRate(t *testing.T) {
	o := scenario.DefaultSaturation()
	outcomeAtRate := func(limit, rate float64) string {
		return map[bool]string{true: result.OutcomeHeld, false: result.OutcomeMissed}[rate <= limit]
	}
	for _, sustainableRate := range []float64{500, 1000, 5000, 13_000, 19_000, 30_000, 40_000, 70_000} {
		s, _ := runSearch(t, o, func(rate float64, _ int) string { return outcomeAtRate(32_000, rate) })
		attempts := 1
		s.beginConfirmation()
		farFromLimit := func() bool { return max(rateOf(&o, s.low)/sustainableRate, sustainableRate/rateOf(&o, s.low)) > 1.5 }
		for ; s.low >= 0 && !s.confirm(outcomeAtRate(sustainableRate, rateOf(&o, s.low)), farFromLimit()); attempts++ {
		}
		knee, ok := s.knee()
		if ok != (sustainableRate >= 1000) || ok && (rateOf(&o, knee) > sustainableRate || s.high != knee+1) ||
			rateOf(&o, s.high) <= sustainableRate ||
			attempts > 15 || sustainableRate == 70_000 && rateOf(&o, knee) < 45_000 {
			t.Errorf("sustainable rate %v/s: got knee index %d and upper index %d after %d attempts, "+
				"want adjacent indexes that enclose the rate, within 15 attempts", sustainableRate, knee, s.high, attempts)
		}
	}
}

func TestSearchWithTimeLimitSkipsARateAfterANarrowMiss(t *testing.T) {
	o := scenario.DefaultSaturation()
	r := &search{Run: &run.Run{Scenario: scenario.Scenario{Saturation: &o}}}
	p := &heldPoint{outcome: result.OutcomeMissed}
	p.stats.ResponseUs.P50 = new(1.0)
	for limit, want := range map[time.Duration]bool{0: false, time.Minute: true} {
		o.TimeMax = scenario.Duration(limit)
		if got := r.longStep(p); got != want {
			t.Errorf("time_max %v: got a long step = %v, want %v", limit, got, want)
		}
	}
}

func TestSearchOutOfTimeEndsAtFirstRateThatLasts(t *testing.T) {
	o := scenario.DefaultSaturation()
	s, _ := runSearch(t, o, func(rate float64, _ int) string {
		return map[bool]string{true: result.OutcomeHeld, false: result.OutcomeMissed}[rate <= 32_000]
	})
	s.beginConfirmation()
	missed := s.low
	confirmed := s.confirm(result.OutcomeMissed, false)
	s.lower(missed - 12)
	if confirmed || s.settle() || s.low != missed-12 {
		t.Fatalf("after a miss at index %d: got index %d, want a further attempt 12 steps lower", missed, s.low)
	}
	if s.confirm(result.OutcomeHeld, false) || !s.settle() || s.low != missed-12 || s.bound != result.BoundRange {
		t.Errorf("got index %d and bound %s, want the rate that lasted, bounded by the time", s.low, s.bound)
	}
}
