package gate_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

func TestBoundFromBusyHostCannotFailThreshold(t *testing.T) {
	latency := func(us float64) result.Quantiles { return result.Quantiles{N: 1000, P50: &us} }
	bound := result.Arm{
		Steady: &result.Steady{ResponseUs: latency(27118), CommitUs: latency(20_000), Disturbed: true, DiskBytes: 2 << 20},
		Closed: []result.ClosedPoint{{Proposers: 1, PerS: 1000, N: 1000, Disturbed: true}},
		Faults: []result.FaultSummary{{Kind: faultkind.LeaderKill, OutageMs: latency(300), Disturbed: true}},
	}

	oneBusyRun := result.Arm{
		Steady: &result.Steady{ResponseUs: latency(1000)},
		SteadyRuns: []result.SteadyRun{
			{Run: 1, ResponseUs: latency(1000)}, {Run: 2, ResponseUs: latency(27118), Disturbed: true},
		},
	}

	for _, c := range []struct {
		arm  result.Arm
		text string
		want result.GateOutcome
	}{
		{bound, "response.p50<5ms", result.GateInconclusive}, {bound, "response.p50<50ms", result.GatePassed},
		{bound, "response.p50>5ms", result.GateInconclusive}, {bound, "commit.p50<5ms", result.GateInconclusive},
		{bound, "outage.p50<200ms", result.GateInconclusive},
		{bound, "throughput[proposers=1]>2000/s", result.GateInconclusive},
		{bound, "disk_use<1MiB", result.GateFailed},
		{oneBusyRun, "response.p50<50ms", result.GatePassed},
		{oneBusyRun, "response.p50<5ms", result.GateInconclusive}, {oneBusyRun, "response.p50<500us", result.GateFailed},
	} {
		threshold, err := gate.ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}
		if got, sentence := check(threshold, c.arm); got != c.want || strings.Contains(sentence, "0000000") ||
			!strings.Contains(sentence, ": "+string(c.want)+" with ") {
			t.Errorf("%s: got %q, want %s, with rounded numbers", c.text, sentence, c.want)
		}
	}
}

func TestThresholdPassesOnAllOfTheTimeAndFailsOnTheUndisturbedTime(t *testing.T) {
	q := func(v float64) result.Quantiles { return result.Quantiles{N: 1000, P99: &v, Max: &v} }
	steady := func(seconds float64, whole result.Quantiles, runs ...result.SteadyRun) result.Arm {
		return result.Arm{
			SteadyRuns: runs,
			Steady: &result.Steady{
				DurationS:    seconds,
				DisturbedS:   seconds - 10,
				OfferedPerS:  1000,
				AchievedPerS: 900,
				ResponseUs:   q(2000),
				Whole:        &result.RunLatencies{ResponseUs: whole},
			},
		}
	}

	run := result.SteadyRun{ResponseUs: q(2000), Whole: &result.RunLatencies{ResponseUs: q(1e5)}}
	writes := steady(20, q(1e5))
	writes.Config = map[string]any{"load": map[string]any{"read_share": 0.0}}

	fast := []result.ClosedPoint{{PerS: 1000, N: 1000, P50Us: 2000}}
	slow := []result.ClosedPoint{{PerS: 100, N: 1000, P50Us: 1e5, Disturbed: true}}
	closed := result.Arm{Closed: fast, ClosedRuns: [][]result.ClosedPoint{slow, fast, slow}}
	search := result.SaturationRun{KneePerS: new(1000.0), WholePerS: new(100.0), Bound: result.BoundSystem}
	knee := result.Arm{Saturation: &result.Saturation{Runs: []result.SaturationRun{search}}}
	kills := result.Arm{Faults: []result.FaultSummary{
		{Kind: faultkind.LeaderKill, OutageMs: q(100), Undisturbed: &result.UndisturbedTrials{OutageMs: q(2)}},
	}}
	fewKills := result.Arm{Faults: []result.FaultSummary{{
		Kind:        faultkind.LeaderKill,
		OutageMs:    result.Quantiles{N: 72, P95: new(100.0)},
		Undisturbed: &result.UndisturbedTrials{OutageMs: result.Quantiles{N: 71, P90: new(50.0), Max: new(150.0)}},
	}}}

	for name, c := range map[string]struct {
		arm                         result.Arm
		metric                      string
		passes, inconclusive, fails string // limits; empty if no limit has that outcome
	}{
		"steady":          {steady(20, q(1e5)), "response.p99<", "200ms", "60ms", "1ms"},
		"reversed":        {steady(20, q(1e5)), "response.p99>", "1ms", "60ms", "200ms"},
		"only writes":     {writes, "write_response.p99<", "200ms", "60ms", "1ms"},
		"10 s of an hour": {steady(3600, q(1e5)), "response.p99<", "200ms", "1ms", ""},
		"not stored":      {steady(20, result.Quantiles{}), "response.p99<", "", "200ms", "1ms"},
		"stored per run":  {steady(20, result.Quantiles{}, run, run), "response.p99<", "200ms", "60ms", "1ms"},
		"open-loop rate":  {steady(20, q(1e5)), "throughput>", "800/s", "950/s", "1100/s"},
		"closed rate":     {closed, "throughput>", "50/s", "500/s", "2000/s"},
		"closed latency":  {closed, "service.p50<", "200ms", "60ms", "1ms"},
		"knee":            {knee, "throughput>", "50/s", "500/s", "2000/s"},
		"71 of 72 trials": {fewKills, "outage.p95<", "200ms", "60ms", "40ms"},
		"71, reversed":    {fewKills, "outage.p95>", "", "120ms", "200ms"},
		"outage":          {kills, "outage.max<", "200ms", "60ms", "1ms"},
	} {
		for want, limit := range map[result.GateOutcome]string{
			result.GatePassed: c.passes, result.GateInconclusive: c.inconclusive, result.GateFailed: c.fails,
		} {
			if limit == "" {
				continue
			}
			threshold, err := gate.ParseThreshold(c.metric + limit)
			if err != nil {
				t.Fatal(err)
			}
			if got, sentence := check(threshold, c.arm); got != want {
				t.Errorf("%s: got %q, want %s", name, sentence, want)
			}
		}
	}
}

func TestLimitOfTheLoadBoundsResponseAndServiceTimes(t *testing.T) {
	q := result.Quantiles{N: 1000, P99: new(80e3)}
	for _, c := range []struct {
		limited bool
		text    string
		want    result.GateOutcome
		reason  string
	}{
		{true, "service.p99<5ms", result.GateInconclusive, "host or link may be the limit"},
		{true, "response.p99<5ms", result.GateInconclusive, "host or link may be the limit"},
		{true, "service.p99<90ms", result.GatePassed, ""},
		{true, "commit.p99<5ms", result.GateFailed, ""},
		{false, "service.p99<5ms", result.GateFailed, ""},
		{false, "response.p99<5ms", result.GateInconclusive, "was late"},
	} {
		threshold, err := gate.ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}

		steady := &result.Steady{ResponseUs: q, ServiceUs: q, CommitUs: q, Inflated: "p50", LoadLimited: c.limited}
		if got, sentence := check(threshold, result.Arm{Steady: steady}); got != c.want ||
			!strings.Contains(sentence, c.reason) {
			t.Errorf("%+v: got %q", c, sentence)
		}
	}
}
