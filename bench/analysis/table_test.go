package analysis

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/need"
)

func near(a, b float64) bool { return a == b || math.Abs(a/b-1) < 1e-6 }

func resultOf(arms ...result.Arm) *result.Result {
	return &result.Result{Summary: result.Summary{Verdict: result.VerdictOK, Arms: arms}}
}

// steadyArm returns an arm with one run for each p50. Its p99 is twice, and its commit latency half as high.
func steadyArm(name string, p50s ...float64) result.Arm {
	quantiles := func(us float64) result.Quantiles { return result.Quantiles{N: 1000, P50: &us, P99: new(2 * us)} }
	arm := result.Arm{Name: name, Steady: &result.Steady{AchievedPerS: 100, ResponseUs: quantiles(slices.Max(p50s))}}
	for i, us := range p50s {
		arm.SteadyRuns = append(arm.SteadyRuns,
			result.SteadyRun{Run: i + 1, AchievedPerS: 100, ResponseUs: quantiles(us), CommitUs: quantiles(us / 2)})
	}
	return arm
}

func withFinding(r *result.Result, arm string, severity result.Severity) *result.Result {
	r.Summary.Verdict = result.VerdictInvalid
	r.Summary.Findings = append(r.Summary.Findings, result.Finding{Arm: arm, Severity: severity})
	return r
}

func TestValues(t *testing.T) {
	steady := func(amend func(*result.Arm)) *result.Result {
		arm := steadyArm("v=a", 100, 400)
		amend(&arm)
		return resultOf(arm)
	}
	open := func(amend func(second *result.OpenPoint)) *result.Result {
		var arm result.Arm
		for _, us := range []float64{100, 200, 400} {
			arm.OpenRuns = append(arm.OpenRuns,
				[]result.OpenPoint{{OfferedPerS: 500, AchievedPerS: 500, P50Us: us, Runs: 1, Held: 1}})
		}
		amend(&arm.OpenRuns[1][0])
		arm.Open = result.OpenMedians(arm.OpenRuns)
		return resultOf(arm)
	}
	exchange := func(first, second float64) *result.Result {
		r := resultOf(result.Arm{Exchange: &result.Exchange{}})
		r.Exchange = []result.ExchangeRow{
			{Mode: result.ModeEcho, InFlight: 1, P50Us: 100, Foreign: first},
			{Mode: result.ModeEcho, InFlight: 1, P50Us: 400, Foreign: second},
		}
		return r
	}
	busyLevels := []result.ClosedPoint{
		{Proposers: 1, PerS: 10, Disturbed: true}, {Proposers: 8, PerS: 50, Disturbed: true},
	}
	outages := resultOf(result.Arm{Faults: []result.FaultSummary{{Kind: faultkind.LeaderKill}}})
	outages.Trials = []result.Trial{{Kind: faultkind.LeaderKill, OutageMs: 400, OutageIdleMs: 200}}
	p50 := Key{Name: metric.ResponseP50}
	atRate := Key{metric.ResponseP50, FixedRate}
	echo := Key{metric.ServiceP50, ExchangePoint(result.ModeEcho, 0, 1)}

	for name, c := range map[string]struct {
		r    *result.Result
		key  Key
		want result.Value
	}{
		"geometric mean": {steady(func(*result.Arm) {}), p50, result.Value{Value: 200, Runs: []int{1, 2}}},
		"disturbed run": {
			steady(func(a *result.Arm) { a.SteadyRuns[1].Disturbed = true }), p50,
			result.Value{Value: 200, Undisturbed: 100},
		},
		"disturbed time": {
			steady(func(a *result.Arm) {
				a.SteadyRuns[0].Whole = &result.RunLatencies{ResponseUs: result.Quantiles{P50: new(900.0)}}
			}), p50,
			result.Value{Value: 600, Undisturbed: 200},
		},
		"busy throughout": {
			steady(func(a *result.Arm) { a.Steady.Disturbed = true }), p50,
			result.Value{Value: 200, Bound: result.AtMost, Disturbed: true},
		},
		"run without a p99": {
			steady(func(a *result.Arm) { a.SteadyRuns[0].ResponseUs.P99 = nil }), Key{Name: metric.ResponseP99},
			result.Value{Value: 800, Pooled: true},
		},
		"send lag": {
			steady(func(a *result.Arm) {
				a.SteadyRuns[0].Inflated = "p99"
				a.Steady.Inflated = "p99"
			}), Key{Name: metric.ResponseP99},
			result.Value{Value: 800, Pooled: true, Bound: result.AtMost},
		},
		"overloaded commits": {
			withFinding(steady(func(*result.Arm) {}), "v=a", result.SeverityOverload), Key{Name: metric.CommitP50},
			result.Value{Value: 100, Bound: result.AtLeast},
		},
		"run that achieved nothing": {
			steady(func(a *result.Arm) { a.SteadyRuns[0].AchievedPerS = 0 }), Key{Name: metric.Throughput},
			result.Value{Value: 100, Pooled: true},
		},
		"peak on a busy host": {
			resultOf(result.Arm{Closed: busyLevels}), Key{metric.Throughput, BestLevel},
			result.Value{Value: 50, Bound: result.AtLeast, Disturbed: true},
		},
		"sparse load": {outages, Key{metric.Outage, faultkind.LeaderKill}, result.Value{Value: 4e5, Bound: result.AtMost}},
		"open loop":   {open(func(*result.OpenPoint) {}), atRate, result.Value{Value: 200, Runs: []int{1, 2, 3}}},
		"open loop with a late generator": {
			open(func(p *result.OpenPoint) { p.Held = 0 }), atRate, result.Value{Value: 200, Runs: []int{1, 3}},
		},
		"open loop that fell behind": {
			open(func(p *result.OpenPoint) { *p = result.OpenPoint{OfferedPerS: 500, P50Us: 25_000, Runs: 1} }), atRate,
			result.Value{Value: 1000, Bound: result.AtLeast},
		},
		"open loop that was too far behind for a latency": {
			open(func(p *result.OpenPoint) { *p = result.OpenPoint{OfferedPerS: 500, Runs: 1} }), atRate,
			result.Value{Value: 200, Bound: result.AtLeast},
		},
		"disturbed row":  {exchange(0, 1), echo, result.Value{Value: 200, Undisturbed: 100}},
		"disturbed rows": {exchange(1, 1), echo, result.Value{Value: 200, Bound: result.AtMost, Disturbed: true}},
	} {
		got, _ := Tabulate(c.r).Arms[0].Value(c.key.Name, c.key.At)
		if w := c.want; !near(got.Value, w.Value) || !near(got.Undisturbed, w.Undisturbed) || got.Bound != w.Bound ||
			got.Pooled != w.Pooled || got.Disturbed != w.Disturbed || (w.Runs != nil && !slices.Equal(got.Runs, w.Runs)) {
			t.Errorf("%s: got %+v, want %+v", name, got, w)
		}
	}
}

