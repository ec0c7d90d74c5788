package scenario

import (
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/server"
)

// The values of Scenario.Interleave.
const (
	InterleaveAuto   = "auto"
	InterleaveSlices = "slices"
	InterleaveRounds = "rounds"
	InterleaveRuns   = "runs"
)

// WantsSlices reports whether the arms are to take turns in slices where that is possible.
func WantsSlices(s Scenario) bool {
	whole := s.Interleave == InterleaveRounds || s.Interleave == InterleaveRuns
	return s.Interleave == InterleaveSlices || (!whole && s.Budget > 0 && !InLab(s))
}

// Paired reports whether arms are compared round by round. It must agree with analysis.Stopping.
func Paired(s Scenario) bool {
	return s.Budget > 0 || WantsSlices(s) || s.Interleave == InterleaveRounds
}

// NeedsWholeRuns explains why an arm cannot be measured in slices. It returns "" if the scenario allows them.
func NeedsWholeRuns(s Scenario) string {
	tasks, _ := product.ParseTasks(s.Load.Maintenance)
	switch section := KindOf(s).Section; {
	case section != "" && section != SectionClosed && section != SectionCapacity:
		return "the scenario has a " + section + " section"
	case s.Stops != nil || (len(s.Faults) > 0 && !Pausable(s)):
		return "the scenario has faults, and its waiting clusters cannot be paused; --no-faults removes them"
	case InLab(s):
		return "waiting clusters in the network lab cannot be paused, and would delay the packets of the measured one"
	case s.SlowFollower > 0:
		return "a slow follower would catch up between its slices"
	case s.Open != nil && s.Closed != nil:
		return "the scenario has an open section"
	case s.Closed == nil && Moves(s.Load):
		return "the rate changes over time"
	case len(tasks) > 0:
		return "maintenance tasks would run during the slices of other arms"
	case s.Closed == nil && !PlacementOf(s).Local:
		return "the background work of nodes on other hosts cannot be awaited between short slices"
	}

	return ""
}

// Pausable reports whether an arm's cluster can be paused with SIGSTOP between its slices. Other systems and leases
// measure wall-clock time, and an emulated link would count a pause as a round trip.
func Pausable(s Scenario) bool {
	return s.Placement == PlacementProcess && !HasLinks(s) && s.Node["reads"] != server.ReadsLease
}
