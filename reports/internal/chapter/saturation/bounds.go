package saturation

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// limit is what ended a search.
type limit struct {
	name   string // for a table
	clause string // why the knee is a lower bound; empty if it is not one
}

// limitOf returns what ended the search of a run.
func limitOf(s *model.Study, a *model.Arm, run result.SaturationRun) limit {
	switch cause := causeOf(s, a, run); {
	case run.Bound == result.BoundSystem:
		return limit{name: "the system"}
	case cause == result.CauseGenerator:
		return limit{"the load generator", "the load generator was late at the next rate"}
	case cause == result.CauseHost:
		return limit{"the host", "the host was disturbed at the next rate"}
	case cause == result.CauseLoad:
		return limit{"the load's link or CPUs", "the load saturated its own network link or CPUs at the next rate"}
	case cause == result.CauseRate:
		return limit{"the maximum rate", "the search reached its maximum rate (`saturation.to`)"}
	case cause == result.CauseDisk:
		return limit{"the disk space", "the data of a higher rate would not fit on the disk"}
	case cause == result.CauseTime:
		return limit{"the time limit", "the search ran out of time (`saturation.time_max`)"}
	case run.Bound == result.BoundGenerator:
		return limit{"an invalid attempt", "the attempt at the next rate was invalid"}
	case run.Bound == result.BoundRange:
		return limit{"the search range", "the search did not try the next rate"}
	}
	return limit{}
}

// causeOf returns the cause of a run's bound. For a result of an earlier release, it derives the cause from the
// findings and the settings, or returns "".
func causeOf(s *model.Study, a *model.Arm, run result.SaturationRun) string {
	found := func(code result.FindingCode) bool {
		return slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool {
			return f.Code == code && f.Arm == a.Name && f.Run == run.Run
		})
	}

	switch {
	case run.Cause != "" || run.Bound != result.BoundRange:
		return run.Cause
	case found(finding.SearchRangeLimit):
		return result.CauseRate
	case found(finding.SearchDiskLimit) || found(finding.DiskFull):
		return result.CauseDisk
	case run.NextPerS != nil && s.Setting("saturation.time_max") != "":
		return result.CauseTime
	}
	return ""
}

// boundCautions returns one sentence for each cause that made a knee a lower bound.
func boundCautions(s *model.Study, all []search) (cautions []string) {
	var clauses []string
	arms := map[string][]string{}
	for _, x := range all {
		for _, run := range x.Saturation.Runs {
			if clause := limitOf(s, x.Arm, run).clause; clause != "" && run.KneePerS != nil {
				clauses = append(clauses, clause)
				arms[clause] = append(arms[clause], format.Arm(x.Label))
			}
		}
	}

	for _, clause := range format.Distinct(clauses...) {
		cautions = append(cautions, "The sustained rate with "+format.Named(format.Distinct(arms[clause]...), "arm")+
			" is a lower bound, because "+clause+".")
	}
	return cautions
}
