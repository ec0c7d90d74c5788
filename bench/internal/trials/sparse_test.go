package trials

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

// readsWithWritesAt returns the default trial's observations under a load that writes only at the given times.
func readsWithWritesAt(writes ...time.Duration) observe.Observations {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		delayDuringOutage(e)
		if !slices.Contains(writes, e.Intended) {
			e.Kind = loadgen.Get
		}
	})
	return observe.New(entries, failoverEvents(), steadyBaseline)
}

func TestSparseWritesBoundTheOutage(t *testing.T) {
	gaveUp := leaderKillTrial()
	gaveUp.gaveUp = true

	for name, c := range map[string]struct {
		trial        trialRecord
		writes       []time.Duration
		outage, idle float64
		finding      result.FindingCode
	}{
		"a write waits for the failover": {
			trial:  leaderKillTrial(),
			writes: []time.Duration{700 * ms, 1300 * ms, 1900 * ms, 2500 * ms},
			outage: 699.5,
			idle:   599.5,
		},
		"the longest gap follows the failover": {
			trial:  leaderKillTrial(),
			writes: []time.Duration{900 * ms, 1100 * ms, 2400 * ms},
			outage: 1000.5,
			idle:   700.5,
		},
		"the load ends in the longest gap": {
			trial:  leaderKillTrial(),
			writes: []time.Duration{900 * ms, 1100 * ms},
			outage: 1600,
			idle:   1300,
		},
		"no write follows the fault": {
			trial:   leaderKillTrial(),
			writes:  []time.Duration{900 * ms},
			outage:  2099.5,
			idle:    2099.5,
			finding: finding.OutageUnobserved,
		},
		"no write tests the new leader in time": {
			trial:   gaveUp,
			writes:  []time.Duration{900 * ms, 2500 * ms},
			outage:  1600,
			idle:    1599.5,
			finding: finding.OutageUnobserved,
		},
	} {
		row, odd := assess(readsWithWritesAt(c.writes...), c.trial, observe.Clock{})
		if row.OutageMs != c.outage || row.OutageIdleMs != c.idle || row.NoFailoverMs != 0 {
			t.Errorf("%s: got an outage of %v ms, of which %v ms are idle, and no failover within %v ms; want %v, %v and 0",
				name, row.OutageMs, row.OutageIdleMs, row.NoFailoverMs, c.outage, c.idle)
		}
		if row.ReadOutageIdleMs > 2 {
			t.Errorf("%s: got %v idle ms in the read outage, want the reads to resolve it", name, row.ReadOutageIdleMs)
		}

		odd = slices.DeleteFunc(odd, func(f result.Finding) bool { return f.Code == finding.RecoveryUnknown })
		if (c.finding == "" && len(odd) > 0) || (c.finding != "" && (len(odd) != 1 || odd[0].Code != c.finding)) {
			t.Errorf("%s: got findings %v, want %q", name, odd, c.finding)
		}
	}
}

func TestOnlyCoarseMedianOutageGetsAWarning(t *testing.T) {
	var arm experiment.Arm
	for kind, idleMs := range map[string][]float64{
		faultkind.LeaderKill: {100, 100, 0},
		faultkind.PowerLoss:  {100, 5, 5},
		faultkind.NoOp:       {300, 300, 300},
	} {
		arm.Scenario.Faults = append(arm.Scenario.Faults, scenario.FaultPlan{Kind: kind})
		for _, idle := range idleMs {
			arm.Trials = append(arm.Trials, result.Trial{Kind: kind, OutageMs: 300, OutageIdleMs: idle})
		}
	}

	faults := New(&experiment.Experiment{Arms: []*experiment.Arm{&arm}}).faults(&arm)
	for _, f := range faults {
		if f.Kind == faultkind.LeaderKill && (*f.OutageLowMs.Min != 200 || *f.OutageLowMs.Max != 300) {
			t.Errorf("got the lower bounds %v, want 200 to 300 ms", f.OutageLowMs)
		}
	}

	found := observe.CoarseOutages(arm.Trials, faults)
	if len(found) != 1 || found[0].Values["kind"] != faultkind.LeaderKill || found[0].Values["low_ms"] != 200.0 {
		t.Errorf("got %v, want one warning, about leader-kill, with a lower bound of 200 ms", found)
	}
}