func TestOnlyQuotableArmsHaveRatios(t *testing.T) {
	for severity, want := range map[result.Severity]struct {
		status result.Status
		ratios int
	}{
		result.SeverityOverload: {result.StatusOverloaded, 3},
		result.SeverityInvalid:  {result.StatusInvalid, 1},
		result.SeverityUnsafe:   {result.StatusUnsafe, 0},
	} {
		r := resultOf(steadyArm("v=a", 100, 101), steadyArm("v=b", 200, 201), steadyArm("v=c", 900, 901))
		table := Tabulate(withFinding(r, "v=c", severity))
		p50s := slices.DeleteFunc(table.Ratios, func(r result.Ratio) bool { return r.Metric != metric.ResponseP50 })
		if table.Status != want.status || table.Arm("v=c").Status != want.status || len(p50s) != want.ratios {
			t.Errorf("%s: got the status %s and %+v, want %+v", severity, table.Status, p50s, want)
		}
	}
}

// The host is four times as slow after v=c has left.
func TestArmThatLeftEarlyGainsNothingFromASlowerHost(t *testing.T) {
	r := resultOf(
		steadyArm("v=a", 100, 102, 101, 400, 404, 408),
		steadyArm("v=b", 111, 110, 112, 440, 448, 444),
		steadyArm("v=c", 200, 206, 202))
	r.Summary.Arms[2].SteadyRuns[1].Disturbed = true
	r.Summary.Sequential = &result.Sequential{}
	Decide(r)

	table := Tabulate(r)
	v, _ := table.Arm("v=c").Value(metric.ResponseP50, "")
	ratio, _ := table.Ratio(metric.ResponseP50, "", "v=a", "v=c")
	if math.Abs(ratio.Ratio-2) > 0.02 || v.UndisturbedDiffers() {
		t.Errorf("got %+v and %+v, want a ratio of 2, and about the same value in the undisturbed time", ratio, v)
	}
	checkAgreement(t, r)
}

