package bench

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// TestProcessFaultsEndToEnd runs one trial of each process fault, except the leader kill, on real processes: a pause,
// graceful shutdowns, a leadership transfer, follower faults and a random sequence of faults.
func TestProcessFaultsEndToEnd(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "result")
	s := toyScenario(t)
	s.Load.Rate = 300
	s.Election = slowElection
	s.Trial.Watch = scenario.Duration(300 * time.Millisecond)
	s.Faults = nil
	for _, kind := range []string{
		faultkind.LeaderPause, faultkind.LeaderShutdown, faultkind.LeaderTransfer, faultkind.FollowerKill,
		faultkind.FollowerSlow,
		faultkind.RollingRestart, faultkind.Chaos,
	} {
		s.Faults = append(s.Faults, scenario.FaultPlan{Kind: kind, Trials: 1})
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

	eventCounts := map[string]int{}
	for _, e := range r.Events {
		eventCounts[e.Kind]++
	}

	for eventKind, want := range map[string]int{
		"pause":          1,
		"resume":         1,
		"slow":           1,
		"end-slow":       1,
		"order-transfer": 1,
		"order-stop":     4,
		"caught-up":      3,
		"kill":           1,
	} {
		if eventCounts[eventKind] < want {
			t.Errorf("got %d events of kind %q, want at least %d; all event counts: %v", eventCounts[eventKind], eventKind,
				want, eventCounts)
		}
	}

	checkLeaderChangeTrials(t, r)
	checkTrialsWithoutOutage(t, r)
}

// checkLeaderChangeTrials checks the trials of the faults that replace the leader.
func checkLeaderChangeTrials(t *testing.T, r *result.Result) {
	t.Helper()
	pauseTrial, summary := trialOf(t, r, faultkind.LeaderPause)
	if pauseTrial.CommitUs < pauseTrial.InjectUs || pauseTrial.Terms < 1 || pauseTrial.OutageMs < 50 ||
		pauseTrial.HealUs < pauseTrial.CommitUs ||
		summary.Under == nil {
		t.Errorf("got %+v, want a new leader while the old one is paused", pauseTrial)
	}

	for _, kind := range []string{faultkind.LeaderShutdown, faultkind.LeaderTransfer} {
		trial, summary := trialOf(t, r, kind)
		if trial.CommandUs != trial.InjectUs || trial.CommitUs < trial.InjectUs || trial.Terms < 1 || summary.Under != nil {
			t.Errorf("%s: got %+v, want a new leader to commit after the fault was injected", kind, trial)
		}
		if healed := trial.HealUs >= 0; healed != (kind == faultkind.LeaderShutdown) {
			t.Errorf("%s: got heal time %d us, want a heal time for a shutdown and none for a transfer", kind, trial.HealUs)
		}
		// The leader announces a transfer before its successor campaigns. The announcement counts as the detection time.
		if trial.DetectUs < 0 || trial.DetectUs > trial.ElectUs {
			t.Errorf("%s: got detection at %d us and election at %d us, want detection first", kind, trial.DetectUs,
				trial.ElectUs)
		}
	}
}

// checkTrialsWithoutOutage checks the trials of faults that should not interrupt service to clients.
func checkTrialsWithoutOutage(t *testing.T, r *result.Result) {
	t.Helper()
	for _, kind := range []string{faultkind.FollowerKill, faultkind.FollowerSlow} {
		trial, summary := trialOf(t, r, kind)
		if trial.CommitUs >= 0 { // a busy host caused a leader change
			t.Logf("the leader changed unexpectedly in trial %+v", trial)
		}
		if trial.HealUs < trial.InjectUs+300_000 || summary.Under == nil || summary.Under.OK == 0 {
			t.Errorf("%s: got %+v, want a fault of at least 0.3 s during which client operations succeed", kind, trial)
		}
	}

	for _, kind := range []string{faultkind.RollingRestart, faultkind.Chaos} {
		trial, summary := trialOf(t, r, kind)
		if trial.HealUs <= trial.InjectUs || trial.CommitUs != -1 || trial.LeaderlessMs != -1 || summary.Under == nil {
			t.Errorf("%s: got %+v, want a positive duration and no failover phases", kind, trial)
		}
		if kind == faultkind.RollingRestart && trial.Terms < 1 {
			t.Errorf("rolling restart: the term advanced by %d, want at least 1 because the leader was restarted", trial.Terms)
		}
		if hasSeed := strings.HasPrefix(trial.Note, "seed "); hasSeed != (kind == faultkind.Chaos) {
			t.Errorf("%s: got trial note %q, want a seed in the note only for the chaos fault", kind, trial.Note)
		}
	}
}
