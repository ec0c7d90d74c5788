package bench

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestThresholds(t *testing.T) {
	pointerTo := func(v float64) *float64 { return &v }
	arm := result.Arm{
		Name:   "transport=tcp",
		Steady: &result.Steady{ResponseUs: result.Quantiles{N: 1000, P50: pointerTo(900), P99: pointerTo(4000)}},
		Faults: []result.FaultSummary{
			{Kind: "noop", OutageMs: result.Quantiles{N: 6, P50: pointerTo(3)}},
			{Kind: "leader-kill", OutageMs: result.Quantiles{N: 10, P50: pointerTo(420), Max: pointerTo(700)}},
		},
	}

	for text, want := range map[string]Held{
		"outage.p50<800ms":              HeldYes,
		"outage.p50<400ms":              HeldNo,
		"outage.max>600ms":              HeldYes,
		"outage.p95<800ms":              HeldUnknown,
		"response.p99<5ms":              HeldYes,
		"response.p99 < 4ms":            HeldNo,
		"leaderless.p50<1s":             HeldUnknown,
		"outage.p50[noop]<2ms":          HeldNo,
		"outage.p50[leader-kill]<800ms": HeldYes,
		"outage.p50[power-loss]<1s":     HeldUnknown,
		"outage<800ms":                  HeldYes,
		"outage[leader-kill]<400ms":     HeldNo,
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got, explanation := threshold.Check(arm); got != want || !strings.Contains(explanation, arm.Name) {
			t.Errorf("%s: got %s (%s), want %s", text, got, explanation, want)
		}
	}
}

// A misspelled or malformed threshold must not pass silently.
func TestMisspeltThresholdIsAnError(t *testing.T) {
	for _, text := range []string{
		"outgae.p50<1s", "outage.p42<1s", "outage.p50<soon",
		"outage.p50", "outage.p50<=1s", "outage.p50<0s",
		"outage.p50[power-los]<1s", "outage.p50[]<1s", "response.p50[power-loss]<1s",
		"response<1s", "throughput>1s", "throughput.p50>9/s", "throughput>0/s", "throughput[noop]>9/s",
		"cpu<20", "cpu.p50<20us", "allocations<3ms", "allocations<0", "latency_debt[proposers=1]<1", "fsyncs<2",
	} {
		if _, err := ParseThreshold(text); err == nil {
			t.Errorf("%q was accepted", text)
		}
	}
}

// A threshold passes only if it passes for every fault kind and run that it covers.
func TestThresholdChecksEveryFaultAndRun(t *testing.T) {
	quantiles := func(n int, v float64) result.Quantiles { return result.Quantiles{N: n, P50: &v, P99: &v} }
	arm := result.Arm{
		Name:   "a",
		Steady: &result.Steady{ResponseUs: quantiles(9000, 900)},
		SteadyRuns: []result.SteadyRun{{Run: 1, ResponseUs: quantiles(3000, 800)},
			{Run: 2, ResponseUs: quantiles(3000, 7000)}, {Run: 3}},
		Faults: []result.FaultSummary{
			{Kind: faultkind.LeaderKill, OutageMs: quantiles(10, 420), LeaderlessMs: quantiles(10, 300)},
			{Kind: faultkind.FollowerKill, OutageMs: quantiles(10, 4)}, // the cluster always had a leader
			{Kind: faultkind.PowerLoss, OutageMs: quantiles(10, 2600), LeaderlessMs: quantiles(10, 2500)},
			{Kind: faultkind.LeaderPause, OutageMs: result.Quantiles{N: 3}},
		},
	}

	for text, want := range map[string]struct {
		outcome Held
		message string
	}{
		"outage.p50<800ms":               {HeldNo, "a: outage.p50<800ms: power-loss: failed with 2600ms"},
		"outage.p50<3s":                  {HeldUnknown, "leader-pause: inconclusive, the sample is too small"},
		"outage.p50[power-loss]<3s":      {HeldYes, "power-loss: passed with 2600ms"},
		"leaderless.p50<1s":              {HeldNo, "power-loss: failed with 2500ms"},
		"leaderless.p50[leader-kill]<1s": {HeldYes, "leader-kill: passed with 300ms"},
		"response.p99<5ms":               {HeldNo, "run 2: failed with 7ms"},
		"response.p99<8ms":               {HeldYes, "steady phase: passed"},
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, explanation := threshold.Check(arm); got != want.outcome || !strings.Contains(explanation, want.message) ||
			strings.HasSuffix(explanation, "; ") { // run 3 has no samples, and must not add an empty message
			t.Errorf("%s: got outcome %s and message %q, want outcome %s and a message that contains %s", text, got,
				explanation, want.outcome, want.message)
		}
	}
}

