package versus_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/versus"
)

// heavyTailedNoise models the run-to-run noise of a shared host. On a log scale, it follows Student's t distribution
// with 3 degrees of freedom and standard deviation sigma. One run in ten is disturbed by up to another sigma.
func heavyTailedNoise(random *rand.Rand, sigma float64) float64 {
	sumOfSquares := 0.0
	for range 3 {
		x := random.NormFloat64()
		sumOfSquares += x * x
	}
	noise := sigma * random.NormFloat64() / math.Sqrt(sumOfSquares) // the quotient has variance 1
	if random.IntN(10) == 0 {
		noise += sigma * random.Float64()
	}
	return math.Exp(noise)
}

// noisyCopy returns a copy of base with the given number of runs per arm. Latencies and outages have heavy-tailed noise
// and are scaled by factor.
func noisyCopy(base *result.Result, random *rand.Rand, runs int, sigma, factor float64) *result.Result {
	r := *base
	r.Summary.Arms = append([]result.Arm{}, base.Summary.Arms...)
	r.Trials = append([]result.Trial{}, base.Trials...)
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		arm.SteadyRuns = nil
		for n := range runs {
			// The quantiles of a run are correlated: a disturbance affects both.
			runFactor := factor * heavyTailedNoise(random, sigma)
			p50 := 1000 * runFactor
			p99 := 4000 * runFactor * heavyTailedNoise(random, sigma/2)
			arm.SteadyRuns = append(arm.SteadyRuns, result.SteadyRun{
				Run:        n + 1,
				ResponseUs: result.Quantiles{N: 1000, P50: &p50, P99: &p99},
			})
		}
	}

	for i := range r.Trials {
		r.Trials[i].OutageMs = 150 * (1 + random.Float64()) * heavyTailedNoise(random, sigma) * factor
		r.Trials[i].LeaderlessMs = r.Trials[i].OutageMs * (1 - .1*random.Float64())
	}
	return &r
}

const simulatedSigma = .06 // 6% standard deviation between runs of identical code

// With heavy-tailed noise, at most 5% of A/A comparisons have a difference in their title, whatever the
// number of runs. The random seed is fixed, so the test is deterministic.
func TestFalsePositiveRateWithHeavyTails(t *testing.T) {
	need.FullSuite(t)
	base := newResultGenerator(t).result(1, 5, 1)
	for _, c := range []struct{ runs, pairs int }{{3, 200}, {10, 200}, {100, 50}} {
		random := rand.New(rand.NewPCG(17, uint64(c.runs)))
		falsePositives := 0
		rows := 0
		for range c.pairs {
			a := noisyCopy(base, random, c.runs, simulatedSigma, 1)
			b := noisyCopy(base, random, c.runs, simulatedSigma, 1)
			comparison := compare(t, versus.Options{Floor: a}, a, b) // a zero noise floor gives the minimum drift allowance
			rows = len(comparison.Rows)
			for i := range comparison.Rows {
				if v := comparison.Rows[i].Claimed; v == stats.Better || v == stats.Worse {
					falsePositives++
					break
				}
			}
		}

		t.Logf("%d runs: %d of %d A/A pairs differ, with %d metrics each", c.runs, falsePositives, c.pairs, rows)
		if 20*falsePositives > c.pairs {
			t.Errorf("%d runs: %d of %d A/A pairs differ, want at most 5 in 100", c.runs, falsePositives, c.pairs)
		}
	}
}

// A true latency increase of two standard deviations is detected in at least 75% of comparisons with 10 runs, and
// always with 100 runs. The significance level is corrected for all rows. The increase is in addition to the 5% that
// the comparison always allows for host drift.
func TestTrueShiftIsDetected(t *testing.T) {
	need.FullSuite(t)
	base := newResultGenerator(t).result(1, 5, 1)
	const metric = "response.p50"
	for _, c := range []struct{ runs, pairs, minDetections, maxDetections int }{
		{5, 100, 30, 100}, {10, 100, 75, 100}, {20, 100, 90, 100}, {100, 40, 40, 40},
	} {
		random := rand.New(rand.NewPCG(19, uint64(c.runs)))
		detections := 0
		for range c.pairs {
			a := noisyCopy(base, random, c.runs, simulatedSigma, 1)
			b := noisyCopy(base, random, c.runs, simulatedSigma, 1.05*math.Exp(2*simulatedSigma))
			got := findRow(t, compare(t, versus.Options{Floor: a}, a, b), "transport=tcp", metric)
			switch got.Claimed {
			case stats.Worse:
				detections++
			case stats.Better:
				t.Errorf("%d runs: an increase in latency got the verdict %s", c.runs, got.Outcome)
			}
			if c.runs == 5 && got.Outcome == stats.Inconclusive && got.Needed() > 0 && got.Needed() < 6 {
				t.Errorf("5 runs: got a suggested sample size of %d, want at least 6", got.Needed())
			}
		}

		t.Logf("%d runs: an increase of two standard deviations was detected in %d of %d pairs", c.runs, detections, c.pairs)
		if detections < c.minDetections || detections > c.maxDetections {
			t.Errorf("%d runs: the increase was detected in %d of %d pairs, want %d to %d pairs", c.runs, detections, c.pairs,
				c.minDetections, c.maxDetections)
		}
	}
}

