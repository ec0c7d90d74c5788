package versus_test

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/versus"
)

// resultGenerator generates results that were measured under identical conditions.
type resultGenerator struct {
	t   *testing.T
	dir string
}

func newResultGenerator(t *testing.T) resultGenerator {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "result")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 12, Noops: 1, RatePS: 50}); err != nil {
		t.Fatal(err)
	}
	return resultGenerator{t, dir}
}

// result returns a result with the given number of runs and with latencies scaled by factor. Latencies and outages have
// random noise.
func (gen resultGenerator) result(seed uint64, runs int, factor float64) *result.Result {
	gen.t.Helper()
	r, err := result.Open(gen.dir)
	if err != nil {
		gen.t.Fatal(err)
	}

	r.Dir = filepath.Join(filepath.Dir(gen.dir), fmt.Sprintf("seed%d", seed))
	random := rand.New(rand.NewPCG(seed, 99))
	for i := range r.Summary.Arms {
		arm := &r.Summary.Arms[i]
		arm.SteadyRuns = nil
		for n := range runs {
			withNoise := func(us float64) *float64 {
				us *= factor * (1 + .03*random.NormFloat64())
				return &us
			}
			arm.SteadyRuns = append(arm.SteadyRuns, result.SteadyRun{
				Run:        n + 1,
				ResponseUs: result.Quantiles{N: 1000, P50: withNoise(1000), P99: withNoise(4000)},
			})
		}
	}

	for i := range r.Trials {
		r.Trials[i].OutageMs = 150 + 150*random.Float64()
		r.Trials[i].LeaderlessMs = r.Trials[i].OutageMs - 20*random.Float64()
	}
	return r
}

func compare(t *testing.T, o versus.Options, base *result.Result, candidates ...*result.Result) *versus.Comparison {
	t.Helper()
	c, err := versus.Compare(base, candidates, o)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// findRow returns the comparison row for an arm and a metric.
func findRow(t *testing.T, c *versus.Comparison, arm, metric string) versus.Row {
	t.Helper()
	for _, r := range c.Rows {
		if r.Arm == arm && r.Key.String() == metric {
			return r
		}
	}
	t.Fatalf("no row for %s, %s", arm, metric)
	return versus.Row{}
}

// An A/A comparison reports a difference at most 5% of the time, over all metrics together.
func TestFalsePositiveRate(t *testing.T) {
	need.FullSuite(t)
	gen := newResultGenerator(t)
	falsePositives := 0
	const pairs = 40
	for seed := range uint64(pairs) {
		c := compare(t, versus.Options{}, gen.result(2*seed+1, 6, 1), gen.result(2*seed+2, 6, 1))
		for _, r := range c.Rows {
			if r.Outcome == stats.Better || r.Outcome == stats.Worse {
				falsePositives++
				break
			}
		}
	}
	if falsePositives > 5 { // 2 of 40 are expected; the probability of 6 or more is 1 in 70
		t.Errorf("%d of %d A/A pairs differ, want at most 5", falsePositives, pairs)
	}
}

// The ratio shown in a row equals the ratio of the two values in that row.
func TestRatioMatchesRowValues(t *testing.T) {
	gen := newResultGenerator(t)
	c := compare(t, versus.Options{}, gen.result(1, 6, 1), gen.result(2, 6, 1.2))
	table := c.Table()
	_, figure := c.Document()
	for _, row := range table.Rows {
		want := parseNumber(t, row[3].Exact) / parseNumber(t, row[2].Exact)
		if got := parseNumber(t, row[4].Exact); math.Abs(got/want-1) > 1e-3 {
			t.Errorf("%s: got the ratio %g, want %g", row[1].Text, got, want)
		}
	}
	for i := range c.Rows {
		if !strings.Contains(string(figure.CSV()), ","+strconv.FormatFloat(c.Rows[i].Ratio, 'g', 6, 64)+",") {
			t.Errorf("the chart lacks the ratio of %s", c.Rows[i].Key.String())
		}
	}
}

// Host drift alone can make consecutive results for the same commit differ by 2.8% (p = 0.03). A difference of that
// size must not be reported as significant.
func TestSmallHostDriftIsNotSignificant(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 40, 1)
	candidate := gen.result(2, 40, 1.03)
	for noiseFloor, want := range map[*result.Result]stats.Outcome{nil: stats.Inconclusive, base: stats.Equivalent} {
		o := versus.Options{Floor: noiseFloor, Threshold: .15} // includes the minimum drift allowance of 5%
		got := findRow(t, compare(t, o, base, candidate), "transport=quic", "response.p50")
		if got.Outcome != want || got.Low > 1 || got.High < 1 {
			t.Errorf("got %s in [%g, %g], want %s and an interval that contains 1", got.Outcome, got.Low, got.High, want)
		}
	}
}

