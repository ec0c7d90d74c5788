package ab

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result/metric"
)

func TestEveryMetricThatDoublesIsARegression(t *testing.T) {
	for _, m := range metric.All() {
		if m.AB != nil {
			t.Run(m.Name, func(t *testing.T) { checkRegression(t, m) })
		}
	}
}

// checkRegression checks that a comparison reports a regression if the metric becomes twice as bad.
func checkRegression(t *testing.T, m metric.Metric) {
	t.Helper()
	blocks := make([]Block, 30)
	for i := range blocks {
		phase := Phase{Rounds: make([]Round, 1)}
		for arm := range phase.Totals {
			v := 400 + float64((i+arm)%3)
			if Arm(arm) == New {
				v *= map[bool]float64{false: 2, true: 0.5}[m.HigherIsBetter]
			}
			phase.Totals[arm].Values = map[string]float64{m.Name: v}
			phase.Rounds[0].Turns[arm] = Turn{OK: 1000, Seconds: 1 / v, P50Us: v}
		}
		blocks[i] = Block{Serial: phase, Concurrent: phase, Open: phase}
	}
	limits := Limits{All: 9, Named: map[string]float64{m.Name: 0.1}}
	if got := Conclude(blocks, limits).Outcome; got != Regression || limits.Validate() != nil {
		t.Errorf("got outcome %s and validation error %v, want a regression", got, limits.Validate())
	}
}