func TestEffectsNeverAverageOverAnOverloadedArm(t *testing.T) {
	r := resultOf(
		steadyArm("batch=on,pipe=on", 100, 101, 102), steadyArm("batch=off,pipe=on", 101, 102, 103),
		steadyArm("batch=on,pipe=off", 200, 201, 202), steadyArm("batch=off,pipe=off", 9e4, 9e4, 9e4))
	effects, _ := Effects(withFinding(r, "batch=off,pipe=off", result.SeverityOverload))
	if len(effects) == 0 || effects[0].Axis != "pipe" || effects[0].Ratio > 2 {
		t.Errorf("got %+v, want pipe as the largest effect, with a ratio below 2", effects)
	}
}

// checkAgreement requires each ratio to be the quotient of its values, and the stored comparisons to quote the ratios.
func checkAgreement(t *testing.T, r *result.Result) {
	t.Helper()
	table := Tabulate(r)
	if _, err := json.Marshal(table); err != nil {
		t.Error(err)
	}

	for _, ratio := range table.Ratios {
		from, _ := table.Arm(ratio.From).ValueOrDetail(ratio.Metric, ratio.At)
		to, _ := table.Arm(ratio.To).ValueOrDetail(ratio.Metric, ratio.At)
		if ratio.Metric == metric.Errors {
			from.Value = max(from.Value, result.ErrorRateMin)
			to.Value = max(to.Value, result.ErrorRateMin)
		}
		if c := Comparison(ratio.Estimate); c.Ratio != to.Value/from.Value || c.Low > c.Ratio || c.High < c.Ratio {
			t.Errorf("got %+v for the values %v and %v", ratio, from.Value, to.Value)
		}
	}

	check := func(k Key, from, to string, e result.Estimate) {
		ratio, ok := table.Ratio(k.Name, k.At, from, to)
		if ok && (!near(e.Ratio, ratio.Ratio) || !near(orZero(e.Low), orZero(ratio.Low))) {
			t.Errorf("%s of %s and %s: got %+v, want the table's %+v", k, from, to, e, ratio)
		}
	}
	effects, _ := Effects(r)
	for _, e := range effects {
		check(Key{e.Metric, e.At}, e.Axis+"="+e.From, e.Axis+"="+e.To, e.Estimate)
	}
	if s := r.Summary.Sequential; s != nil {
		Decide(r)
		table = Tabulate(r)
		for _, p := range s.Pairs {
			check(Key{p.Metric, p.At}, p.From, p.To, p.Estimate)
		}
	}
}

func TestStoredResultsOfAllReleasesHaveATable(t *testing.T) {
	need.FullSuite(t)
	shallow, _ := filepath.Glob("../../reports/testdata/*/*/summary.json") // absent from a downloaded module
	deep, _ := filepath.Glob("../../reports/testdata/*/*/*/summary.json")
	for _, path := range slices.Concat(shallow, deep) {
		t.Run(filepath.Dir(path), func(t *testing.T) {
			r, err := result.Open(filepath.Dir(path))
			if err != nil {
				t.Fatal(err)
			}
			checkAgreement(t, r)
		})
	}
}

func BenchmarkTabulate64Arms(b *testing.B) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, budget := range []bool{false, true} {
		r := resultOf()
		for i := range sizeMax {
			var p50s []float64
			for range 10 {
				p50s = append(p50s, 100*math.Exp(0.1*random.NormFloat64()))
			}
			r.Summary.Arms = append(r.Summary.Arms, steadyArm(fmt.Sprintf("a=%d,b=%d", i/8, i%8), p50s...))
		}
		if budget {
			r.Summary.Sequential = &result.Sequential{Precision: 0.05, Metrics: DecisiveMetrics()}
			Decide(r)
		}

		b.Run(fmt.Sprint("budget=", budget), func(b *testing.B) {
			for b.Loop() {
				Tabulate(r)
			}
		})
	}
}
