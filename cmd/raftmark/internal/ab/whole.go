package ab

import (
	"maps"
	"slices"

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

// checkWhole takes the same row over all of the time, and withholds a pass unless that row passes too. A build can
// itself stall the disk, which looks like a pause of the host.
func (r *Row) checkWhole(whole Row) {
	if whole.Ratio != r.Ratio {
		r.WholeRatio = whole.Ratio
	}
	if r.Outcome == Pass && whole.Outcome != Pass {
		r.Outcome = Inconclusive
		r.PassWithheld = true
	}
	if r.Outcome == Inconclusive && (whole.Outcome == Suspected || whole.Outcome == Regression) {
		r.Outcome = Suspected
	}
}

// DependsOnPauses reports whether the host's pauses change the ratio much, or prevent a pass.
func (r Row) DependsOnPauses() bool {
	return r.WholeRatio > 0 && (r.PassWithheld || finding.Diverge(r.WholeRatio, r.Ratio))
}