// Host drift makes two results differ with a standard deviation of 15%. It affects all runs of a result equally.
func TestDriftIsNotReportedAsDifference(t *testing.T) {
	const pairs, runs, drift = 200, 6, .15
	base := newResultGenerator(t).result(1, runs, 1)
	base.Summary.Arms = base.Summary.Arms[:1]
	for _, c := range []struct {
		name       string
		noiseFloor string
		factor     float64
		min, max   int // expected percentage of pairs reported as different
	}{
		{"identical code", "", 1, 0, 5},
		{"identical code, with a repeat run as the noise floor", "repeat", 1, 0, 5},
		{"control: a noise floor that hides the drift", "base", 1, 20, 100},
		{"control: a real change", "", 2.5, 95, 100},
	} {
		random := rand.New(rand.NewPCG(56, 2))
		detections := 0
		driftedResult := func(factor float64) *result.Result {
			r := noisyCopy(base, random, runs, simulatedSigma, factor*math.Exp(drift/math.Sqrt2*random.NormFloat64()))
			r.Trials = nil // outages depend on timeouts, which host drift does not affect
			return r
		}

		for range pairs {
			a := driftedResult(1)
			b := driftedResult(c.factor)
			o := versus.Options{Floor: map[string]*result.Result{"repeat": driftedResult(1), "base": a}[c.noiseFloor]}
			if slices.ContainsFunc(compare(t, o, a, b).Rows, func(r versus.Row) bool {
				return r.Claimed == stats.Worse || (r.Claimed == stats.Better && c.factor == 1)
			}) {
				detections++
			}
		}

		t.Logf("%s: %d of %d pairs differ", c.name, detections, pairs)
		if 100*detections < c.min*pairs || 100*detections > c.max*pairs {
			t.Errorf("%s: %d of %d pairs differ, want %d to %d%%", c.name, detections, pairs, c.min, c.max)
		}
	}
}

func TestSlicesOnOneSideOnlyWarn(t *testing.T) {
	gen := newResultGenerator(t)
	for _, sliced := range [][2]bool{{false, false}, {true, false}, {false, true}, {true, true}} {
		sides := []*result.Result{gen.result(1, 6, 1), gen.result(2, 6, 1)}
		for i, r := range sides {
			if sliced[i] {
				r.Summary.Findings = append(r.Summary.Findings, result.NewFinding(finding.InSlices, 0, nil))
			}
		}
		text := compare(t, versus.Options{}, sides[0], sides[1]).Text()
		if got := strings.Contains(text, "slices"); got != (sliced[0] != sliced[1]) {
			t.Errorf("sides in slices %v: got a warning = %t, want one only if the sides differ:\n%s", sliced, got, text)
		}
	}
}

func TestDifferentCalibrationsOnlyWarn(t *testing.T) {
	gen := newResultGenerator(t)
	withCalibration := func(calibrationFactor float64, r *result.Result) *result.Result {
		r.Calibration.RTTUs.P50, r.Calibration.FsyncUs.P50 = new(50*calibrationFactor), new(500*calibrationFactor)
		r.Summary.Arms = r.Summary.Arms[:1]
		r.Summary.Arms[0].FloorUs = nil
		return r
	}

	for _, c := range []struct {
		calibrationFactor, factor float64
		outcome                   result.GateOutcome
		want                      string
	}{
		{1, 2, result.GateFailed, ""},
		{2, 2, result.GateFailed, "+100%"},
		{.5, 2, result.GateFailed, "-50%"},
		{2, 1, result.GatePassed, "+100%"},
		{1, 1, result.GatePassed, ""},
		{.85, 1, result.GatePassed, ""}, // within the normal variation of the calibration
		{.77, 1, result.GatePassed, "-23%"},
	} {
		got := compare(t, versus.Options{}, withCalibration(1, gen.result(1, 6, 1)),
			withCalibration(c.calibrationFactor, gen.result(2, 6, c.factor)))
		outcome, lines := checkGate(t, got, "response.p50", .1)
		text := got.Text()
		if outcome != c.outcome || strings.Contains(lines, "--runs") || strings.Count(text, "response.p50  ") != 1 ||
			strings.Contains(text, "calibrated latency changed by "+c.want) != (c.want != "") ||
			!strings.Contains(text, "assumes that there was no drift") || !strings.Contains(text, "raftmark ab") {
			t.Errorf("%+v: got gate %v (%s) and comparison\n%s", c, outcome, lines, text)
		}
	}
}
