package closedloop

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/effects"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// The title gives the range of throughput ratios against the fastest other system at each load. That range must include
// the loads at which raftmark is slower.
func TestTitleRangeIncludesLoadsWhereRaftmarkIsSlower(t *testing.T) {
	s := model.Study{Result: &result.Result{}}
	for system, rates := range map[string][2]float64{"raftmark": {500, 4000}, "a": {1000, 900}, "b": {600, 2000}} {
		s.Arms = append(s.Arms, &model.Arm{
			Label: system,
			Arm: result.Arm{
				Config: map[string]any{"system": system},
				Closed: []result.ClosedPoint{
					{Proposers: 1, PayloadBytes: 128, PerS: rates[0]}, {Proposers: 8, PayloadBytes: 128, PerS: rates[1]},
				},
			},
		})
	}

	const want = "raftmark commits 4,000 ops/s and b 2,000 ops/s, but the difference is inconclusive (8 clients, 128 B; " +
		"medians 0.50 to 2.00 times the best other system across 2 loads)"
	l := newLoops(&s)
	l.effects = effects.Of(&s, nil)
	if got := l.title(l.busiest(l.points[0])); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
