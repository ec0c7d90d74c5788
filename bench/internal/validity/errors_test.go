package validity

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestToleratedErrorsDoNotExcuseMissedReads(t *testing.T) {
	judged := Judge([]result.Finding{
		result.NewFinding(finding.NotAcknowledged, 1, finding.Values{"operations": 5, "offered": 1000}),
		{Code: finding.ReadsMissed, Run: 1, Severity: result.SeverityInvalid},
	}, Conditions{Scenario: scenario.Default(), ToleratedErrors: 5})

	failing := slices.DeleteFunc(judged, func(f result.Finding) bool { return !f.Severity.Fails() })
	if len(failing) != 1 || failing[0].Code != finding.ReadsMissed {
		t.Errorf("got the failing findings %v, want only reads-missed", failing)
	}
}
