package versus_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/versus"
)

// bounds are the bounds of all outages of one side, in milliseconds.
type bounds struct{ low, high float64 }

// set gives the trials of an arm these bounds, with a little noise.
func (b bounds) set(r *result.Result, arm string) {
	for i := range r.Trials {
		if t := &r.Trials[i]; t.Arm == arm {
			noise := 1 + 0.01*float64(i%3)
			t.OutageMs = noise * b.high
			t.OutageIdleMs = noise * (b.high - b.low)
		}
	}
}

func TestVerdictOnOutagesHoldsForAllValuesBetweenTheirBounds(t *testing.T) {
	gen := newResultGenerator(t)
	for name, c := range map[string]struct {
		base, fresh bounds
		verdict     stats.Outcome
		outcome     result.GateOutcome
	}{
		"exact and equal":         {bounds{400, 400}, bounds{400, 400}, stats.Equivalent, result.GatePassed},
		"exact and longer":        {bounds{200, 200}, bounds{400, 400}, stats.Worse, result.GateFailed},
		"equal bounds":            {bounds{4, 400}, bounds{4, 400}, stats.Inconclusive, result.GateInconclusive},
		"longer only as a bound":  {bounds{200, 200}, bounds{4, 400}, stats.Inconclusive, result.GateInconclusive},
		"shorter than a bound":    {bounds{4, 400}, bounds{200, 200}, stats.Inconclusive, result.GateInconclusive},
		"no lower bound":          {bounds{0, 400}, bounds{200, 200}, stats.Inconclusive, result.GateInconclusive},
		"above the upper bound":   {bounds{4, 400}, bounds{1000, 1200}, stats.Worse, result.GateFailed},
		"below the lower bound":   {bounds{1000, 1200}, bounds{4, 400}, stats.Better, result.GatePassed},
		"bounds within the limit": {bounds{375, 400}, bounds{375, 400}, stats.Equivalent, result.GatePassed},
	} {
		t.Run(name, func(t *testing.T) {
			r := gen.result(1, 6, 1)
			r.Summary.Arms = r.Summary.Arms[:2]
			base := r.Summary.Arms[0].Name
			fresh := r.Summary.Arms[1].Name
			c.base.set(r, base)
			c.fresh.set(r, fresh)

			comparison, err := versus.CompareArms(r, versus.Options{})
			if err != nil {
				t.Fatal(err)
			}

			row := findRow(t, comparison, fresh, "outage[leader-kill]")
			if row.Outcome != c.verdict || (c.verdict == stats.Inconclusive && (row.Low > 1 || row.High < 1)) {
				t.Errorf("got %q with the interval [%g, %g], want %q", row.Outcome, row.Low, row.High, c.verdict)
			}
			if text := wantGate(t, comparison, "outage[leader-kill]", c.outcome); c.outcome == result.GateInconclusive {
				if shown := fmt.Sprint(comparison.Table()); !strings.Contains(text, "too sparse") ||
					!strings.Contains(shown, "≤ ") {
					t.Errorf("got %q and %s, want both to say that an outage is a bound", text, shown)
				}
			}

			// A report's ratios follow the same rule.
			effect, ok := analysis.Tabulate(r).Ratio(metric.Outage, faultkind.LeaderKill, base, fresh)
			if !ok || (stats.Outcome(effect.Outcome) == stats.Inconclusive) != (c.verdict == stats.Inconclusive) {
				t.Errorf("got the effect %+v, want it to agree with %q", effect, c.verdict)
			}
		})
	}
}
