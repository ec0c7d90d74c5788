package scenario

import (
	"slices"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// hintsNotes returns a note if the arms differ in their election timeout, but none of their faults waits for it.
func hintsNotes(s Scenario) []string {
	has := func(is func(kind string) bool) bool {
		return slices.ContainsFunc(s.Faults, func(p FaultPlan) bool { return is(p.Kind) })
	}
	if !variesTimeout(s) || !has(faultkind.CrashesLeader) || has(faultkind.SilencesLeader) {
		return nil
	}

	arms, _ := validArms(s) // Arms reports the error
	if len(arms) == 0 || slices.ContainsFunc(arms, func(a Arm) bool { return !a.Scenario.usesHints() }) {
		return nil
	}
	return []string{"disconnect hints skip the election timeout after a crash, so it does not affect these outages; " +
		"use the fault leader-pause, or add -L disconnect_hints=false"}
}

func variesTimeout(s Scenario) bool {
	for key, values := range s.Axes {
		if within(key, "election") && len(values) > 1 {
			return true
		}
	}
	return false
}

// usesHints reports whether an arm starts nodes of this release with disconnect hints.
func (s Scenario) usesHints() bool {
	if !NodeProcesses(s) || s.Program != "" {
		return false
	}
	c, err := s.processConfig()
	return err == nil && *c.WithDefaults().Raft.DisconnectHints
}
