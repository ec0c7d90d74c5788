package bench

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// TestDiskFaultsEndToEnd injects a leader disk stall, a slow leader disk and a power loss into real processes.
func TestDiskFaultsEndToEnd(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	s := toyScenario(t)
	s.Load.Rate, s.DiskStallMax = 300, scenario.StallLimit(300*time.Millisecond)
	s.Trial.Watch = scenario.Duration(700 * time.Millisecond)
	s.Faults = []scenario.FaultPlan{
		{Kind: faultkind.LeaderDiskStall, Trials: 1}, {Kind: faultkind.LeaderDiskSlow, Trials: 1},
		{Kind: faultkind.PowerLoss, Trials: 1},
	}
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           dir,
		Executable:    executable(t),
		CalibrateEach: 40 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}

	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity)
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 ||
		arm.Safety.Checkable != arm.Safety.Acked {
		t.Errorf("got verdict %s and safety report %+v, want all acknowledged writes verified and none lost",
			outcome.Summary.Verdict, arm.Safety)
	}
	if leftover := processesIn(t, dir); len(leftover) > 0 {
		t.Errorf("got leftover processes %q, want none", leftover)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	armName := arm.Name
	if !r.Manifest.FaultPorts || r.Manifest.Durability[armName] != result.DurabilityFsync || arm.Durability != "fsync" ||
		r.Manifest.Storage == "" || r.Manifest.Storage != r.Calibration.Storage.Verdict {
		t.Errorf("got manifest %+v and durability %q; want fault injection enabled, fsync and the calibrated storage verdict",
			r.Manifest,
			arm.Durability)
	}

	checkDiskFaultTrials(t, r)
	checkPowerLoss(t, r)
}

// By default, the leader replies without waiting for its own fsync. This test makes it wait, so that the response time
// shows whether the fault really slows the disk down.
func TestSlowDiskDelaysRepliesIfLeaderWaitsForSync(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	s := toyScenario(t)
	s.Raft.AwaitLeaderSync, s.Trial.Watch = true, scenario.Duration(700*time.Millisecond)
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderDiskSlow, Trials: 1}}
	o := Options{Scenario: s, Dir: dir, Executable: executable(t), CalibrateEach: 40 * ms}
	if _, err := Run(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	checkSlowDisk(t, r, 20_000)
}

// trialOf returns the first trial of a fault kind, and the summary of that kind.
func trialOf(t *testing.T, r *result.Result, kind string) (result.Trial, result.FaultSummary) {
	t.Helper()
	for i, trial := range r.Trials {
		for _, f := range r.Summary.Arms[0].Faults {
			if trial.Kind == kind && f.Kind == kind {
				return r.Trials[i], f
			}
		}
	}
	t.Fatalf("no trial of %s", kind)
	return result.Trial{}, result.FaultSummary{}
}

// checkDiskFaultTrials checks the trials with a stalled and with a slow leader disk.
func checkDiskFaultTrials(t *testing.T, r *result.Result) {
	t.Helper()
	stallTrial, summary := trialOf(t, r, faultkind.LeaderDiskStall)
	// The exact time at which the leader steps down is not checked here, because on a busy host the stalled sync may start
	// long before the fault is recorded, or an election may be in progress. TestLeadershipIsTransferredIfCompactionHangs
	// and related tests check that time with a virtual clock.
	if stallTrial.CommitUs < stallTrial.InjectUs || stallTrial.ElectUs < stallTrial.InjectUs || stallTrial.OutageMs <= 0 {
		t.Errorf("got trial %+v, want a new leader after the disk stalls", stallTrial)
	}
	if summary.Under == nil || summary.Under.OK == 0 {
		t.Errorf("got %+v, want client statistics during the disk fault", summary.Under)
	}
	checkSlowDisk(t, r, 0)
}

func checkSlowDisk(t *testing.T, r *result.Result, medianMinUs float64) {
	t.Helper()
	slowDiskTrial, summary := trialOf(t, r, faultkind.LeaderDiskSlow)
	if slowDiskTrial.CommitUs >= 0 { // a busy host caused a leader change, so the slow disk was no longer the leader's
		t.Logf("skipping the latency check because the leader changed in trial %+v", slowDiskTrial)
	} else if slowDiskTrial.HealUs-slowDiskTrial.InjectUs < 700_000 || summary.Under == nil ||
		summary.Under.ResponseUs.P50 == nil ||
		*summary.Under.ResponseUs.P50 < medianMinUs {
		t.Errorf("got trial %+v and client statistics %+v, want a 0.7 s fault and a median latency >= %.0f µs", slowDiskTrial,
			summary.Under, medianMinUs)
	}
}

func checkPowerLoss(t *testing.T, r *result.Result) {
	t.Helper()
	powerLossTrial, summary := trialOf(t, r, faultkind.PowerLoss)
	if powerLossTrial.Terms < 1 || powerLossTrial.FirstWriteUs <= powerLossTrial.HealUs || powerLossTrial.OutageMs < 700 {
		t.Errorf("got trial %+v, want an outage of at least 700 ms and a successful write after power returns",
			powerLossTrial)
	}

	phases := summary.PhasesMs
	if phases[result.PhaseFirstWrite].N != 1 || phases[result.PhaseDetect].N != 0 || summary.Under != nil {
		t.Errorf("got %+v, want a first-write phase, no detection phase and no statistics during the fault", summary)
	}

	killedNodes := map[uint64]bool{}
	for _, e := range r.Events {
		if e.Kind == "kill" {
			killedNodes[e.Node] = true
		}
	}
	if len(killedNodes) != 3 {
		t.Errorf("got kill events for nodes %v, want all three nodes", killedNodes)
	}
}
