package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
)

// Stopping returns what ended the rounds of an arm. paired is false if its runs are not compared by round.
func Stopping(r *result.Result, arm *result.Arm) (st stats.Stopping, paired bool) {
	if s := r.Summary.Sequential; s != nil {
		return stats.Stopping{Precision: s.Precision, Extensions: s.Extensions}, true
	}
	paired = arm.Config["interleave"] == "slices" || arm.Config["interleave"] == "rounds"
	return stats.Stopping{Fixed: paired}, paired
}

// NextToIdleClusters reports whether any round of a result took turns in slices while the waiting clusters kept
// running, which changes its absolute numbers. The scenario's key interleave does not tell, because it is only a
// request.
func NextToIdleClusters(r *result.Result) bool {
	return slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool {
		return f.Code == finding.InSlices && f.Values[finding.Paused] != true
	})
}

// Method describes how the arms of a result are compared in pairs. It returns "" if they are not.
func Method(r *result.Result) string {
	for i := range r.Summary.Arms {
		if st, paired := Stopping(r, &r.Summary.Arms[i]); paired {
			return st.Method()
		}
	}
	return ""
}
