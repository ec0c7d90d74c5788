package trials

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
)

// trialWithFault returns a trial in which a fault of the given kind is injected at 1 s and healed at 2 s. The trial
// ends at 3 s.
func trialWithFault(kind string) trialRecord {
	trial := leaderKillTrial()
	trial.kind = kind
	return trial
}

func phaseNamesOf(row result.Trial) []string { return slices.Sorted(maps.Keys(row.PhasesMs())) }

// If disk_stall_max is set, the leader detects its own disk stall, and another node becomes the leader without a crash.
func TestStallWithANewLeader(t *testing.T) {
	events := slices.Insert(failoverEvents(), 2, observe.Event{
		At:    1200 * ms,
		Node:  2,
		Event: replica.Event{Kind: replica.EventDiskStall, Term: 3},
	})
	o := observe.New(benchtest.Ops(0, 3000*ms, delayDuringOutage), events, steadyBaseline)
	row, findings := assess(o, trialWithFault(faultkind.LeaderDiskStall), observe.Clock{})
	if row.DetectUs != 1_200_000 || row.CommitUs != 1_390_000 || row.FirstAckUs != 1_400_000 || findings.text() != "" {
		t.Errorf("got trial %+v and findings %+v, want detection at the disk stall event and no findings", row, findings)
	}
	want := []string{"catch_up", "client", "detect", "elect", "first_commit", "recover"}
	if got := phaseNamesOf(row); !slices.Equal(got, want) {
		t.Errorf("got phases %v, want %v", got, want)
	}
}

// If disk_stall_max is not set, a leader that waits for its own fsync remains the leader and sends no replies.
func TestStallWithoutLeaderChange(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Intended < 2000*ms {
			e.Done = 2005 * ms
		}
	})
	row, findings := assess(observe.New(entries, failoverEvents()[:2], steadyBaseline),
		trialWithFault(faultkind.LeaderDiskStall),
		observe.Clock{})
	if row.OutageMs != 1001 || row.LeaderlessMs != -1 || row.FirstAckUs != 2_000_500 || findings.text() != "" {
		t.Errorf("got trial %+v and findings %+v, want an outage of 1 s, no new leader and no findings", row, findings)
	}
	if got, want := phaseNamesOf(row), []string{"catch_up", "recover"}; !slices.Equal(got, want) {
		t.Errorf("got phases %v, want %v", got, want)
	}
}

// A slow disk causes no outage. Recovery is measured from the end of the fault, and a leader change is reported as a
// finding.
func TestSlowDisk(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Intended < 2000*ms {
			e.Done = e.Intended + 22*ms
		}
	})

	o := observe.New(entries, failoverEvents()[:2], steadyBaseline)
	row, findings := assess(o, trialWithFault(faultkind.LeaderDiskSlow), observe.Clock{})
	if row.RecoverUs < 2_000_000 || row.RecoverUs > 2_030_000 || findings.text() != "" {
		t.Errorf("got recovery at %d µs and findings %+v, want recovery just after the fault ends at 2 s", row.RecoverUs,
			findings)
	}
	if got, want := phaseNamesOf(row), []string{"catch_up", "recover"}; !slices.Equal(got, want) {
		t.Errorf("got phases %v, want %v", got, want)
	}

	o = observe.New(entries, failoverEvents(), steadyBaseline)
	if _, findings := assess(o, trialWithFault(faultkind.LeaderDiskSlow), observe.Clock{}); findings.text() == "" ||
		findings.invalid() {
		t.Errorf("after a leader change: got findings %+v, want a finding that does not invalidate the trial", findings)
	}
}

