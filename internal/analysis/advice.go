package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Advice returns the advice for a finding of a result. If other processes kept the host busy and can have caused an
// invalid measurement, it names them instead of the system or its settings.
func Advice(s *result.Summary, f result.Finding) string {
	busy := slices.ContainsFunc(s.Findings, func(o result.Finding) bool { return o.Code == finding.HostBusy })
	symptom := finding.Of(string(f.Code)).Symptom && f.Values[finding.Refused] == nil
	switch {
	case !busy || f.Severity != result.SeverityInvalid || f.Code == finding.ClockStep:
	case f.Noise():
		return finding.AdviceBusy
	case symptom: // the system may be the cause too
		return finding.AdviceBusy + " If it happens on an idle host too: " + f.Advice()
	}
	return f.Advice()
}
