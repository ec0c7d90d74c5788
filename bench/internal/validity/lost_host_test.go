package validity

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestLostHostIsNotOverload(t *testing.T) {
	for _, c := range []struct {
		code        result.FindingCode
		run, lostIn int
		want        result.Severity
	}{
		{finding.RateNotAchieved, 2, 0, result.SeverityOverload},
		{finding.RateNotAchieved, 2, 2, result.SeverityWarning},
		{finding.RateNotAchieved, 1, 2, result.SeverityOverload},
		{finding.RateNotAchieved, 0, 2, result.SeverityWarning},
		{finding.NotRecovered, 2, 2, result.SeverityWarning},
		{finding.EndedEarly, 0, 2, result.SeverityInvalid},
		{finding.WritesLost, 2, 2, result.SeverityUnsafe},
	} {
		found := []result.Finding{result.NewFinding(c.code, c.run, nil)}
		got := Judge(found, Conditions{Scenario: scenario.Default(), HostLostIn: c.lostIn})[0].Severity
		if got != c.want {
			t.Errorf("%s in run %d, host lost in run %d: got %s, want %s", c.code, c.run, c.lostIn, got, c.want)
		}
	}
}
