package analysis

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

func TestEachBoundHasItsCause(t *testing.T) {
	levels := []result.ClosedPoint{{Proposers: 1, PerS: 100, P50Us: 9}, {Proposers: 8, PerS: 390, P50Us: 20}}
	one, eight := ClosedPoint(levels[0]), ClosedPoint(levels[1])
	driver := result.NewFinding(finding.DriverLimit, 0, finding.Values{"limit": 400})
	generator := result.NewFinding(finding.GeneratorLimit, 0, finding.Values{"clients": 1})
	saturated := result.NewFinding(finding.LoadLimited, 0, finding.Values{"clients": 8})
	unrecovered := result.NewFinding(finding.NotRecovered, 1, finding.Values{finding.Fault: faultkind.LeaderKill})
	lag := func(us float64, boundsOutage bool) result.Finding {
		values := finding.Values{"lag_us": us, finding.BoundsOutage: boundsOutage}
		return result.NewFinding(finding.LatencyInflated, 1, values)
	}

	for _, c := range []struct {
		finding result.Finding
		key     Key
		bound   result.Limit
		cause   result.BoundCause
	}{
		{driver, Key{metric.Throughput, eight}, result.AtLeast, result.ByClient},
		{driver, Key{metric.ServiceP50, eight}, result.AtMost, result.ByClient},
		{driver, Key{metric.Throughput, BestLevel}, result.AtLeast, result.ByClient},
		{driver, Key{metric.Throughput, one}, result.Exact, ""},
		{driver, Key{Name: metric.ResponseP50}, result.AtMost, result.ByClient},
		{driver, Key{metric.ResponseP50, FixedRate}, result.AtMost, result.ByClient},
		{driver, Key{metric.Throughput, Knee}, result.AtLeast, result.ByClient},
		{generator, Key{metric.Throughput, one}, result.AtLeast, result.ByClient},
		{generator, Key{metric.Throughput, eight}, result.Exact, ""},
		{generator, Key{metric.ServiceP50, one}, result.Exact, ""},
		{saturated, Key{metric.Throughput, eight}, result.AtLeast, result.ByClient},
		{unrecovered, Key{metric.LatencyDebt, faultkind.LeaderKill}, result.AtLeast, result.ByNoRecovery},
		{unrecovered, Key{metric.Outage, faultkind.LeaderKill}, result.Exact, ""},
		{lag(30_000, true), Key{metric.Outage, faultkind.LeaderKill}, result.AtMost, result.BySendLag},
		{lag(5000, true), Key{metric.Outage, faultkind.LeaderKill}, result.Exact, ""}, // material for another fault
		{lag(30_000, false), Key{metric.Outage, faultkind.LeaderKill}, result.Exact, ""},
	} {
		r := resultOf(result.Arm{
			Closed:     levels,
			Open:       []result.OpenPoint{{OfferedPerS: 300, AchievedPerS: 300, P50Us: 5}},
			Steady:     &result.Steady{OfferedPerS: 300, ResponseUs: result.Quantiles{P50: new(5.0)}},
			Saturation: &result.Saturation{Runs: []result.SaturationRun{{KneePerS: new(300.0), Bound: result.BoundSystem}}},
			Faults:     []result.FaultSummary{{Kind: faultkind.LeaderKill, OutageMs: result.Quantiles{Min: new(200.0)}}},
		})
		r.Trials = []result.Trial{{Kind: faultkind.LeaderKill, OutageMs: 200, LatencyDebtOpS: 3}}
		r.Summary.Findings = []result.Finding{c.finding}

		got, ok := Tabulate(r).Arms[0].Value(c.key.Name, c.key.At)
		if !ok || got.Bound != c.bound || got.Cause != c.cause {
			t.Errorf("%s, %s: got the bound %q by %q, want %q by %q", c.finding.Code, c.key, got.Bound, got.Cause, c.bound,
				c.cause)
		}
	}
}

