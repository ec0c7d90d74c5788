package gate_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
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

	for text, want := range map[string]result.GateOutcome{
		"outage.p50<800ms":              result.GatePassed,
		"outage.p50<400ms":              result.GateFailed,
		"outage.max>600ms":              result.GatePassed,
		"outage.p95<800ms":              result.GateInconclusive,
		"response.p99<5ms":              result.GatePassed,
		"response.p99 < 4ms":            result.GateFailed,
		"leaderless.p50<1s":             result.GateInconclusive,
		"outage.p50[noop]<2ms":          result.GateFailed,
		"outage.p50[leader-kill]<800ms": result.GatePassed,
		"outage.p50[power-loss]<1s":     result.GateInconclusive,
		"outage<800ms":                  result.GatePassed,
		"outage[leader-kill]<400ms":     result.GateFailed,
	} {
		threshold, err := gate.ParseThreshold(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if got, explanation := check(threshold, arm); got != want || !strings.Contains(explanation, arm.Name) {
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
		if _, err := gate.ParseThreshold(text); err == nil {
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
		outcome result.GateOutcome
		message string
	}{
		"outage.p50<800ms":               {result.GateFailed, "a: outage.p50<800ms: power-loss: failed with 2600ms"},
		"outage.p50<3s":                  {result.GateInconclusive, "leader-pause: inconclusive (there is no value"},
		"outage.p50[power-loss]<3s":      {result.GatePassed, "power-loss: passed with 2600ms"},
		"leaderless.p50<1s":              {result.GateFailed, "power-loss: failed with 2500ms"},
		"leaderless.p50[leader-kill]<1s": {result.GatePassed, "leader-kill: passed with 300ms"},
		"response.p99<5ms":               {result.GateFailed, "run 2: failed with 7ms"},
		"response.p99<8ms":               {result.GatePassed, "8ms: passed"},
	} {
		threshold, err := gate.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, explanation := check(threshold, arm); got != want.outcome || !strings.Contains(explanation, want.message) ||
			strings.HasSuffix(explanation, "; ") { // run 3 has no samples, and must not add an empty message
			t.Errorf("%s: got outcome %s and message %q, want outcome %s and a message that contains %s", text, got,
				explanation, want.outcome, want.message)
		}
	}
}

// If a trial ends without a failover, only a lower bound of its outage is known.
func TestThresholdOnTrialsWithoutFailover(t *testing.T) {
	for _, c := range []struct {
		text                  string
		trialsWithoutFailover int
		want                  result.GateOutcome
	}{
		{"outage.max<5s", 1, result.GateFailed}, {"outage.max<9s", 1, result.GateInconclusive},
		{"outage.max>5s", 1, result.GatePassed}, {"outage.p50<5s", 1, result.GateInconclusive},
		{"outage.p50<5s", 3, result.GateFailed}, {"latency_debt.max<5", 3, result.GateInconclusive},
	} {
		threshold, err := gate.ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}
		outcome, explanation := check(threshold, result.Arm{Faults: []result.FaultSummary{
			{
				Kind:       faultkind.LeaderKill,
				Trials:     3,
				NoFailover: &result.NoFailover{Trials: c.trialsWithoutFailover, WithinMs: 7000},
			},
		}})
		if outcome != c.want || !strings.Contains(explanation, "without a failover") {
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
	for text, want := range map[string]result.GateOutcome{
		"outage.max<1s":   result.GateInconclusive,
		"outage.max>1s":   result.GateInconclusive,
		"outage.max<0.1s": result.GateFailed,
		"outage.max>0.1s": result.GatePassed,
	} {
		threshold, err := gate.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		if got, explanation := check(threshold, arm); got != want {
			t.Errorf("got the wrong outcome (message '%s'), want outcome %s", explanation, want)
		}
	}
}

func TestThroughputThreshold(t *testing.T) {
	armWithRunRates := func(rates ...float64) result.Arm {
		arm := result.Arm{Steady: &result.Steady{}}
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
		want result.GateOutcome
	}{
		{"throughput>1000/s", result.Arm{Steady: &result.Steady{AchievedPerS: 1001}}, result.GatePassed},
		{"throughput>1000/s", armWithRunRates(1000, 1000), result.GateFailed},
		{"throughput>1000/s", armWithRunRates(0, 900), result.GateFailed},
		{"throughput<1000/s", armWithRunRates(800, 900), result.GatePassed},
		{"throughput>1000/s", armWithRunRates(900, 1100, 1200), result.GateInconclusive},
		{"throughput>1000/s", armWithRunRates(999, 1200, 1200, 1200, 1200, 1200), result.GatePassed},
		{"throughput>1000/s", armWithRunRates(1001, 800, 800, 800, 800, 800), result.GateFailed},
		{"throughput>1000/s", closedLoopArm, result.GateFailed},
		{"throughput[proposers=64]>1000/s", closedLoopArm, result.GatePassed},
		{"service.p50[proposers=64]<1ms", closedLoopArm, result.GatePassed},
		{"service.p50<1ms", closedLoopArm, result.GateInconclusive},
		{"cpu<1s", closedLoopArm, result.GateInconclusive},
		{"throughput>700/s", generatorLimitedArm, result.GatePassed},
		{"throughput[knee]>1000/s", generatorLimitedArm, result.GateInconclusive},
		{"throughput<1000/s", generatorLimitedArm, result.GateInconclusive},
		{"throughput>700/s", flatArm, result.GatePassed},
		{"throughput>1000/s", flatArm, result.GateInconclusive},
		{"throughput>2000/s", flatArm, result.GateFailed},
	} {
		threshold, err := gate.ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}
		if got, explanation := check(threshold, c.arm); got != c.want {
			t.Errorf("got the wrong outcome (message '%s'), want outcome %s", explanation, c.want)
		}
	}
}
