package saturation

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestKneeAtTheSwitchToPipeliningGetsAWarning(t *testing.T) {
	attempt := func(rate float64, outcome string, conns int) *heldPoint {
		p := &heldPoint{rate: rate, outcome: outcome}
		p.stats.Connections.Max = conns
		return p
	}

	for next, want := range map[*heldPoint]int{
		attempt(4800, result.OutcomeMissed, 4):   1,
		attempt(4800, result.OutcomeMissed, 900): 0,
		attempt(4400, result.OutcomeMissed, 256): 0,
		attempt(4800, result.OutcomeHeld, 4):     0,
	} {
		points := []*heldPoint{attempt(4000, result.OutcomeHeld, 12), attempt(8000, result.OutcomeMissed, 4), next}
		if got := pipeliningLimit(1, points); len(got) != want {
			t.Errorf("%v/s %s: got findings %v, want %d", next.rate, next.outcome, got, want)
		}
	}
}
