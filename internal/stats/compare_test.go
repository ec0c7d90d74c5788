package stats

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// noise returns a random multiplier close to 1.
type noise func(*rand.Rand) float64

func logNormal(sigma float64) noise {
	return func(r *rand.Rand) float64 { return math.Exp(sigma * r.NormFloat64()) }
}

// withOutliers models a quiet host on which one run in ten is up to 50% slower.
func withOutliers(r *rand.Rand) float64 {
	if r.IntN(10) == 0 {
		return logNormal(.05)(r) * (1 + r.Float64()/2)
	}
	return logNormal(.05)(r)
}

// simulateGroup returns n simulated measurements around center.
func simulateGroup(r *rand.Rand, n int, center float64, spread noise) Group {
	g := Group{Values: make([]float64, n)}
	for i := range g.Values {
		g.Values[i] = center * spread(r)
	}
	return g
}

func TestCoverageAndFalsePositives(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	// electionTimeout returns the earlier of two randomized election timeouts.
	electionTimeout := func(r *rand.Rand) float64 { return 1 + min(r.Float64(), r.Float64()) }

	for _, c := range []struct {
		name        string
		a, b        noise
		minCoverage float64
	}{
		{"log-normal", logNormal(.2), logNormal(.2), .94},
		{"unequal spread", logNormal(.02), logNormal(.2), .92},
		{"outliers", withOutliers, withOutliers, .94},
		{"election timeouts", electionTimeout, electionTimeout, .94},
	} {
		for _, n := range []int{3, 5, 12} {
			const repetitions = 2000
			r := rand.New(rand.NewPCG(1, uint64(n)))
			coveringIntervals := 0
			falsePositives := 0
			for range repetitions {
				base := simulateGroup(r, n, 100, c.a)
				if got := (Rule{}).Compare(base, simulateGroup(r, n, 150, c.b)); got.Low <= 1.5 && 1.5 <= got.High {
					coveringIntervals++
				}
				if (Rule{}).Compare(base, simulateGroup(r, n, 100, c.b)).Differs() {
					falsePositives++
				}
			}

			t.Logf("%s, %d runs: coverage %.1f%%, false positives %.1f%%", c.name, n,
				100.*float64(coveringIntervals)/repetitions, 100.*float64(falsePositives)/repetitions)
			if float64(coveringIntervals) < c.minCoverage*repetitions ||
				float64(falsePositives) > (1-c.minCoverage)*repetitions {
				t.Errorf("%s, %d runs: coverage is too low or false positives are too frequent: "+
					"%d intervals contain the true ratio, and %d comparisons are false positives, out of %d",
					c.name, n, coveringIntervals, falsePositives, repetitions)
			}
		}
	}
}

func TestWelchInterval(t *testing.T) {
	// The logarithms of the two groups are 1, 2, 3 and 4, 5, 6. Their means differ by 3, with a standard error of √(2/3).
	// The critical value of t for 4 degrees of freedom is 2.7764.
	expGroup := func(x float64) Group { return Group{Values: []float64{math.Exp(x), math.Exp(x + 1), math.Exp(x + 2)}} }
	c := Rule{}.Compare(expGroup(1), expGroup(4))
	halfWidth := 2.7764 * math.Sqrt(2./3)
	if math.Abs(math.Log(c.Low)-(3-halfWidth)) > 1e-3 || math.Abs(math.Log(c.High)-(3+halfWidth)) > 1e-3 {
		t.Errorf("got comparison %+v, want a confidence interval of exp(3 ± 2.267)", c)
	}
}

func TestCompareOutcomes(t *testing.T) {
	groupOf := func(values ...float64) Group { return Group{Values: values} }
	base := groupOf(99, 100, 101)
	slowGroup := groupOf(148, 150, 152)
	slowLowerBound := Group{Values: slowGroup.Values, LowerBound: true}
	singleLowerBound := func(v float64) Group { return Group{Values: []float64{v}, LowerBound: true} }

	// grid returns three equal results of a search over a grid whose points differ by a factor of 1.2.
	grid := func(v float64) Group { return Group{Values: []float64{v, v, v}, Step: 1.2} }
	for _, c := range []struct {
		name         string
		rule         Rule
		a, b         Group
		want         Outcome
		wantMoreRuns bool
	}{
		{"slower", Rule{}, base, slowGroup, Worse, false},
		{"faster", Rule{}, slowGroup, base, Better, false},
		{"higher throughput", Rule{HigherIsBetter: true}, base, slowGroup, Better, false},
		{"significant difference within the equivalence margin", Rule{}, base, groupOf(103, 104, 105), Equivalent, false},
		{"same difference with a narrower margin", Rule{Margin: .02}, base, groupOf(103, 104, 105), Worse, false},
		{"difference within the noise floor", Rule{Noise: .6}, base, slowGroup, Inconclusive, false},
		{"correction for many comparisons", Rule{Comparisons: 1000}, base, groupOf(140, 150, 160), Inconclusive, true},
		{"high variance", Rule{}, base, groupOf(80, 120, 160), Inconclusive, true},
		{"one run", Rule{}, groupOf(100), groupOf(5000), Inconclusive, true},
		{"one run each, both lower bounds", Rule{}, singleLowerBound(100), singleLowerBound(200), Inconclusive, false},
		{"noise floor is NaN", Rule{Noise: math.NaN()}, base, slowGroup, Inconclusive, false},
		{"the higher value is a lower bound", Rule{}, base, slowLowerBound, Worse, false},
		{"the lower value is a lower bound", Rule{}, slowLowerBound, groupOf(299, 300, 301), Inconclusive, false},
		{"adjacent grid points", Rule{}, grid(100), grid(119.9), Inconclusive, false},
		{"the same grid point", Rule{}, grid(100), grid(100), Inconclusive, false},
		{"distant grid points", Rule{}, grid(100), grid(173), Worse, false},
		{"empty group", Rule{}, base, Group{}, Inconclusive, false},
		{"group contains zero", Rule{}, base, groupOf(0, 1, 2), Inconclusive, false},
	} {
		if got := c.rule.Compare(c.a, c.b); got.Outcome != c.want || (got.MoreRuns > 0) != c.wantMoreRuns {
			t.Errorf("%s: got comparison %+v, want a comparison with outcome %s and (MoreRuns > 0) = %v", c.name, got, c.want,
				c.wantMoreRuns)
		}
	}
}

