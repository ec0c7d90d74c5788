package analysis

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestServersReasonComesBeforeABusyHost(t *testing.T) {
	for replied, want := range map[bool]string{true: finding.AdviceReplied, false: finding.AdviceBusy} {
		s := &result.Summary{Findings: []result.Finding{
			result.NewFinding(finding.GeneratorLate, 1, nil),
			result.NewFinding(finding.RateNotAchieved, 1, nil),
			result.NewFinding(finding.NotAcknowledged, 1, finding.Values{finding.Replied: replied}),
			result.NewFinding(finding.HostBusy, 0, nil),
		}}

		for _, f := range s.Findings[:3] {
			if got := Advice(s, f); !strings.HasPrefix(got, want) || !strings.Contains(got, finding.AdviceBusy) {
				t.Errorf("%s, replied = %v: got %q, want %q first, and the busy host named", f.Code, replied, got, want)
			}
		}
	}
}