func TestChangeIsDetectedWithItsMagnitude(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 8, 1)
	for _, c := range []struct {
		factor float64
		want   stats.Outcome
	}{{1.7, stats.Worse}, {.55, stats.Better}} {
		got := findRow(t, compare(t, versus.Options{}, base, gen.result(2, 8, c.factor)), "transport=tcp", "response.p99")
		if got.Outcome != c.want || got.Ratio < c.factor-.05 || got.Ratio > c.factor+.05 ||
			got.Low > c.factor || got.High < c.factor {
			t.Errorf("latency factor %v: got verdict %s and ratio %.3f with interval [%.3f, %.3f]", c.factor, got.Outcome,
				got.Ratio, got.Low, got.High)
		}
	}
}

// A difference is not reported if it is within the A/A noise floor or below the threshold.
func TestNoiseFloorAndThresholdHideSmallDifferences(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 8, 1)
	candidate := gen.result(2, 8, 1.2)
	const arm, metric = "transport=quic", "response.p50"
	for _, c := range []struct {
		name string
		o    versus.Options
		want stats.Outcome
	}{
		{"unknown drift", versus.Options{}, stats.Inconclusive},
		{"negligible drift", versus.Options{Floor: gen.result(1, 8, 1.005)}, stats.Worse},
		{"noise floor larger than the difference", versus.Options{Floor: gen.result(3, 8, 1.3)}, stats.Inconclusive},
		{"threshold below the difference", versus.Options{Floor: base, Threshold: .05}, stats.Worse},
		{"threshold above the difference", versus.Options{Floor: base, Threshold: .4}, stats.Equivalent},
	} {
		if got := findRow(t, compare(t, c.o, base, candidate), arm, metric); got.Outcome != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got.Outcome, c.want)
		}
	}
}

func TestComparisonIsConclusiveWithThreeRunsButNotOne(t *testing.T) {
	gen := newResultGenerator(t)
	for runs, want := range map[int]stats.Outcome{1: stats.Inconclusive, 3: stats.Worse} {
		c := compare(t, versus.Options{}, gen.result(1, runs, 1), gen.result(2, runs, 3))
		got := findRow(t, c, "transport=tcp", "response.p50")
		if got.Outcome != want || strings.Contains(c.Text(), "--runs 3") != (runs == 1) {
			t.Errorf("%d runs: want verdict %s, and the advice --runs 3 only if there was a single run; got\n%s", runs, want,
				c.Text())
		}
	}
}

func TestCompareRejectsDifferentConditions(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 6, 1)
	for field, change := range map[string]func(*result.Result){
		"durability": func(r *result.Result) { r.Summary.Arms[0].Durability = result.DurabilityNone },
		"storage":    func(r *result.Result) { r.Manifest.Storage = result.StorageUnstable },
		"processor":  func(r *result.Result) { r.Manifest.Environment.CPUModel = "another" },
		"CPU quota":  func(r *result.Result) { r.Manifest.Environment.CPUQuota = 1.5 },
		"memory":     func(r *result.Result) { r.Manifest.Environment.MemoryLimitBytes = 1 << 30 },
		"load.rate": func(r *result.Result) {
			r.Summary.Arms[0].Config = map[string]any{"load": map[string]any{"rate": "9/s"}}
		},
	} {
		candidate := gen.result(2, 6, 1)
		change(candidate)
		_, err := versus.Compare(base, []*result.Result{candidate}, versus.Options{})
		var conditionsErr *versus.ConditionsError
		if !errors.As(err, &conditionsErr) || !strings.Contains(err.Error(), field) {
			t.Errorf("different %s: got %v, want a ConditionsError that names the field", field, err)
		}
		c := compare(t, versus.Options{Anyway: true}, base, candidate)
		if len(c.Warnings) != 1 || !strings.Contains(c.Text(), "WARNING: ") {
			t.Errorf("different %s, with Options.Anyway: got warnings %q, want one warning", field, c.Warnings)
		}
	}
}

