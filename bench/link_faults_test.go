package bench

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
)

// TestLinkFaultsEndToEnd injects network faults into a cluster of real processes with a 2 ms round-trip time. Over TCP,
// one trial disconnects the leader from all followers, and another from a single follower. Over QUIC, one trial drops
// the leader's incoming messages.
func TestLinkFaultsEndToEnd(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for transport, kinds := range map[string][]string{
		"tcp":  {faultkind.LeaderIsolate, faultkind.PartialPartition},
		"quic": {faultkind.LeaderIsolateRecv},
	} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			runToyLinkFaults(t, transport, kinds)
		})
	}
}

func runToyLinkFaults(t *testing.T, transport string, kinds []string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "result")
	s := toyScenario(t)
	s.Load.Rate = 300
	s.Transport = transport
	s.Link.Delay = scenario.Duration(time.Millisecond)
	s.Trial.Watch = scenario.Duration(300 * time.Millisecond)
	s.Faults = nil
	for _, kind := range kinds {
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

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if !r.Manifest.FaultPorts {
		t.Error("got Manifest.FaultPorts false, want fault injection enabled on the nodes")
	}

	for _, kind := range kinds {
		checkLinkTrial(t, r, kind)
	}
	if p50 := arm.Steady.ResponseUs.P50; p50 == nil || *p50 < 2000 {
		t.Errorf("got a median response time of %v us, want at least the 2 ms round trip", p50)
	}
}

func checkLinkTrial(t *testing.T, r *result.Result, kind string) {
	t.Helper()
	trial, summary := trialOf(t, r, kind)
	if trial.HealUs <= trial.InjectUs || trial.CaughtUpUs < trial.HealUs {
		t.Errorf("%s: got trial %+v, want the fault healed and the nodes caught up afterwards", kind, trial)
	}
	if summary.Under == nil || summary.Under.OK == 0 {
		t.Errorf("%s: got %+v, want client statistics during the fault", kind, summary.Under)
	}
	if faultkind.TraitsOf(kind).Election == faultkind.ElectionSure {
		// The outage can be shorter than the election timeout, which starts at the last heartbeat before the fault.
		if trial.CommitUs < trial.InjectUs || trial.Terms < 1 || trial.OutageMs < 50 {
			t.Errorf("%s: got %+v, want a new leader and an outage", kind, trial)
		}
	}

	eventCounts := map[string]int{}
	for _, e := range r.Events {
		if (e.Kind == "cut-links" && e.Node == trial.Node) || e.Kind == "heal-links" {
			eventCounts[e.Kind]++
		}
	}
	if eventCounts["cut-links"] == 0 || eventCounts["heal-links"] == 0 {
		t.Errorf("%s: got event counts %v, want at least one cut-links and one heal-links event", kind, eventCounts)
	}
}
