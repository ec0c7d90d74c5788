package ab

import (
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// withPauses returns copies of the blocks whose metrics include the host's pauses.
func withPauses(blocks []Block) []Block {
	blocks = slices.Clone(blocks)
	for i := range blocks {
		for _, p := range blocks[i].phases() {
			for arm, totals := range p.Totals {
				values := map[string]float64{}
				maps.Copy(values, totals.Values)
				maps.Copy(values, totals.Whole)
				p.Totals[arm].Values = values
			}
		}
	}
	return blocks
}

// checkWhole takes the same row over all of the time, and combines the two outcomes. A build can itself stall the disk,
// which looks like a pause of the host, and a pause can hit the base.
func (r *Row) checkWhole(whole Row) {
	if whole.Ratio != r.Ratio {
		r.WholeRatio = whole.Ratio
	}

	undecided := gate.Combine(whole.Outcome.ofGate(), r.Outcome.ofGate(), true) == result.GateInconclusive
	if !undecided || r.Outcome == Ignored || r.Outcome == NotAvailable {
		return
	}

	suspected := slices.ContainsFunc([]Outcome{r.Outcome, whole.Outcome}, func(o Outcome) bool {
		return o == Suspected || o == Regression
	})
	r.PassWithheld = r.Outcome == Pass
	r.Outcome = Inconclusive
	if suspected {
		r.Outcome = Suspected
	}
}

// ofGate returns the outcome in the terms of package gate.
func (o Outcome) ofGate() result.GateOutcome {
	switch o {
	case Pass:
		return result.GatePassed
	case Regression:
		return result.GateFailed
	default:
		return result.GateInconclusive
	}
}

// DependsOnPauses reports whether the host's pauses change the ratio much, or prevent a pass.
func (r Row) DependsOnPauses() bool {
	return r.WholeRatio > 0 && (r.PassWithheld || finding.Diverge(r.WholeRatio, r.Ratio))
}
