package stat

import (
	"math"
	"math/rand/v2"
	"testing"
)

// In simulated studies, the corrected intervals of all cells contain the true ratios at once in 95 % of the studies.
// The uncorrected intervals do not.
func TestEstimateRatioCoversAFamily(t *testing.T) {
	const studies, cells = 400, 20
	for _, c := range []struct {
		name string
		runs int
		draw func(*rand.Rand) float64
	}{
		{"log-normal", 6, func(r *rand.Rand) float64 { return math.Exp(.2 * r.NormFloat64()) }},
		{"heavy tail", 6, func(r *rand.Rand) float64 { return 1 / (1 - r.Float64()) }},
		{"rare stalls", 8, func(r *rand.Rand) float64 { return 1 + .1*r.Float64() + 10*float64(r.IntN(6)/5) }},
	} {
		r := rand.New(rand.NewPCG(1, 2))
		sample := func(factor float64) Sample {
			values := make([]float64, c.runs)
			for i := range values {
				values[i] = factor * c.draw(r)
			}
			return Sorted(values)
		}
		missed := map[int]int{} // studies with a miss, by the number of comparisons corrected for
		for range studies {
			miss := map[int]bool{}
			for cell := range cells {
				truth := .5 + float64(cell)/10
				a, b := sample(1), sample(truth)
				for _, comparisons := range []int{1, cells} {
					if miss[comparisons] {
						continue
					}
					e := EstimateRatio(a, b, comparisons)
					if !e.Bounded() {
						t.Fatalf("%s: got %+v, want a bounded interval", c.name, e)
					}
					if truth < e.Low || truth > e.High {
						miss[comparisons] = true
					}
				}
			}
			for comparisons := range miss {
				missed[comparisons]++
			}
		}
		t.Logf("%s: coverage of all cells: %d corrected, %d uncorrected, of %d", c.name, studies-missed[cells],
			studies-missed[1], studies)
		// 5 % of 400 is 20, with a standard deviation of 4.4.
		if missed[cells] < 5 || missed[cells] > 30 || missed[1] < studies/3 {
			t.Errorf("%s: %d corrected and %d uncorrected studies of %d miss, want about 5 %% and over a third", c.name,
				missed[cells], missed[1], studies)
		}
	}
}

// Six runs against six have 924 orders, so complete separation has p = 0.0022: significant among 23 comparisons only.
func TestEstimateRatioOfTooFewValues(t *testing.T) {
	a, b := Sample{1, 2, 3, 4, 5, 6}, Sample{12, 13, 14, 15, 16, 17}
	if e := EstimateRatio(a, b, 23); e.Low != 2 || e.High != 17 || !e.Significant() {
		t.Errorf("23 comparisons: got %+v, want 2 to 17", e)
	}
	if e := EstimateRatio(a, b, 24); e.Bounded() || e.Significant() || !math.IsInf(e.High, 1) || !(e.Ratio > 2) {
		t.Errorf("24 comparisons: got %+v, want a ratio without bounds", e)
	}
	if e := EstimateRatio(nil, b, 1); !math.IsNaN(e.Ratio) || e.Significant() {
		t.Errorf("empty sample: got %+v, want NaN", e)
	}
}
