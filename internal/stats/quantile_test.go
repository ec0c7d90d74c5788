package stats

import (
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// The histogram's quantiles equal those of the sorted sample, for every sample size.
func TestHistogramQuantilesMatchExactQuantiles(t *testing.T) {
	h := hdrhistogram.New(1, 10_000, 4)
	var sorted []float64
	for n := 1; n <= 2500; n++ {
		sorted = append(sorted, float64(n))
		if err := h.RecordValue(int64(n)); err != nil {
			t.Fatal(err)
		}
		if got, want := InHistogram(h, 0.5), Median(sorted); got != want {
			t.Fatalf("median of 1 to %d: got %v, want %v", n, got, want)
		}
		for _, perMille := range []int{900, 950, 990, 999} {
			want := (n*perMille + 999) / 1000 // the nearest rank
			if got := InHistogram(h, float64(perMille)/1000); got != float64(want) {
				t.Fatalf("quantile %d/1000 of the values 1 to %d: got %v, want %d", perMille, n, got, want)
			}
		}
	}
}
