package stats

import (
	"math"
	"testing"
	"time"
)

// The median of an even number of values is the mean of the two middle values, not the lower one.
func TestMedianOfEvenCount(t *testing.T) {
	for _, c := range []struct {
		sorted []float64
		want   float64
	}{
		{[]float64{7}, 7}, {[]float64{1, 2}, 1.5}, {[]float64{1, 2, 4}, 2}, {[]float64{1, 2, 4, 9}, 3},
		{[]float64{2, math.Inf(1), math.Inf(1)}, math.Inf(1)},
		{[]float64{1, math.Inf(1), math.Inf(1), math.Inf(1)}, math.Inf(1)},
	} {
		if got := Median(c.sorted); got != c.want {
			t.Errorf("median of %v: got %v, want %v", c.sorted, got, c.want)
		}
	}
	if got := Median([]time.Duration{time.Second, 2 * time.Second}); got != 1500*time.Millisecond {
		t.Errorf("median of 1 s and 2 s: got %v, want 1.5 s", got)
	}
}
