package bench

import (
	"testing"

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
		held     Held
		sentence string
	}{
		"response.p99<50ms": {HeldYes, "steady phase: passed with 20ms"},
		"response.p99<15ms": {HeldNo, "steady phase: failed with 20ms"},
		"response.p99<30ms": {HeldNo, "steady phase: 20ms, but run 2: failed with 40ms"},
		"response.p99<22ms": {HeldNo, "steady phase: 20ms, but all operations pooled: failed with 24ms; " +
			"steady phase: 20ms, but run 2: failed with 40ms"},
		"throughput>50/s":            {HeldYes, "steady phase: passed with 200/s"},
		"outage[leader-kill]<150ms":  {HeldNo, "leader-kill: failed with 200ms"},
		"outage[leader-pause]<500ms": {HeldNo, "leader-pause: 400ms, but the median trial: failed with 800ms"},
		"outage[power-loss]<150ms": {
			HeldUnknown, "power-loss: inconclusive with 200ms over all of the time (undisturbed time: passed with 100ms)",
		},
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		held, sentences, err := threshold.CheckResult(r)
		if err != nil || held[0] != want.held || sentences[0] != "a: "+text+": "+want.sentence {
			t.Errorf("%s: got %q and error %v, want %q", text, sentences, err, want.sentence)
		}
	}
}