func TestValueWithOneLateRunIsABoundAndKeepsItsRatio(t *testing.T) {
	r := resultOf(steadyArm("v=a", 100, 101, 102), steadyArm("v=b", 200, 202, 205))
	for i := range r.Summary.Arms {
		r.Summary.Arms[i].Config = map[string]any{"interleave": "rounds"}
		r.Summary.Arms[i].Steady.StallUs = 50_000
	}
	r.Summary.Arms[0].SteadyRuns[1].Inflated = "p50"

	table := Tabulate(r)
	v, _ := table.Arms[0].Value(metric.ResponseP50, "")
	ratio, _ := table.Ratio(metric.ResponseP50, "", "v=a", "v=b")
	if v.Bound != result.AtMost || v.Cause != result.BySendLag || v.Pooled || ratio.Low == nil || ratio.High == nil {
		t.Errorf("got %+v and %+v, want an upper bound by send lag, and an interval", v, ratio)
	}
}

func TestEveryRateOfAnOpenLoopHasRatiosThatWidenNoOther(t *testing.T) {
	arm := func(name string, factor float64) result.Arm {
		a := result.Arm{Name: name, Config: map[string]any{"capacity": map[string]any{}}}
		for _, x := range []float64{100 * factor, 102 * factor, 105 * factor} {
			a.ClosedRuns = append(a.ClosedRuns, []result.ClosedPoint{{Proposers: 4, PerS: x}})
			a.OpenRuns = append(a.OpenRuns, []result.OpenPoint{
				{OfferedPerS: 10, P50Us: x, Runs: 1, Held: 1}, {OfferedPerS: 20, P50Us: 2 * x, Runs: 1, Held: 1},
			})
		}
		a.Closed = result.ClosedMedians(a.ClosedRuns)
		a.Open = result.OpenMedians(a.OpenRuns)
		return a
	}
	r := resultOf(arm("v=a", 1), arm("v=b", 2))

	with := Tabulate(r)
	for _, at := range []string{FixedRate, "open,offered=20"} {
		if ratio, _ := with.Ratio(metric.ResponseP50, at, "v=a", "v=b"); !near(ratio.Ratio, 2) || ratio.Outcome != "worse" {
			t.Errorf("%s: got %+v, want twice the latency", at, ratio)
		}
	}

	for i := range r.Summary.Arms {
		r.Summary.Arms[i].Open = nil
	}
	if without := Tabulate(r); *without.Ratios[0].High != *with.Ratios[0].High {
		t.Errorf("the open loop widened %+v to %+v", without.Ratios[0], with.Ratios[0])
	}
}

func TestOpenLoopWithAnOmittedRunPassesNoLimit(t *testing.T) {
	arm := func(name string, lastHeld int) result.Arm {
		a := result.Arm{Name: name}
		for _, held := range []int{1, 1, 1, 1, lastHeld} {
			point := result.OpenPoint{OfferedPerS: 10, AchievedPerS: 10, P50Us: 100, Runs: 1, Held: held}
			a.OpenRuns = append(a.OpenRuns, []result.OpenPoint{point})
		}
		a.Open = result.OpenMedians(a.OpenRuns)
		return a
	}

	for lastHeld, want := range []result.GateOutcome{result.GateInconclusive, result.GatePassed} {
		table := Tabulate(resultOf(arm("v=a", 1), arm("v=b", lastHeld)))
		base, _ := table.Arms[0].Value(metric.ResponseP50, FixedRate)
		fresh, _ := table.Arms[1].Value(metric.ResponseP50, FixedRate)
		if got := (gate.Pair{Base: base.Series, New: fresh.Series}).Check(0.25, stats.Rule{}); got.Outcome != want {
			t.Errorf("got %+v, want the outcome %s", got, want)
		}
	}
}

