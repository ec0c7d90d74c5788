package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Advice returns the advice for a finding of a result. A reason that the server gave comes first. Otherwise, if other
// processes kept the host busy and can have caused an invalid measurement, it names them instead of the system or its
// settings.
func Advice(s *result.Summary, f result.Finding) string {
	busy := slices.ContainsFunc(s.Findings, func(o result.Finding) bool { return o.Code == finding.HostBusy })
	symptom := finding.Of(string(f.Code)).Symptom

	switch {
	case f.Code == finding.ClockStep, f.Code == finding.Suspended:
	case (symptom || (busy && f.Noise())) && f.Severity.Fails() && serverGaveReason(s, f.Arm):
		return adviceAfterReply(f, busy)
	case !busy || f.Severity != result.SeverityInvalid:
	case f.Noise():
		return finding.AdviceBusy
	case symptom && f.Values[finding.Refused] == nil: // the system may be the cause too
		return finding.AdviceBusy + " If it happens on an idle host too: " + f.Advice()
	}
	return f.Advice()
}

func serverGaveReason(s *result.Summary, arm string) bool {
	return slices.ContainsFunc(s.FindingsOf(arm), func(f result.Finding) bool {
		return f.Severity.Fails() && f.Values[finding.Replied] == true
	})
}

// adviceAfterReply keeps overload and a busy host as further causes, because a reply can report a timeout.
func adviceAfterReply(f result.Finding, busy bool) string {
	switch {
	case f.Severity == result.SeverityOverload:
		return finding.AdviceReplied + " If the reason is a timeout or backpressure: " + finding.AdviceOverload
	case busy:
		return finding.AdviceReplied + " " + finding.AdviceBusy
	}
	return finding.AdviceReplied
}
