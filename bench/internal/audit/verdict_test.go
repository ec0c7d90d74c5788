package audit

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/validity"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// An unfinished check leaves the measurements valid, unless safety is all that the run tests.
func TestUndecidedLinearizabilitySaysWhatItMissed(t *testing.T) {
	for search, severity := range map[*scenario.Safety]result.Severity{
		nil: result.SeverityWarning,
		{}:  result.SeverityInvalid,
	} {
		f := newFixture(scenario.Scenario{Safety: search}, 3, nil)
		f.judge("", check.LostReport{Acked: 10, Checkable: 10, Keys: 10},
			check.Result{Verdict: check.VerdictUnknown, Ops: 12, Checked: 7})
		if got := benchtest.Text(f.findings); !strings.Contains(got, "run 3: linearizability of 5 of 12 operations") {
			t.Errorf("got findings %q, want one about the 5 operations whose linearizability is undecided", got)
		}
		f.findings = validity.Judge(f.findings, validity.Conditions{Scenario: f.options.Scenario})
		want := result.Safety{Acked: 10, Checkable: 10, CheckedOps: 7, Linearizable: "unknown"}
		if f.outcome.Safety != want || len(f.findings) != 1 || f.findings[0].Severity != severity {
			t.Errorf("got safety result %+v and findings %q, want %+v and one %s", f.outcome.Safety, f.findings, want, severity)
		}
	}
}
