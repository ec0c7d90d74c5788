package analysis

import "github.com/raftmark/raftmark/bench/result"

// committedMore reports whether a phase committed clearly more writes than it acknowledged operations.
func committedMore(committedPerS, achievedPerS float64) bool {
	return keptUpMin*committedPerS > achievedPerS
}

// Committed returns the commit rate of an overloaded steady phase whose replies came after the clients' timeout, so
// that the achieved rate understates its throughput. Otherwise, ok is false.
func Committed(s *result.Steady) (perS float64, ok bool) {
	return s.CommittedPerS, s.Failed+s.Unknown > 0 && s.AchievedPerS < keptUpMin*s.OfferedPerS &&
		committedMore(s.CommittedPerS, s.AchievedPerS)
}

// Carried returns the throughput of a steady phase: the rate from [Committed], or else the achieved rate.
func Carried(s *result.Steady) float64 {
	if perS, ok := Committed(s); ok {
		return perS
	}
	return s.AchievedPerS
}

// OnlyWrites reports whether the arm's load has no reads, so that the commit rate counts all of its operations.
func OnlyWrites(arm *result.Arm) bool {
	load, _ := arm.Config["load"].(map[string]any)
	return load["read_share"] == 0.0
}
