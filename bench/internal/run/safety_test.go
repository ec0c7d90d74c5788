package run

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/clock"
)

// An unfinished check leaves the measurements valid, unless safety is all that the run tests.
func TestUndecidedLinearizabilitySaysWhatItMissed(t *testing.T) {
	for search, severity := range map[*scenario.Safety]result.Severity{
		nil: result.SeverityWarning, {}: result.SeverityInvalid,
	} {
		r := &Run{Number: 3, Scenario: scenario.Scenario{Safety: search}}
		r.judge("", check.LostReport{Acked: 10, Checkable: 10, Keys: 10},
			check.Result{Verdict: check.VerdictUnknown, Ops: 12, Checked: 7})
		if got := benchtest.Text(r.Findings); !strings.Contains(got, "run 3: linearizability of 5 of 12 operations") {
			t.Errorf("got findings %q, want one about the 5 operations whose linearizability is undecided", got)
		}
		r.Findings = validity.Judge(r.Findings, validity.Conditions{Scenario: r.Scenario})
		want := result.Safety{Acked: 10, Checkable: 10, CheckedOps: 7, Linearizable: "unknown"}
		if r.safety != want || len(r.Findings) != 1 || r.Findings[0].Severity != severity {
			t.Errorf("got safety result %+v and findings %q, want %+v and one %s", r.safety, r.Findings, want, severity)
		}
	}
}

// Failover phases are derived from node events. If a node dropped events, the phases may be wrong.
func TestDroppedNodeEventsInvalidateRun(t *testing.T) {
	r := New(scenario.Scenario{}, 3, clock.New(), nil)
	r.noteDropped([]sut.NodeStatus{{Node: 1}, {Node: 2, DroppedEvents: 4}})
	r.noteDropped([]sut.NodeStatus{{Node: 1}, {Node: 2, DroppedEvents: 1}}) // the node restarted
	r.judgeEvents()
	if want := "run 3: node 2 dropped 4 of its events"; len(r.Findings) != 1 ||
		!strings.HasPrefix(r.Findings[0].Line(), want) {
		t.Errorf("got %q, want only %q", r.Findings, want)
	}
}
