package validity

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

type (
	findings = []result.Finding
	values   = finding.Values
)

const hour = scenario.Duration(time.Hour)

func one(code result.FindingCode, v values) findings { return findings{result.NewFinding(code, 1, v)} }

// drifts returns latency drift in each of the first n runs.
func drifts(n int) (all findings) {
	for run := range n {
		all = append(all, result.NewFinding(finding.LatencyDrift, run+1, nil))
	}
	return all
}

func rounds(s scenario.Scenario, n int) Conditions { return Conditions{Scenario: s, Rounds: n} }

// outage returns the conditions of an experiment with leader kills and a control.
func outage(s scenario.Scenario, ms float64) Conditions {
	return Conditions{
		Scenario: s,
		Faults: []result.FaultSummary{
			{Kind: faultkind.NoOp, Trials: 1, OutageMs: result.Quantiles{P50: new(5.0)}},
			{Kind: faultkind.LeaderKill, Trials: 6, OutageMs: result.Quantiles{P50: &ms}},
		},
	}
}

func TestSeverityOfFindingsUnderEachCondition(t *testing.T) {
	var plain, optional, tolerant scenario.Scenario
	optional.Trial.RecoveryOptional = true
	tolerant.Load.LagTolerance = scenario.Duration(2 * time.Millisecond)
	budget := scenario.Scenario{Budget: hour}
	lab := scenario.Scenario{Budget: hour, Placement: scenario.PlacementNetns}
	testbedInLab := scenario.Scenario{Budget: hour, Placement: scenario.PlacementTestbed}
	testbedInLab.Link.Delay = scenario.Duration(time.Millisecond)
	search := scenario.Scenario{Safety: &scenario.Safety{}}
	partitions := search
	partitions.Faults = []scenario.FaultPlan{{Kind: "leader-isolate"}}
	late := one(finding.GeneratorLate, values{"lag_us": 1400})
	behind := one(finding.RateNotAchieved, nil)
	missed := observe.As(result.SeverityInvalid, one(finding.ReadsMissed, nil)...)

	for _, c := range []struct {
		name       string
		conditions Conditions
		findings   findings
		want       string
	}{
		{"lost write", Conditions{}, one(finding.WritesLost, nil), "writes-lost/unsafe"},
		{"safety search", Conditions{Scenario: search}, append(one(finding.KeysSkipped, nil), late...),
			"keys-skipped/invalid"},
		{"no leader deposed", Conditions{Scenario: partitions}, one(finding.DeposedUntested, nil),
			"deposed-untested/invalid"},
		{"no partition asked for", Conditions{Scenario: search}, one(finding.DeposedUntested, nil),
			"deposed-untested/warning"},
		{"no pipeline tested", Conditions{Scenario: search}, one(finding.PipelineUntested, nil), "pipeline-untested/invalid"},
		{"search under a daemon", Conditions{Scenario: search}, one(finding.ProcessesUnknown, nil),
			"processes-unknown/invalid"},
		{"skipped keys", Conditions{}, one(finding.KeysSkipped, nil), "keys-skipped/warning"},
		{"maintenance", Conditions{}, one(finding.MaintenanceFailed, nil), "maintenance-failed/invalid"},
		{"maintenance after a fault", Conditions{}, one(finding.MaintenanceFailed, values{finding.AfterFault: true}),
			"maintenance-failed/warning"},
		{"no fsync", Conditions{}, one(finding.DurabilityNone, nil), "durability-none/warning"},
		{"require_stable", Conditions{Scenario: scenario.Scenario{RequireStable: true}}, one(finding.DurabilityNone, nil),
			"durability-none/invalid"},
		{"misses", Conditions{}, missed, "reads-missed/invalid"},
		{"misses of shed writes", Conditions{}, append(one(finding.NotAcknowledged, values{"shed": 9}), missed...),
			"not-acknowledged/overload reads-missed/warning"},
		{"leader returned", Conditions{}, one(finding.OldLeaderReturned, nil), "old-leader-returned/note"},
		{"leader returned in a container", Conditions{},
			append(one(finding.OldLeaderReturned, nil), one(finding.ProcessesUnknown, nil)...),
			"old-leader-returned/invalid processes-unknown/warning"},

		{"no recovery", outage(plain, 200), one(finding.NotRecovered, nil), "not-recovered/invalid"},
		{"optional recovery", outage(optional, 200), one(finding.NotRecovered, nil), "not-recovered/warning"},
		{"unsettled after a trial", outage(optional, 200), one(finding.NotSettled, values{"done": 1}), "not-settled/warning"},
		{"unsettled before any trial", rounds(optional, 1), one(finding.NotSettled, values{"done": 0}),
			"not-settled/invalid"},
		{"no leader with optional recovery", outage(optional, 200), one(finding.NoNewLeader, nil), "no-new-leader/invalid"},
		{"drift with optional recovery", outage(optional, 200), drifts(1), "latency-drift/warning"},

		{"drift in a long run", rounds(scenario.Scenario{Steady: hour}, 1), drifts(1), "latency-drift/warning"},
		{"drift without a budget", rounds(plain, 12), drifts(1), "latency-drift/invalid"},
		{"drift in the only round", Conditions{Scenario: budget}, drifts(1), "latency-drift/invalid"},
		{"drift in one of two rounds", rounds(budget, 2), drifts(1), "latency-drift/warning"},
		{"drift in two of eight rounds", rounds(budget, 8), drifts(2), "latency-drift/warning latency-drift/warning"},
		{"drift in one of six rounds in slices", rounds(scenario.Scenario{Interleave: "slices"}, 6), drifts(1),
			"latency-drift/warning"},
		{"drift in one of three paired whole runs", rounds(scenario.Scenario{Interleave: "rounds"}, 3), drifts(1),
			"latency-drift/warning"},
		{"drift in one of four whole runs", rounds(scenario.Scenario{Interleave: "runs"}, 4), drifts(1),
			"latency-drift/invalid"},
		{"drift in two of three rounds", rounds(budget, 3), drifts(2), "latency-drift/invalid latency-drift/invalid"},
		{"growing queue in one round", rounds(budget, 12), one(finding.LatencyDrift, values{finding.Backlog: true}),
			"latency-drift/invalid"},
		{"drift in one round, and in two disturbed ones", rounds(budget, 4), append(drifts(1),
			result.NewFinding(finding.LatencyDrift, 2, values{finding.Undisturbed: finding.Absent}),
			result.NewFinding(finding.LatencyDrift, 3, values{finding.Undisturbed: finding.Unknown})),
			"latency-drift/warning latency-drift/warning latency-drift/warning"},
		{"drift in the lab", rounds(lab, 12), drifts(1), "latency-drift/invalid"},
		{"drift of a testbed in the lab", rounds(testbedInLab, 12), drifts(1), "latency-drift/invalid"},

		{"late generator", Conditions{}, late, "generator-late/invalid"},
		{"tolerated lag", Conditions{Scenario: tolerant}, late, "latency-inflated/warning"},
		{"lag small for the outage", outage(plain, 200), late, "latency-inflated/warning"},
		{"lag and another failure", outage(plain, 200), append(one(finding.NoNewLeader, nil), late...),
			"no-new-leader/invalid generator-late/invalid"},
		{"inflated tail", Conditions{}, one(finding.LatencyInflated, values{"lag_us": 1400}), "latency-inflated/warning"},
		{"lag material for the outage", outage(plain, 200), one(finding.LatencyInflated, values{"lag_us": 30_000}),
			"latency-inflated/warning"},
		{"material lag and another failure", outage(plain, 200),
			append(one(finding.NoNewLeader, nil), one(finding.LatencyInflated, values{"lag_us": 30_000})...),
			"no-new-leader/invalid generator-late/invalid"},

		{"missed rate", rounds(budget, 12), behind, "rate-not-achieved/overload"},
		{"rate nearly met in one round", rounds(budget, 12),
			one(finding.RateNotAchieved, values{"achieved_per_s": 970, "offered_per_s": 1000}), "rate-not-achieved/warning"},
		{"growing queue", Conditions{}, append(drifts(1), behind...), "latency-drift/overload rate-not-achieved/overload"},
		{"missed rate and late generator", Conditions{}, append(behind[:1:1], late...),
			"rate-not-achieved/invalid generator-late/invalid"},
	} {
		before := observe.Copies(c.findings)
		var got []string
		for _, f := range Judge(c.findings, c.conditions) {
			got = append(got, fmt.Sprintf("%s/%s", f.Code, f.Severity))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
		if !reflect.DeepEqual(c.findings, before) {
			t.Errorf("%s: Judge changed its argument to %v", c.name, c.findings)
		}
	}
}
