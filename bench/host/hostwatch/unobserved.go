package hostwatch

import (
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// Unsupported returns a note about the interference that this operating system does not report, if there is any.
func Unsupported() []result.Finding {
	if seesKernel {
		return nil
	}
	return []result.Finding{result.NewFinding(finding.HostPartlyObserved, 0, nil)}
}

// Unobserved returns the findings about what the meter could not see, so that a result without warnings is not taken
// for that of an idle host.
func (m *Meter) Unobserved() []result.Finding {
	if m == nil {
		return nil
	}

	findings := Unsupported()
	for _, host := range m.snapshot() {
		all := host.samples
		blind := Total(all.spansWhere(func(s Sample) bool { return s.Blind }))
		if (host.ended && len(all) == 0) || blind.Seconds() > disturbedMin*all.Length().Seconds() {
			findings = append(findings, host.Named(result.NewFinding(finding.HostUnobserved, 0, nil))...)
		}
	}
	return findings
}
