package analysis

import (
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

func boundsOfP50(us float64) *result.RunLatencies {
	return &result.RunLatencies{ResponseUs: result.Quantiles{N: 1000, P50: &us}}
}

// waitingArm returns an arm whose runs have a p50 of about us. Waiting for a CPU can have added waitedUs.
func waitingArm(name string, us, waitedUs float64) result.Arm {
	arm := steadyArm(name, us-20, us, us+20, us-10, us+10)
	arm.Config = map[string]any{"interleave": "rounds"}
	arm.Steady.StallUs = 50_000
	arm.Steady.WithoutCPUWait = boundsOfP50(us - waitedUs)
	for i := range arm.SteadyRuns {
		run := &arm.SteadyRuns[i]
		run.WithoutCPUWait = boundsOfP50(*run.ResponseUs.P50 - waitedUs)
	}
	return arm
}

func TestOnlyAMaterialCPUWaitMarksAValue(t *testing.T) {
	for _, c := range []struct {
		us, waitedUs float64
		want         result.BoundCause
	}{
		{14_000, 1100, ""},
		{15_000, 1300, result.ByCPUWait},
		{120_000, 3500, ""},
		{120_000, 3700, result.ByCPUWait},
	} {
		arm := waitingArm("v=a", c.us, c.waitedUs)
		low := boundsOfP50(c.us - c.waitedUs)
		latency := arm.SteadyRuns[1].ResponseUs
		arm.Faults = []result.FaultSummary{
			{Kind: faultkind.RegionLoss, Under: &result.Steady{ResponseUs: latency, WithoutCPUWait: low}},
		}
		stepped := result.Arm{
			Steady: &result.Steady{ResponseUs: latency, WithoutCPUWait: low},
			SteadyRates: []result.SteadyStep{
				{Run: 1, RatePerS: 10, ResponseUs: latency, WithoutCPUWait: low},
				{Run: 1, RatePerS: 20, ResponseUs: latency, WithoutCPUWait: low},
			},
		}

		check := func(arm result.Arm, name, at string) {
			t.Helper()
			v, ok := Tabulate(resultOf(arm)).Arms[0].ValueOrDetail(name, at)
			if !ok || v.Cause != c.want || (v.Bound == result.AtMost) != (c.want != "") {
				t.Errorf("%+v: %s at %q has the bound %q by %q", c, name, at, v.Bound, v.Cause)
			}
		}
		check(arm, metric.ResponseP50, "")
		check(arm, metric.ResponseP50, faultkind.RegionLoss)
		check(stepped, metric.ResponseP50, "")
		check(stepped, metric.ResponseP50, AtRate(20))
		if c.us < 100_000 { // the commit latency is half as high, with the same wait
			check(arm, metric.CommitP50, "")
		}
	}
}

func TestArmsAreRankedOnlyBeyondTheirCPUWaits(t *testing.T) {
	for name, c := range map[string]struct {
		a, aWaited, b, bWaited float64
		want                   string
	}{
		"the wait explains the difference": {14_000, 500, 18_000, 4700, result.NotRanked},
		"so does an unmarked wait":         {6000, 0, 7000, 1100, result.NotRanked},
		"the wait can hide a difference":   {18_000, 4000, 18_000, 4000, result.NotRanked},
		"only the faster arm waited":       {14_000, 3000, 18_000, 0, "worse"},
		"a large difference":               {17_000, 4000, 28_000, 4000, "worse"},
		"short waits":                      {14_000, 500, 14_200, 700, "equivalent"},
	} {
		r := resultOf(waitingArm("v=a", c.a, c.aWaited), waitingArm("v=b", c.b, c.bWaited))
		ratio, _ := Tabulate(r).Ratio(metric.ResponseP50, "", "v=a", "v=b")
		if ratio.Outcome != c.want || (ratio.Unranked == CPUWaitReason) != (c.want == result.NotRanked) {
			t.Errorf("%s: got the outcome %q (%s), want %q", name, ratio.Outcome, ratio.Unranked, c.want)
		}
	}
}

func TestBudgetIsNotSpentOnWhatTheCPUWaitLeavesOpen(t *testing.T) {
	for _, noisy := range []bool{false, true} {
		r := resultOf(waitingArm("v=a", 14_000, 500), waitingArm("v=b", 18_000, 4700))
		r.Summary.Sequential = &result.Sequential{Metrics: []string{metric.ResponseP50}}
		if noisy { // more rounds may still show a larger difference
			*r.Summary.Arms[1].SteadyRuns[0].ResponseUs.P50 *= 2
			*r.Summary.Arms[1].SteadyRuns[1].ResponseUs.P50 /= 2
		}

		Decide(r)
		if pairs := r.Summary.Sequential.Pairs; len(pairs) != 1 || (len(Open(pairs)) == 1) != noisy {
			t.Errorf("noisy %v: got the pairs %+v", noisy, pairs)
		}
	}
}

func TestRunWithToleratedSendLagKeepsItsCPUWait(t *testing.T) {
	r := resultOf(waitingArm("v=a", 14_000, 500), waitingArm("v=b", 18_000, 4700))
	r.Summary.Arms[1].SteadyRuns[0].Inflated = "p50"
	r.Summary.Arms[1].SteadyRuns[1].Inflated = "p50"

	table := Tabulate(r)
	v, _ := table.Arms[1].Value(metric.ResponseP50, "")
	ratio, _ := table.Ratio(metric.ResponseP50, "", "v=a", "v=b")
	if v.Cause != result.BySendLag || ratio.Outcome != result.NotRanked {
		t.Errorf("got a bound by %q and the outcome %q, want the send lag and no ranking", v.Cause, ratio.Outcome)
	}
}

func TestGatesAllowForTheCPUWait(t *testing.T) {
	table := Tabulate(resultOf(waitingArm("v=a", 14_000, 500), waitingArm("v=b", 18_000, 4700)))
	if table.Status != result.StatusOK {
		t.Errorf("got the status %s, want a valid result", table.Status)
	}

	for text, want := range map[string]result.GateOutcome{
		"response.p50 < 19ms": result.GatePassed,
		"response.p50 < 15ms": result.GateInconclusive,
		"response.p50 < 13ms": result.GateFailed,
	} {
		thresholds, err := gate.ParseThresholds([]string{text})
		if err != nil {
			t.Fatal(err)
		}
		if got := gate.Check(table, thresholds).Checks[1]; got.Outcome != want {
			t.Errorf("%s: got %+v, want %s", text, got, want)
		}
	}

	a, _ := table.Arms[0].Value(metric.ResponseP50, "")
	b, _ := table.Arms[1].Value(metric.ResponseP50, "")
	if got := (gate.Pair{Base: a.Series, New: b.Series}).Check(0.1, stats.Rule{}); got.Outcome != result.GateInconclusive {
		t.Errorf("got %+v for a regression that the wait explains, want an inconclusive outcome", got)
	}
}
