package stat_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/reports/stat"
)

// sequenceSample returns the sample 1, 2, ..., n.
func sequenceSample(n int) stat.Sample {
	s := make(stat.Sample, n)
	for i := range s {
		s[i] = float64(i + 1)
	}
	return s
}

func TestQuantileRequiresMinimumSample(t *testing.T) {
	if _, ok := sequenceSample(5).Quantile(.5); ok {
		t.Error("got a median for 5 values, want ok = false")
	}
	for _, c := range []struct {
		n    int
		q    float64
		want float64
	}{{6, .5, 3.5}, {7, .5, 4}, {36, .9, 33}, {72, .95, 69}, {368, .99, 365}} {
		got, ok := sequenceSample(c.n).Quantile(c.q)
		if !ok || got != c.want {
			t.Errorf("quantile %v of 1..%d: got %v %v, want %v", c.q, c.n, got, ok, c.want)
		}
	}
}

// The expected ranks come from the standard tables of distribution-free confidence intervals for the median.
func TestIntervalOfTheMedian(t *testing.T) {
	for _, c := range []struct{ n, low, high int }{{6, 1, 6}, {10, 2, 9}, {12, 3, 10}, {20, 6, 15}, {100, 40, 61}} {
		low, high, ok := sequenceSample(c.n).Interval(.5)
		if !ok || low != float64(c.low) || high != float64(c.high) {
			t.Errorf("n=%d: got [%v, %v] %v, want [%d, %d]", c.n, low, high, ok, c.low, c.high)
		}
	}
	if _, _, ok := sequenceSample(5).Interval(.5); ok {
		t.Error("got a confidence interval for 5 values, want ok = false")
	}
}

func TestIntervalCoversTheTrueQuantile(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 7))
	for _, c := range []struct {
		q float64
		n int
	}{{.5, 10}, {.9, 50}, {.95, 72}} {
		const rounds = 2000
		trueQuantile := -math.Log(1 - c.q)
		coveredCount := 0
		for range rounds {
			values := make([]float64, c.n)
			for i := range values {
				values[i] = random.ExpFloat64()
			}
			low, high, ok := stat.Sorted(values).Interval(c.q)
			if !ok {
				t.Fatalf("q=%v n=%d: got no confidence interval", c.q, c.n)
			}
			if low <= trueQuantile && trueQuantile <= high {
				coveredCount++
			}
		}

		if share := float64(coveredCount) / rounds; share < .94 {
			t.Errorf("q=%v n=%d: got coverage %.3f, want about .95 or more", c.q, c.n, share)
		}
	}
}

func TestECDF(t *testing.T) {
	got := stat.Sorted([]float64{3, 1, 3, 2}).ECDF()
	want := []stat.Step{{X: 1, P: .25}, {X: 2, P: .5}, {X: 3, P: 1}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