// A threshold on a metric that the scenario does not measure is an error. Threshold.Possible reports this error before
// the run, and Threshold.CheckAll reports it after the run.
func TestThresholdOnUnmeasuredMetricIsAnError(t *testing.T) {
	faultFree := scenario.Default()
	faultFree.Name = "fault-free"
	withFaults := faultFree
	withFaults.Faults = []scenario.FaultPlan{
		{Kind: faultkind.LeaderKill, Trials: 1}, {Kind: faultkind.NoOp, Trials: 1},
		{Kind: faultkind.FollowerKill, Trials: 1}, {Kind: faultkind.Chaos, Trials: 1},
	}

	for text, wantMeasurable := range map[string][2]bool{ // measurable without faults, and with faults
		"response.p99<5ms":                 {true, true},
		"outage.p50<1s":                    {false, true},
		"outage.p50[power-loss]<1s":        {false, false},
		"leaderless.max[noop]<1ms":         {false, true},
		"outage.p50[follower-kill]<1s":     {false, true},
		"leaderless.p50[follower-kill]<1s": {false, false},
		"leaderless.p50[chaos]<1s":         {false, false},
		"latency_debt<5":                   {false, true},
		"latency_debt[follower-kill]<5":    {false, true},
		"cpu<20us":                         {false, false},
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		for i, s := range []scenario.Scenario{faultFree, withFaults} {
			if err := threshold.Possible(s); (err == nil) != wantMeasurable[i] || err != nil && !errors.Is(err, ErrNotMeasured) {
				t.Errorf("%s: Possible returned %v, want measurable = %v", text, err, wantMeasurable[i])
			}
		}
		arms := []result.Arm{{Name: "a", Steady: &result.Steady{}}}
		if _, _, err := threshold.CheckAll(arms); errors.Is(err, ErrNotMeasured) == wantMeasurable[0] {
			t.Errorf("%s on an arm without faults: CheckAll returned %v, want ErrNotMeasured only if the metric needs faults",
				text, err)
		}
	}
}

// If a trial ends without a failover, only a lower bound of its outage is known.
func TestThresholdOnTrialsWithoutFailover(t *testing.T) {
	for _, c := range []struct {
		text                  string
		trialsWithoutFailover int
		want                  Held
	}{
		{"outage.max<5s", 1, HeldNo}, {"outage.max<9s", 1, HeldUnknown}, {"outage.max>5s", 1, HeldYes},
		{"outage.p50<5s", 1, HeldUnknown}, {"outage.p50<5s", 3, HeldNo}, {"latency_debt.max<5", 3, HeldUnknown},
	} {
		threshold, err := ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}
		outcome, explanation := threshold.Check(result.Arm{Faults: []result.FaultSummary{
			{
				Kind:       faultkind.LeaderKill,
				Trials:     3,
				NoFailover: &result.NoFailover{Trials: c.trialsWithoutFailover, WithinMs: 7000},
			},
		}})
		if outcome != c.want || !strings.Contains(explanation, "no failover within 7 s") {
			t.Errorf("with no failover in %d of 3 trials: got the message '%s', want a no-failover message and outcome %s",
				c.trialsWithoutFailover, explanation,
				c.want)
		}
	}
}

