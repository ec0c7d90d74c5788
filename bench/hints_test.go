package bench

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/internal/nodesettings"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/server"
)

// The scenario omits the key in all cases. A node of 0.6.0 or earlier then reports false.
func TestResultRecordsTheHintsThatNodesUsed(t *testing.T) {
	kills := []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}}
	for name, c := range map[string]struct {
		reported bool
		faults   []scenario.FaultPlan
		want     bool
	}{
		"this release":    {true, kills, true},
		"earlier release": {false, kills, false},
		"no faults":       {true, nil, false},
	} {
		var nodes nodesettings.Record
		nodes.Add(&server.Status{Config: server.Config{Raft: server.RaftLimits{DisconnectHints: &c.reported}}})
		s := scenario.Default()
		s.Faults = c.faults
		arm := result.Arm{Config: config(s), NodeSettings: nodes.Groups}

		recordHints(s, &result.Manifest{}, &arm)
		if section, _ := arm.Config["raft"].(map[string]any); (section["disconnect_hints"] != nil) != c.want {
			t.Errorf("%s: got the section raft %v, want disconnect_hints in it: %v", name, section, c.want)
		}
	}
}

func TestCopyOfTheSystemFileRecordsItsHints(t *testing.T) {
	s := scenario.Default()
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}}
	s, _ = scenario.OnTestbed(s, "mine")
	for _, value := range []string{"true", "false", ""} {
		arm := result.Arm{Name: "system=mine", Config: config(s)}
		m := result.Manifest{Systems: []result.System{{Arm: arm.Name, Vars: map[string]string{"disconnect_hints": value}}}}
		recordHints(s, &m, &arm)
		if (arm.Config["raft"] != nil) != (value == "true") {
			t.Errorf("with the variable %q: got the section raft %v", value, arm.Config["raft"])
		}
	}
}
