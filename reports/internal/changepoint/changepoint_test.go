package changepoint

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// nightly returns 60 values with 2% of noise, multiplied by the factor of each night.
func nightly(factor func(night int) float64) (values []float64) {
	random := rand.New(rand.NewPCG(3, 4))
	for night := range 60 {
		values = append(values, 100*factor(night)*math.Exp(0.02*random.NormFloat64()))
	}
	return values
}

// during returns a factor that applies from the night first up to the night before end.
func during(first, end int, factors ...float64) func(int) float64 {
	return func(night int) float64 {
		if night < first || night >= end {
			return 1
		}
		return factors[(night-first)%len(factors)]
	}
}

func TestOnlyLastingChangesAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		factor func(int) float64
		want   []int
	}{
		"no change":                   {during(0, 0, 1), nil},
		"a rise":                      {during(30, 60, 1.2), []int{30}},
		"a fall":                      {during(30, 60, 0.8), []int{30}},
		"the last three nights":       {during(57, 60, 1.2), []int{57}},
		"two outliers":                {during(30, 32, 50), nil},
		"two outliers at the end":     {during(58, 60, 50), nil},
		"a regression and its fix":    {during(30, 35, 1.5), []int{30, 35}},
		"a change that adds noise":    {during(30, 60, 3, 5, 2), []int{30}},
		"less than the margin":        {during(30, 60, 1.05), nil},
		"gaps":                        {during(20, 40, math.NaN(), 0, math.Inf(1), 1), nil},
		"the shortest possible level": {during(historyMin, 60, 2), []int{historyMin}},
	} {
		var got []int
		for _, change := range Find(nightly(c.factor), 12) {
			got = append(got, change.First)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got changes at %v, want %v", name, got, c.want)
		}
	}
}

func TestChangeWithinAGapLiesBetweenItsNeighbors(t *testing.T) {
	values := nightly(during(30, 60, 1.5))
	copy(values[28:], slices.Repeat([]float64{math.NaN()}, 5))

	got := Find(values, 12)
	if len(got) != 1 || got[0].Last != 27 || got[0].First != 33 || math.Abs(got[0].After/got[0].Before-1.5) > 0.05 {
		t.Errorf("got %+v, want a factor of 1.5 between the nights 27 and 33", got)
	}
}

func TestConstantSeriesHasOnlyItsStep(t *testing.T) {
	values := slices.Concat(slices.Repeat([]float64{4}, 20), []float64{4.1, 4, 5, 5, 5})
	if got := Find(values, 1); len(got) != 1 || got[0].First != 22 {
		t.Errorf("got %+v, want one change at 22", got)
	}
}