func TestMoreRunsEstimatesRequiredSampleSize(t *testing.T) {
	a := Group{Values: []float64{80, 100, 125}}
	b := Group{Values: []float64{96, 120, 150}}
	n := 3 + Rule{}.Compare(a, b).MoreRuns
	// The half-width of the confidence interval is t·s·√(2/n), where s = 0.223 is the standard deviation of the
	// logarithms. It falls below the observed difference, ln 1.2, at n = 13.
	if n != 13 {
		t.Errorf("got %d runs, want 13", n)
	}
}

// Each simulated study makes 20 comparisons. With the Bonferroni correction, all 20 confidence intervals contain the
// true ratio in at least 95% of the studies. Without the correction, at least a quarter of the studies have an interval
// that does not.
func TestBonferroniCorrectedIntervalsCoverJointly(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	const studies, studySize = 400, 20
	for _, runs := range []int{3, 6} {
		for name, spread := range map[string]noise{"log-normal": logNormal(.2), "outliers": withOutliers} {
			r := rand.New(rand.NewPCG(1, 2))
			studiesWithMiss := map[int]int{}
			for range studies {
				hasMiss := map[int]int{}
				for range studySize {
					a := simulateGroup(r, runs, 1, spread)
					b := simulateGroup(r, runs, 2, spread)
					for _, comparisons := range []int{1, studySize} {
						if c := (Rule{Comparisons: comparisons}).Compare(a, b); c.Low > 2 || c.High < 2 {
							hasMiss[comparisons] = 1
						}
					}
				}
				studiesWithMiss[1], studiesWithMiss[studySize] = studiesWithMiss[1]+hasMiss[1],
					studiesWithMiss[studySize]+hasMiss[studySize]
			}

			if studiesWithMiss[studySize] > studies/20 || studiesWithMiss[1] < studies/4 {
				t.Errorf("%s, %d runs: an interval misses the true ratio in %d studies with the correction and in %d without it",
					name, runs, studiesWithMiss[studySize], studiesWithMiss[1])
			}
		}
	}
}

func TestRegressionOutcomes(t *testing.T) {
	base := Group{Values: []float64{99, 100, 101}}
	higherGroup := Group{Values: []float64{128, 130, 132}}
	for _, c := range []struct {
		rule  Rule
		a, b  Group
		limit float64
		want  Outcome
	}{
		{Rule{}, base, higherGroup, .1, Worse},
		{Rule{}, base, higherGroup, .31, Inconclusive},
		{Rule{}, higherGroup, base, 0, Equivalent},
		{Rule{Noise: .4}, base, higherGroup, .1, Inconclusive},
		{Rule{Drift: .2}, base, higherGroup, .1, Inconclusive},
		{Rule{Drift: .1}, base, higherGroup, .1, Worse},
		{Rule{Drift: .5}, base, base, .1, Equivalent},
		{Rule{Speedup: .2}, base, base, .1, Inconclusive},
		{Rule{Comparisons: 10000}, base, higherGroup, .2, Inconclusive},
		{Rule{Comparisons: 10000}, base, higherGroup, .4, Equivalent},
		{Rule{Comparisons: 100}, base, higherGroup, .2, Worse},
		{Rule{Comparisons: 100, HigherIsBetter: true}, higherGroup, base, .2, Worse},
		{Rule{Comparisons: 40}, base, Group{Values: []float64{31000, 38300, 46000}}, .1, Worse},
		{Rule{HigherIsBetter: true}, base, higherGroup, 0, Equivalent},
		{Rule{HigherIsBetter: true}, higherGroup, base, .1, Worse},
		{Rule{}, higherGroup, Group{Values: base.Values, LowerBound: true}, .1, Inconclusive},
	} {
		if got := c.rule.Regression(c.a, c.b, c.limit); got.Outcome != c.want {
			t.Errorf("case %+v: got comparison %+v, want a comparison with the case's expected outcome", c, got)
		}
	}
}