func TestErrorsAreCompared(t *testing.T) {
	for name, c := range map[string]struct {
		tls, quic []int64 // unknown writes per trial
		want      stats.Outcome
	}{
		"in every trial":  {[]int64{0, 1, 0, 3, 2, 0}, []int64{900, 1100, 700, 950, 848, 1000}, stats.Worse},
		"none on a side":  {[]int64{0, 0, 0, 0, 0, 0}, []int64{900, 1100, 700, 950, 848, 1000}, stats.Worse},
		"in one burst":    {[]int64{0, 0, 0, 0, 0, 0}, []int64{0, 0, 4000, 0, 0, 0}, stats.Inconclusive},
		"none, no ratios": {[]int64{0, 0, 0, 0, 0, 0}, []int64{0, 0, 0, 0, 0, 0}, ""},
	} {
		faults := []result.FaultSummary{{Kind: faultkind.LeaderPause}}
		r := resultOf(result.Arm{Name: "v=tls", Faults: faults}, result.Arm{Name: "v=quic", Faults: faults})
		for i, n := range slices.Concat(c.tls, c.quic) {
			arm := r.Summary.Arms[i/len(c.tls)].Name
			r.Trials = append(r.Trials, result.Trial{Arm: arm, Kind: faultkind.LeaderPause, OK: 5000 - n, Unknown: n})
		}

		got, _ := Tabulate(r).Ratio(metric.Errors, faultkind.LeaderPause, "v=tls", "v=quic")
		if stats.Outcome(got.Outcome) != c.want {
			t.Errorf("%s: got %+v, want the outcome %q", name, got, c.want)
		}
		checkAgreement(t, r)
	}
}

func TestTableHasTheGateOfItsResult(t *testing.T) {
	r := resultOf(steadyArm("v=a", 100, 101, 102))
	if g := Tabulate(r).Gate; g != nil {
		t.Errorf("got %+v without thresholds", g)
	}

	r.Scenario = []byte("name: old\nthresholds:\n  - response.p50<50us\n")
	if g := Tabulate(r).Gate; g == nil || g.Outcome != result.GateFailed {
		t.Errorf("got %+v, want the failed threshold of a result that stores no outcome", g)
	}

	r.Summary.Gate = &result.Gate{Outcome: result.GatePassed, Checks: []result.Check{{Outcome: result.GatePassed}}}
	if g := Tabulate(r).Gate; g.Outcome != result.GatePassed {
		t.Errorf("got %+v, want the stored outcome", g)
	}

	r.Summary.Verdict = result.VerdictInvalid
	if g := Tabulate(r).Gate; g.Outcome != result.GateInconclusive {
		t.Errorf("got %+v, want no pass in a result that turned out to be invalid", g)
	}

	r.Summary.Gate.Outcome = result.GateInconclusive // by another check
	if g := Tabulate(r).Gate; g.Checks[0].Outcome != result.GateInconclusive {
		t.Errorf("got %+v, want no check that passes in an invalid result", g)
	}
}

func TestDriverBoundsTheStepsThatReachItsLimit(t *testing.T) {
	latencies := result.Quantiles{P50: new(5.0)}
	r := resultOf(result.Arm{
		Steady: &result.Steady{OfferedPerS: 300, ResponseUs: latencies},
		SteadyRates: []result.SteadyStep{
			{Run: 1, RatePerS: 100, ResponseUs: latencies},
			{Run: 1, RatePerS: 900, ResponseUs: latencies},
		},
	})
	r.Summary.Findings = []result.Finding{result.NewFinding(finding.DriverLimit, 0, finding.Values{"limit": 1000})}

	bounds := map[string]result.Limit{AtRate(100): result.Exact, AtRate(900): result.AtMost, "": result.AtMost}
	for at, want := range bounds {
		if got, ok := Tabulate(r).Arms[0].Value(metric.ResponseP50, at); !ok || got.Bound != want {
			t.Errorf("at %q: got %+v, want the bound %q", at, got, want)
		}
	}
}
