package validity

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestFullDiskReplacesItsSymptomsInTheVerdict(t *testing.T) {
	for _, c := range []struct {
		code result.FindingCode
		run  int
		want result.FindingCode
	}{
		{finding.FirstRateMissed, 1, finding.DiskFull},
		{finding.NotAcknowledged, 1, finding.DiskFull},
		{finding.NotAcknowledged, 2, finding.NotAcknowledged},
		{finding.WritesLost, 1, finding.WritesLost},
	} {
		found := []result.Finding{result.NewFinding(c.code, c.run, nil), result.NewFinding(finding.DiskFull, 1, nil)}
		failing := slices.DeleteFunc(Judge(found, Conditions{Scenario: scenario.Default()}),
			func(f result.Finding) bool { return !f.Severity.Fails() })
		if len(failing) != 1 || failing[0].Code != c.want {
			t.Errorf("%s in run %d: got %v, want only %s", c.code, c.run, failing, c.want)
		}
	}
}
