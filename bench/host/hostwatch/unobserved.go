package hostwatch

import (
	"math"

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

	all := m.Between(0, math.MaxInt64)
	blind := Total(all.spansWhere(func(s Sample) bool { return s.Blind }))
	if (m.exited.Load() && len(all) == 0) || blind.Seconds() > disturbedMin*all.Length().Seconds() {
		return append(Unsupported(), result.NewFinding(finding.HostUnobserved, 0, nil))
	}
	return Unsupported()
}