// The regression gate fails if a metric exceeds its limit and passes (GateHeld) if the metric is within the limit. An
// inconclusive comparison gives GateUnknown.
func TestGate(t *testing.T) {
	gen := newResultGenerator(t)
	base := gen.result(1, 8, 1)
	for _, c := range []struct {
		factor float64
		runs   int
		limit  string
		want   result.GateOutcome
	}{
		{1.8, 8, "response.p99=10%", result.GateFailed},
		{1.3, 8, "response.p99=10%", result.GateInconclusive}, // the difference may be host drift
		{1.3, 8, "response.p99=60%", result.GatePassed},
		{1.3, 8, "response.p99=30%", result.GateInconclusive},
		{.8, 8, "response.p99=0%", result.GatePassed},
		{2, 3, "response.p99=10%", result.GateFailed},
		{1.3, 8, "outage.p50[leader-kill]=60%", result.GatePassed},
		{1, 3, "response.p99=20%", result.GatePassed},
		{1, 1, "response.p99=10%", result.GateInconclusive},
	} {
		limit, err := gate.ParseLimit(c.limit)
		if err != nil {
			t.Fatal(err)
		}
		compared := compare(t, versus.Options{}, base, gen.result(2, c.runs, c.factor))
		got, lines, err := checkLimits(compared, []gate.Limit{limit})
		if err != nil || got != c.want || (got == result.GatePassed) != (len(lines) == 0) {
			t.Errorf("latency factor %v with limit %s: got gate %v, messages %q and error %v; want gate %v", c.factor, c.limit,
				got, lines, err, c.want)
		}
	}

	_, _, err := checkLimits(compare(t, versus.Options{}, base, base), []gate.Limit{{Metric: "respnse p99", Most: .1}})
	if !errors.Is(err, versus.ErrNoSuchMetric) {
		t.Errorf("limit on an unknown metric: got %v, want %v", err, versus.ErrNoSuchMetric)
	}

	for _, invalidLimit := range []string{"", "10", "x%", "-1%", "response.p99", "1001%", "NaN%"} {
		if _, err := gate.ParseLimit(invalidLimit); err == nil {
			t.Errorf("ParseLimit(%q) succeeded, want an error", invalidLimit)
		}
	}
}

// Missing data must not count as a small value, and an invalid result must not pass the gate.
func TestMissingDataLeavesGateUnknown(t *testing.T) {
	gen := newResultGenerator(t)
	limit := []gate.Limit{{Most: 9}}
	base := gen.result(1, 8, 1)
	for name, change := range map[string]func(*result.Result){
		"trials without a leader": func(r *result.Result) {
			for i := range r.Trials[:6] {
				r.Trials[i].LeaderlessMs = -1
			}
		},
		"no trials": func(r *result.Result) { r.Trials = nil },
		"one arm":   func(r *result.Result) { r.Summary.Arms = r.Summary.Arms[:1] },
		"invalid":   func(r *result.Result) { r.Summary.Verdict = result.VerdictInvalid },
	} {
		candidate := gen.result(2, 8, 1)
		change(candidate)
		c := compare(t, versus.Options{}, base, candidate)
		if outcome, lines, err := checkLimits(c, limit); outcome != result.GateInconclusive || len(lines) == 0 || err != nil {
			t.Errorf("%s: got gate %v, messages %q and error %v; want GateUnknown with a message", name, outcome, lines, err)
		}
	}

	candidate := gen.result(2, 8, 1)
	outcome, lines, err := checkLimits(compare(t, versus.Options{}, base, candidate), limit)
	if outcome != result.GatePassed ||
		err != nil {
		t.Errorf("complete data: got gate %v, messages %q and error %v; want GateHeld", outcome, lines, err)
	}

	candidate.Summary.Verdict = result.VerdictUnsafe
	if c := compare(t, versus.Options{}, base, candidate); len(c.Unsafe) != 1 {
		t.Errorf("got Unsafe = %q, want one entry", c.Unsafe)
	}
}

func TestCompareRejectsNoiseFloorFromOtherHost(t *testing.T) {
	gen := newResultGenerator(t)
	noiseFloor := gen.result(3, 8, 1)
	noiseFloor.Manifest.Environment.CPUModel = "another"
	_, err := versus.Compare(gen.result(1, 8, 1), []*result.Result{gen.result(2, 8, 1)}, versus.Options{Floor: noiseFloor})
	if _, ok := errors.AsType[*versus.ConditionsError](err); !ok {
		t.Errorf("got %v, want a ConditionsError", err)
	}
}

func TestCompareArmsWithinOneResult(t *testing.T) {
	gen := newResultGenerator(t)
	r := gen.result(1, 6, 1)
	c, err := versus.CompareArms(r, versus.Options{})
	if err != nil {
		t.Fatal(err)
	}
	row := findRow(t, c, "transport=quic", "outage[leader-kill]")
	if !strings.Contains(c.Text(), "12, 12") {
		t.Errorf("got\n%s\nwant 12 outages on each side of %s", c.Text(), row.Key.String())
	}
	r.Summary.Arms = r.Summary.Arms[:1]
	if _, err := versus.CompareArms(r, versus.Options{}); err == nil {
		t.Error("got no error for a single arm")
	}
}

func TestWritePageRefusesExistingDirectory(t *testing.T) {
	gen := newResultGenerator(t)
	c := compare(t, versus.Options{}, gen.result(1, 6, 1), gen.result(2, 6, 2))
	dir := filepath.Join(t.TempDir(), "page")
	path, err := c.WritePage(dir)
	if err != nil {
		t.Fatal(err)
	}

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []string{"worse", "inconclusive", "response.p50", "<svg"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the page does not contain %q", want)
		}
	}
	if _, err := c.WritePage(dir); err == nil {
		t.Error("got no error for an existing directory")
	}
}

