package stages

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// partNetwork is the stage for the round trip to a follower. It does not depend on the clock offset, so it is exact
// even if the one-way times are not.
const partNetwork = "network"

// offsetMayExceedDelay reports whether the clock offset between two hosts may exceed a one-way delay.
func offsetMayExceedDelay(s *model.Study) bool {
	for _, a := range s.Arms {
		if a.StageClock == nil || len(s.Hosts.All) == 0 {
			continue
		}
		for _, g := range a.StageGroups {
			for _, p := range g.Parts { // MeanUs is diluted by proposals whose quorum the leader's fsync completed
				if way := p.Name == result.PartToFollower || p.Name == result.PartAck; way && g.ByLeader < 1 &&
					p.MeanUs/(1-g.ByLeader) < a.StageClock.ErrorUs {
					return true
				}
			}
		}
	}
	return false
}

// partNames returns the names of the stages to show. It merges the one-way network stages if the clocks are too
// imprecise.
func partNames(s *model.Study) []string {
	names := result.StageParts()
	if offsetMayExceedDelay(s) {
		names[slices.Index(names, result.PartToFollower)] = partNetwork
		names = slices.DeleteFunc(names, func(name string) bool { return name == result.PartAck })
	}
	return names
}

// groupsOf returns the stage groups of an arm, with the stages merged to match partNames.
func groupsOf(s *model.Study, a *model.Arm) []result.StageGroup {
	groups := slices.Clone(a.StageGroups)
	if !offsetMayExceedDelay(s) {
		return groups
	}

	for i := range groups {
		parts := slices.Clone(groups[i].Parts)
		to := slices.IndexFunc(parts, func(p result.StagePart) bool { return p.Name == result.PartToFollower })
		back := slices.IndexFunc(parts, func(p result.StagePart) bool { return p.Name == result.PartAck })
		if to < 0 || back < 0 {
			continue
		}
		parts[to] = result.StagePart{Name: partNetwork, MeanUs: parts[to].MeanUs + parts[back].MeanUs}
		groups[i].Parts = slices.Delete(parts, back, back+1)
	}

	return groups
}

// clockLimits describes how precisely the timestamps of different nodes can be compared.
func clockLimits(s *model.Study) string {
	worst := 0.0
	disordered := 0
	steps := 0
	for _, a := range s.Arms {
		if c := a.StageClock; c != nil {
			worst = max(worst, c.ErrorUs)
			disordered += c.Disordered
			steps += c.Steps
		}
	}

	if steps == 0 {
		return ""
	}

	text := fmt.Sprintf("All nodes read one clock, with an error of at most %.2f µs.", worst)
	if len(s.Hosts.All) > 0 {
		text = "The hosts' clocks may be apart by up to " + format.Duration(worst) + ", which affects one-way times only."
	}
	if disordered > 0 {
		text += fmt.Sprintf(" %d of %d follower steps precede their cause by more than that.", disordered, steps)
	}
	return text
}
