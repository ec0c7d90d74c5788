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

func TestResultThatEndedEarlyDoesNotBlameOverload(t *testing.T) {
	queued := result.NewFinding(finding.RateNotAchieved, 1, nil)
	queued.Severity = result.SeverityOverload
	s := &result.Summary{Findings: []result.Finding{queued}}
	if got := Advice(s, queued); got != finding.AdviceOverload {
		t.Errorf("without an error: got %q, want %q", got, finding.AdviceOverload)
	}

	ended := result.NewFinding(finding.EndedEarly, 0, nil)
	s.Findings = append(s.Findings, ended)
	if got := Advice(s, queued); got != ended.Advice() {
		t.Errorf("after an error: got %q, want %q", got, ended.Advice())
	}
}
