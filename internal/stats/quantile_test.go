package stats

import (
	"math"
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

func TestMinSampleSizePerQuantile(t *testing.T) {
	for q, want := range map[float64]int{.5: 6, .9: 36, .95: 72, .99: 368, .999: 3688, .9999: 36887, .1: 36} {
		if got := MinSample(q); got != want {
			t.Errorf("MinSample(%v): got %d, want %d", q, got, want)
		}
	}
}

func TestDKWBand(t *testing.T) {
	if got := DKW(100); math.Abs(got-.1358) > .0001 {
		t.Errorf("DKW(100): got %v, want .1358", got)
	}
}

// The expected intervals come from the standard tables (Garwood 1936).
func TestPoissonInterval(t *testing.T) {
	for _, c := range []struct {
		n         int
		low, high float64
	}{{0, 0, 3.689}, {1, .0253, 5.572}, {10, 4.795, 18.390}, {100, 81.364, 121.627}} {
		low, high := Poisson(c.n)
		if math.Abs(low-c.low) > .001 || math.Abs(high-c.high) > .001 {
			t.Errorf("%d events: got [%.4f, %.4f], want [%v, %v]", c.n, low, high, c.low, c.high)
		}
	}
}
