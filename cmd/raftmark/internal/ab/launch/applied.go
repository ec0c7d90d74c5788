package launch

import (
	"fmt"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
)

// checkApplied returns an error for a setting that bench would apply, but ab would not. arm is the only arm of s, and
// flags are the values of -L.
func checkApplied(s, arm scenario.Scenario, flags []string) error {
	if need, model := bench.NeedsLab(s, flags); need != "" {
		return fmt.Errorf("%s needs the network lab, which ab does not use (%s): to compare two builds in the lab, use "+
			"raftmark bench -L program=A,B", need, model)
	}

	// The load of a scenario file is ignored with a note, so that bench and ab can share the file.
	byFlag := func(axis string) bool {
		_, variable := scenario.Variable(arm, axis)
		return !variable && bench.HasAxis(scenario.Scenario{}, flags, axis)
	}
	const ownLoads = "ab runs its own loads; see --clients and --open-loop"

	for _, setting := range []struct {
		key string
		set bool
		why string
	}{
		{"rate", byFlag("rate"), ownLoads},
		{"schedule", byFlag("schedule"), ownLoads},
		{"max_inflight", byFlag("max_inflight"), ownLoads},
		{"program", arm.Program != "" || arm.Vars[programVar] != "", "--base and --new name the programs"},
		{"slow_follower", arm.SlowFollower > 0, "ab pauses no node; use raftmark bench -L program=A,B"},
		{"require_stable", arm.RequireStable, "ab does not calibrate the disk; use raftmark bench -L program=A,B"},
		{"routing", arm.Routing != "" && !scenario.Foreign(arm), "it needs a system file (--system)"},
		{"load.incr_share", arm.Load.IncrShare > 0 && scenario.Foreign(arm), "a system file has no INCR request"},
	} {
		if setting.set {
			return fmt.Errorf("scenario %s: %s must be left out: %s", s.Name, setting.key, setting.why)
		}
	}
	return nil
}
