package model

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// keptUpMin is the minimum share of the offered rate that an open loop must achieve to carry its load.
const keptUpMin = 0.99

// OverloadedRuns counts the runs of an arm whose steady state was overloaded. A run does not count if it fell behind
// because of the host or the load generator.
func (s *Study) OverloadedRuns(a *Arm) (count int) {
	runs := analysis.SteadyRuns(&a.Arm)
	findings := s.Summary.FindingsOf(a.Name)

	for _, run := range runs {
		overloaded := func(f result.Finding) bool {
			switch {
			case f.Severity != result.SeverityOverload || f.Values[finding.At] != nil || f.Values[finding.Fault] != nil:
				return false
			case len(runs) == 1:
				return true
			case f.Run == 0: // the finding names no run
				return run.AchievedPerS < keptUpMin*run.OfferedPerS
			}
			return f.Run == run.Run
		}
		if slices.ContainsFunc(findings, overloaded) {
			count++
		}
	}
	return count
}

// CarriesLoad reports whether an arm achieved its offered rate in every run. An arm that fell behind on a disturbed
// host is not overloaded, but was not shown to carry the load either.
func (s *Study) CarriesLoad(a *Arm) bool {
	if a.Overloaded || a.Invalid || a.Steady == nil || a.Steady.AchievedPerS < keptUpMin*a.Steady.OfferedPerS {
		return false
	}
	return !slices.ContainsFunc(s.Summary.FindingsOf(a.Name), func(f result.Finding) bool {
		return f.Code == finding.RateNotAchieved
	})
}
