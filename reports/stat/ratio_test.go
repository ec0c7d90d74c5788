package stat

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/need"
)

// The function outside returns the rank of the confidence interval's lower bound. The expected ranks are the tabulated
// critical values of the two-sided rank-sum test at 5%, plus one.
func TestIntervalRankMatchesCriticalValues(t *testing.T) {
	for _, c := range []struct{ n, m, want int }{{3, 3, 0}, {4, 4, 1}, {5, 5, 3}, {6, 6, 6}, {10, 10, 24}, {20, 20, 128}} {
		if got := outside(c.n, c.m, tail); got != c.want {
			t.Errorf("sample sizes %d and %d: got rank %d, want %d", c.n, c.m, got, c.want)
		}
	}
}

// The confidence interval has its nominal coverage, and the rank-sum test has its nominal false positive rate. This is
// checked both for the exact distribution and for the large-sample approximation.
func TestRatioIntervalHasNominalCoverage(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, c := range []struct{ n, m, rounds int }{{6, 6, 2000}, {12, 8, 1000}, {40, 40, 400}} {
		coveredCount := 0
		falsePositives := 0
		for range c.rounds {
			drawSample := func(n int, factor float64) Sample {
				values := make([]float64, n)
				for i := range values {
					values[i] = factor * (1 + random.ExpFloat64())
				}
				return Sorted(values)
			}

			a := drawSample(c.n, 1)
			b := drawSample(c.m, 1.5)
			low, high, ok := RatioInterval(a, b)
			if !ok {
				t.Fatalf("sample sizes %d and %d: got no confidence interval", c.n, c.m)
			}
			if low <= 1.5 && 1.5 <= high {
				coveredCount++
			}
			if p, _ := RankSum(drawSample(c.n, 1), drawSample(c.m, 1)); p < .05 {
				falsePositives++
			}
		}

		if share := float64(coveredCount) / float64(c.rounds); share < .93 {
			t.Errorf("sample sizes %d and %d: got coverage %.3f, want .95", c.n, c.m, share)
		}
		if share := float64(falsePositives) / float64(c.rounds); share > .075 {
			t.Errorf("sample sizes %d and %d: got false positive rate %.3f, want at most .05", c.n, c.m, share)
		}
	}
}

func TestRatioEstimatesScaleFactor(t *testing.T) {
	got, ok := Ratio(Sample{1, 2, 4}, Sample{3, 6, 12})
	if !ok || math.Abs(got-3) > 1e-9 {
		t.Errorf("got %v, %v, want 3", got, ok)
	}
	if _, ok := Ratio(nil, Sample{1}); ok {
		t.Error("got a ratio for an empty sample")
	}
	if _, _, ok := RatioInterval(Sample{1, 2, 3}, Sample{4, 5, 6}); ok {
		t.Error("got an interval for two samples of 3 values")
	}
}

func TestApproximateRankSumMatchesExactTest(t *testing.T) {
	need.FullSuite(t)
	random := rand.New(rand.NewPCG(3, 4))
	for range 50 {
		var a, b []float64
		for range 30 {
			a, b = append(a, random.Float64()), append(b, random.Float64()+.1)
		}
		exact, _ := RankSum(Sorted(a), Sorted(b))
		if got := approximateRankSum(Sorted(a), Sorted(b)); math.Abs(got-exact) > .01+.1*exact {
			t.Errorf("got p = %v, want about the exact value %v", got, exact)
		}
	}
}

// With the sample size that SampleFor returns, the rank-sum test has a power of about 80%.
func TestSampleForReachesTargetPower(t *testing.T) {
	need.FullSuite(t)
	random := rand.New(rand.NewPCG(5, 6))
	drawSample := func(n int, factor float64) Sample {
		values := make([]float64, n)
		for i := range values {
			values[i] = factor * math.Exp(.1*random.NormFloat64())
		}
		return Sorted(values)
	}

	n, ok := SampleFor(1.1, drawSample(1000, 1), 1)
	if !ok || n < 15 || n > 22 {
		t.Fatalf("SampleFor = %d, %v; want about 18, true", n, ok)
	}

	// The minimum sample size grows with the number of tests. For example, two samples of 6 give p ≥ 2/924.
	for tests, minimum := range map[int]int{1: 4, 3: 5, 8: 6, 100: 8} {
		if got, _ := SampleFor(10, drawSample(1000, 1), tests); got != minimum {
			t.Errorf("corrected for %d tests: got sample size %d, want %d, the minimum for a significant result", tests, got,
				minimum)
		}
		if got, _ := SampleFor(1.1, drawSample(1000, 1), tests); tests > 1 && got <= n {
			t.Errorf("corrected for %d tests: got sample size %d, want more than %d", tests, got, n)
		}
	}

	detections := 0
	for range 500 {
		if p, _ := RankSum(drawSample(n, 1), drawSample(n, 1.1)); p < .05 {
			detections++
		}
	}
	if detections < 370 || detections > 440 {
		t.Errorf("detected the factor of 1.1 in %d of 500 comparisons, want about 400", detections)
	}
}
