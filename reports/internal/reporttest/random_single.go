package reporttest

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// KeepArm reduces the comparison to one arm: the first that is disturbed, or else the first.
func (g *Random) KeepArm() {
	i := max(0, slices.IndexFunc(g.Arms, func(a RandomArm) bool { return a.Disturbed }))
	g.Arms = g.Arms[i : i+1]
	name := g.Arms[0].Name

	s := &g.result.Summary
	s.Arms = s.Arms[i : i+1]
	s.Sequential = nil
	s.Findings = slices.DeleteFunc(s.Findings, func(f result.Finding) bool { return f.Arm != name })
	if g.Arms[0].Status == result.StatusOK {
		s.Verdict = result.VerdictOK
	}
	g.result.Trials = slices.DeleteFunc(g.result.Trials, func(t result.Trial) bool { return t.Arm != name })
}
