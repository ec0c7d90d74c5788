package stats

import (
	"math"
	"testing"
)

func TestAdjustedMeansAllowForMissedRounds(t *testing.T) {
	// The host is four times as slow in rounds 3 and 4, which the third group missed. It is twice as slow as the first.
	got := AdjustedMeans([]Group{
		{Values: []float64{10, 10, 40, 40}, Rounds: []int{1, 2, 3, 4}},
		{Values: []float64{11, 11, 44, 44}, Rounds: []int{1, 2, 3, 4}},
		{Values: []float64{20, 20}, Rounds: []int{1, 2}},
		{Values: []float64{1000}, Rounds: []int{1}, LowerBound: true},
		{Values: []float64{2, 8}},
	})

	for i, want := range []float64{20, 22, 40, 1000, 4} {
		if math.Abs(got[i]/want-1) > 1e-6 {
			t.Errorf("group %d: got %v, want %v", i, got[i], want)
		}
	}
}

func TestEstimateOutsideOfTheIntervalWidensIt(t *testing.T) {
	worse := Comparison{Ratio: 1.2, Low: 1.15, High: 1.25, Outcome: Worse}
	same := Comparison{Ratio: 1, Low: 0.95, High: 1.05, Outcome: Equivalent}
	for _, c := range []struct {
		from  Comparison
		ratio float64
		want  Comparison
	}{
		{worse, 1.22, Comparison{Ratio: 1.22, Low: 1.15, High: 1.25, Outcome: Worse}},
		{worse, 1.3, Comparison{Ratio: 1.3, Low: 1.15, High: 1.3, Outcome: Worse}},
		{worse, 0.9, Comparison{Ratio: 0.9, Low: 0.9, High: 1.25, Outcome: Inconclusive}},
		{same, 1.08, Comparison{Ratio: 1.08, Low: 0.95, High: 1.08, Outcome: Equivalent}},
		{same, 1.2, Comparison{Ratio: 1.2, Low: 0.95, High: 1.2, Outcome: Inconclusive}},
	} {
		if got := (Rule{}).Around(c.from, c.ratio); got != c.want {
			t.Errorf("%+v around %v: got %+v, want %+v", c.from, c.ratio, got, c.want)
		}
	}
}