func TestPowerLossTrialHasRestartAndFirstWritePhases(t *testing.T) {
	event := func(at time.Duration, kind replica.EventKind) observe.Event {
		return observe.Event{At: at, Node: 1, Event: replica.Event{Kind: kind, Term: raft.Term(4)}}
	}
	events := append(failoverEvents()[:2], event(2300*ms, replica.EventPreCampaign), event(2310*ms, replica.EventCampaign),
		event(2320*ms, replica.EventLeader), event(2330*ms, replica.EventTermCommitted))
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		switch {
		case e.Intended == 999*ms: // in flight when the power is cut
			e.Outcome = loadgen.Unknown
			e.Done = 1000 * ms
		case e.Intended >= 1000*ms && e.Intended < 2340*ms:
			e.Done = 2345 * ms
		case e.Intended >= 2340*ms && e.Intended < 2345*ms:
			e.Kind = loadgen.Get
		}
	})

	row, findings := assess(observe.New(entries, events, steadyBaseline), trialWithFault(faultkind.PowerLoss),
		observe.Clock{})
	if row.Unknown != 1 || findings.text() != "" {
		t.Errorf("got %d unknown outcomes and findings %+v, want 1 (the operation in flight) and no findings", row.Unknown,
			findings)
	}
	if row.FirstAckUs != 2_345_000 || row.FirstWriteUs != 2_345_000 {
		t.Errorf("got first acknowledgement at %d µs and first write at %d µs, want both at 2345 ms, after the reads",
			row.FirstAckUs, row.FirstWriteUs)
	}

	got := row.PhasesMs()
	if got["restart"] != 300 || got["first_write"] != 345 || got["elect"] != 20 || got["first_commit"] != 10 {
		t.Errorf("got phases %v, want restart 300, elect 20, first_commit 10, first_write 345", got)
	}
	if _, ok := got["detect"]; ok {
		t.Error("got a detect phase although all nodes were down")
	}
	if _, findings := assess(observe.New(entries, nil, steadyBaseline), trialWithFault(faultkind.PowerLoss),
		observe.Clock{}); !findings.invalid() {
		t.Errorf("without a new leader: got findings %+v, want an invalid trial", findings)
	}
}

// The result package and the fault package each describe the properties of every fault kind. The two descriptions must
// agree.
func TestResultAndFaultPackagesAgreeOnFaultKinds(t *testing.T) {
	row := result.Trial{
		InjectUs:     1,
		DetectUs:     2,
		ElectUs:      3,
		CommitUs:     4,
		FirstAckUs:   5,
		RecoverUs:    7,
		HealUs:       1,
		CaughtUpUs:   8,
		FirstWriteUs: 6,
	}

	for _, kind := range faultkind.Names() {
		row.Kind = kind
		phases := row.PhasesMs()
		_, hasElectPhase := phases[result.PhaseElect]
		if want := faultkind.TraitsOf(kind).Election == faultkind.ElectionSure; faultkind.ElectionFollows(kind) != want {
			t.Errorf("result.ElectionFollows(%s) disagrees with the fault package, want %v", kind, want)
		}
		if want := faultkind.TraitsOf(kind).Election != faultkind.ElectionNone &&
			!faultkind.TraitsOf(kind).Mixed; hasElectPhase != want {
			t.Errorf("%s: got phases %v, want election phase present = %v", kind, phases, want)
		}

		affectsAllNodes := faultkind.TraitsOf(kind).All && !faultkind.TraitsOf(kind).Mixed
		if _, hasRestartPhase := phases[result.PhaseRestart]; hasRestartPhase != affectsAllNodes {
			t.Errorf("%s: got phases %v, want restart phase present = %v", kind, phases, affectsAllNodes)
		}

		traits := faultkind.TraitsOf(kind)
		if faultkind.HitsFollower(kind) != traits.Follower || faultkind.TransfersLeadership(kind) != traits.Orderly ||
			faultkind.IsMixed(kind) != traits.Mixed || faultkind.CutsLinks(kind) != traits.Links {
			t.Errorf("%s: the result package disagrees with the fault's properties %+v", kind, traits)
		}

		for name := range phases {
			if !slices.Contains(result.PhaseNames(), name) {
				t.Errorf("%s: phase %s is missing from PhaseNames", kind, name)
			}
		}
	}
}