// Earlier releases stored some outages incorrectly. If result.Open can recover only a lower bound for such an outage,
// it sets OutageLowerBound. A threshold is then inconclusive unless the lower bound already exceeds the limit.
func TestThresholdOnOutageLowerBound(t *testing.T) {
	outageMs := 500.0
	arm := result.Arm{Faults: []result.FaultSummary{
		{Kind: faultkind.LeaderKill, Trials: 1, OutageMs: result.Quantiles{N: 1, Max: &outageMs}, OutageLowerBound: true},
	}}
	for text, want := range map[string]Held{
		"outage.max<1s":   HeldUnknown,
		"outage.max>1s":   HeldUnknown,
		"outage.max<0.1s": HeldNo,
		"outage.max>0.1s": HeldYes,
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, explanation := threshold.Check(arm); got != want {
			t.Errorf("got the wrong outcome (message '%s'), want outcome %s", explanation, want)
		}
	}
}

func TestThroughputThreshold(t *testing.T) {
	armWithRunRates := func(rates ...float64) (arm result.Arm) {
		for _, rate := range rates {
			arm.SteadyRuns = append(arm.SteadyRuns, result.SteadyRun{AchievedPerS: rate})
		}
		return arm
	}

	closedLoopArm := result.Arm{Closed: []result.ClosedPoint{{Proposers: 1},
		{Proposers: 64, PerS: 9000, N: 9, P50Us: 700}}}
	maxRate := 800.0
	generatorLimitedArm := result.Arm{Saturation: &result.Saturation{
		Runs: []result.SaturationRun{{KneePerS: &maxRate, Bound: result.BoundGenerator}},
	}}
	flatArm := result.Arm{Saturation: &result.Saturation{
		Runs: []result.SaturationRun{{KneePerS: &maxRate, Bound: result.BoundSystem, FlatToPerS: 1600}},
	}}

	for _, c := range []struct {
		text string
		arm  result.Arm
		want Held
	}{
		{"throughput>1000/s", result.Arm{Steady: &result.Steady{AchievedPerS: 1001}}, HeldYes},
		{"throughput>1000/s", armWithRunRates(1000, 1000), HeldNo},
		{"throughput>1000/s", armWithRunRates(0, 900), HeldNo},
		{"throughput<1000/s", armWithRunRates(800, 900), HeldYes},
		{"throughput>1000/s", armWithRunRates(900, 1100, 1200), HeldUnknown},
		{"throughput>1000/s", armWithRunRates(999, 1200, 1200, 1200, 1200, 1200), HeldYes},
		{"throughput>1000/s", armWithRunRates(1001, 800, 800, 800, 800, 800), HeldNo},
		{"throughput>1000/s", closedLoopArm, HeldNo},
		{"throughput[proposers=64]>1000/s", closedLoopArm, HeldYes},
		{"service.p50[proposers=64]<1ms", closedLoopArm, HeldYes},
		{"service.p50<1ms", closedLoopArm, HeldUnknown},
		{"cpu<1s", closedLoopArm, HeldUnknown},
		{"throughput>700/s", generatorLimitedArm, HeldYes},
		{"throughput[knee]>1000/s", generatorLimitedArm, HeldUnknown},
		{"throughput<1000/s", generatorLimitedArm, HeldUnknown},
		{"throughput>700/s", flatArm, HeldYes},
		{"throughput>1000/s", flatArm, HeldUnknown},
		{"throughput>2000/s", flatArm, HeldNo},
	} {
		threshold, err := ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}
		if got, explanation := threshold.Check(c.arm); got != c.want {
			t.Errorf("got the wrong outcome (message '%s'), want outcome %s", explanation, c.want)
		}
	}
}

func TestThresholdReportsRequiredSampleSize(t *testing.T) {
	s := scenario.Default()
	s.Name, s.Runs, s.Load.Rate, s.Steady = "small", 3, 100, scenario.Duration(10*time.Second)
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 4}, {Kind: faultkind.NoOp, Trials: 1}}
	for text, want := range map[string]string{
		"outage<1s":        "",
		"outage.max<1s":    "",
		"response.p99<1s":  "",
		"throughput>1/s":   "",
		"outage.p95<1s":    "needs 72 trials of leader-kill per arm, and scenario small has 12; set --trials to 24",
		"outage[noop]<1s":  "needs 6 trials of noop",
		"response.p999<1s": "needs 3688 operations per arm, and scenario small has 3000; raise --duration",
	} {
		threshold, err := ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := threshold.Decidable(s); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