// In a closed-loop result, each run contributes one value to the comparison.
func TestClosedLoopsAreCompared(t *testing.T) {
	gen := newResultGenerator(t)
	closedLoopResult := func(seed uint64, perS float64) *result.Result {
		r := gen.result(seed, 6, 1)
		r.Trials = nil
		random := rand.New(rand.NewPCG(seed, 5))
		for i := range r.Summary.Arms {
			arm := &r.Summary.Arms[i]
			arm.Steady = nil
			arm.SteadyRuns = nil
			arm.Faults = nil
			arm.ClosedRuns = nil
			for range 6 {
				arm.ClosedRuns = append(arm.ClosedRuns, []result.ClosedPoint{{
					Proposers:    64,
					PayloadBytes: 128,
					N:            1000,
					PerS:         perS * (1 + .02*random.Float64()),
					P50Us:        900 + 90*random.Float64(),
				}})
			}
			arm.Closed = arm.ClosedRuns[2]
		}
		return r
	}

	c := compare(t, versus.Options{}, closedLoopResult(1, 20000), closedLoopResult(2, 10000))
	got := findRow(t, c, "transport=tcp", "throughput[proposers=64,payload=128B]")
	if got.Outcome != stats.Worse || got.Ratio < .475 || got.Ratio > .525 || c.Table().Rows[0][6].Text != "6, 6" {
		t.Errorf("half the throughput: got verdict %s and ratio %v from %s runs, want worse and about 0.5 from 6 runs",
			got.Outcome, got.Ratio, c.Table().Rows[0][6].Text)
	}
	if row := c.Table().Rows[0]; row[1].Text != "throughput[proposers=64,payload=128B]" ||
		!strings.HasSuffix(row[3].Text, "/s") || math.Abs(parseNumber(t, row[4].Exact)-.5) > .02 {
		t.Errorf("got row %+v, want it to show that throughput halved", row)
	}

	for _, text := range []string{"throughput=10%", "throughput[proposers=64]=10%", got.Key.String() + "=10%"} {
		limit, _ := gate.ParseLimit(text)
		if outcome, _, err := checkLimits(c, []gate.Limit{limit}); outcome != result.GateFailed || err != nil {
			t.Errorf("limit %s: got gate %v and error %v, want GateFailed", text, outcome, err)
		}
	}

	c = compare(t, versus.Options{Floor: closedLoopResult(1, 20000), Threshold: .2}, closedLoopResult(1, 20000),
		closedLoopResult(2, 10000))
	got = findRow(t, c, "transport=tcp", "service.p50[proposers=64,payload=128B]")
	if got.Outcome != stats.Equivalent {
		t.Errorf("equal service times: got verdict %s, want Same", got.Outcome)
	}
}

// The knee (maximum sustained rate) is compared as an exact value if the system was the bottleneck. If the load
// generator or the search range ended the search, the knee is only a lower bound.
func TestKneesAreCompared(t *testing.T) {
	gen := newResultGenerator(t)
	saturationResult := func(seed uint64, bottleneck string, perS float64) *result.Result {
		r := gen.result(seed, 6, 1)
		for i := range r.Summary.Arms {
			x := &result.Saturation{}
			for n := range 6 {
				knee := perS * (1 + .004*float64(n))
				x.Runs = append(x.Runs, result.SaturationRun{Run: n + 1, KneePerS: &knee, Bound: bottleneck})
			}
			r.Summary.Arms[i].Saturation = x
		}
		return r
	}

	const metric = "throughput[knee]"
	base := saturationResult(1, result.BoundSystem, 20_000)
	row := findRow(t, compare(t, versus.Options{}, base, saturationResult(2, result.BoundSystem, 10_000)),
		"transport=tcp", metric)
	if row.Ratio < .475 || row.Ratio > .525 {
		t.Errorf("half the rate: got ratio %.2f, want 0.5", row.Ratio)
	}

	for perS, want := range map[float64]stats.Outcome{10_000: stats.Inconclusive, 40_000: stats.Better} {
		c := compare(t, versus.Options{}, base, saturationResult(3, result.BoundGenerator, perS))
		if row := findRow(t, c, "transport=tcp", metric); row.Outcome != want {
			t.Errorf("knee of at least %v ops/s: got verdict %s, want %s", perS, row.Outcome, want)
		}
	}
}

func parseNumber(t *testing.T, text string) float64 {
	t.Helper()
	v, err := strconv.ParseFloat(text, 64)
	if err != nil {
		t.Fatal(err)
	}
	return v
}
