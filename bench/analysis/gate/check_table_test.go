package gate_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

func TestThresholdJudgesTheTableAndKeepsTheOtherRules(t *testing.T) {
	p99 := func(us float64) result.Quantiles { return result.Quantiles{N: 1000, P99: &us} }
	outages := func(ms float64) result.Quantiles { return result.Quantiles{N: 3, P50: &ms} }
	arm := result.Arm{
		Name:   "a",
		Steady: &result.Steady{ResponseUs: p99(24_000)},
		SteadyRuns: []result.SteadyRun{
			{Run: 1, AchievedPerS: 100, ResponseUs: p99(10_000)}, {Run: 2, AchievedPerS: 400, ResponseUs: p99(40_000)},
		},
		Faults: []result.FaultSummary{
			{Kind: faultkind.LeaderKill, OutageMs: outages(100)},
			{Kind: faultkind.LeaderPause, OutageMs: outages(800)},
			{
				Kind:        faultkind.PowerLoss,
				OutageMs:    outages(100),
				Undisturbed: &result.UndisturbedTrials{OutageMs: outages(100)},
			},
		},
	}
	r := &result.Result{Summary: result.Summary{Verdict: result.VerdictOK, Arms: []result.Arm{arm}}}
	add := func(kind string, ms, disturbedMs float64) {
		r.Trials = append(r.Trials, result.Trial{Arm: "a", Kind: kind, OutageMs: ms, DisturbedMs: disturbedMs})
	}
	for _, ms := range []float64{100, 100, 800} {
		add(faultkind.LeaderKill, ms, 0)
		add(faultkind.LeaderPause, 900-ms, 0)
		add(faultkind.PowerLoss, ms, ms-100)
	}

	for text, want := range map[string]struct {
		held     result.GateOutcome
		sentence string
	}{
		"response.p99<50ms":          {result.GatePassed, "passed with 20ms"},
		"response.p99<15ms":          {result.GateFailed, "failed with 20ms"},
		"response.p99<30ms":          {result.GateFailed, "20ms, but run 2: failed with 40ms"},
		"response.p99<22ms":          {result.GateFailed, "20ms, but run 2: failed with 40ms"},
		"throughput>50/s":            {result.GatePassed, "passed with 200/s"},
		"outage[leader-kill]<150ms":  {result.GateFailed, "leader-kill: failed with 200ms"},
		"outage[leader-pause]<500ms": {result.GateFailed, "leader-pause: 400ms, but the median trial: failed with 800ms"},
		"outage[power-loss]<150ms": {
			result.GateInconclusive, "power-loss: inconclusive with 200ms (passed with 100ms in the undisturbed time)",
		},
	} {
		threshold, err := gate.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if held, line := checkResult(threshold, r); held != want.held || line != "a: "+text+": "+want.sentence {
			t.Errorf("%s: got %q, want %q", text, line, want.sentence)
		}
	}
}

// A limit between the bounds of a coarse outage is undecided. Bounds that are close do not weaken a threshold.
func TestThresholdOnCoarseOutage(t *testing.T) {
	for _, c := range []struct {
		lowMs     float64
		threshold string
		want      result.GateOutcome
	}{
		{100, "outage.p50<500ms", result.GatePassed},
		{100, "outage.p50<300ms", result.GateInconclusive},
		{100, "outage.p50>300ms", result.GateInconclusive},
		{100, "outage.p50<50ms", result.GateFailed},
		{395, "outage.p50<398ms", result.GateFailed},
	} {
		threshold, err := gate.ParseThreshold(c.threshold)
		if err != nil {
			t.Fatal(err)
		}

		got, line := check(threshold, result.Arm{Faults: []result.FaultSummary{{
			Kind:        faultkind.LeaderKill,
			Trials:      10,
			OutageMs:    result.Quantiles{N: 10, P50: new(400.0)},
			OutageLowMs: result.Quantiles{N: 10, P50: &c.lowMs},
		}}})
		if got != c.want {
			t.Errorf("between %v and 400 ms: got %s, want %s", c.lowMs, line, c.want)
		}
	}
}

func TestThresholdsSeparateReadsFromWrites(t *testing.T) {
	quantiles := func(us float64) result.Quantiles { return result.Quantiles{N: 1000, P99: &us} }
	mixed := result.Arm{
		Steady:     &result.Steady{ReadResponseUs: quantiles(500), WriteResponseUs: quantiles(3000)},
		SteadyRuns: []result.SteadyRun{{Run: 1, ReadResponseUs: quantiles(900), WriteResponseUs: quantiles(3000)}},
	}

	for text, want := range map[string]result.GateOutcome{
		"read_response.p99<1ms":   result.GatePassed,
		"read_response.p99<800us": result.GateFailed,
		"write_response.p99<1ms":  result.GateFailed,
		"write_response.p99.9<1s": result.GateInconclusive,
	} {
		threshold, err := gate.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, line := check(threshold, mixed); got != want {
			t.Errorf("got %s, want %s", line, want)
		}
		oneKind := result.Arm{Steady: &result.Steady{ResponseUs: quantiles(500)}}
		if threshold.MeasuredIn(analysis.Tabulate(resultOf(oneKind))) {
			t.Errorf("%s counts as measured without a mixed load", text)
		}
	}
}
