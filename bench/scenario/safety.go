package scenario

import (
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
)

// safetyInsertShare is the share of SETs that go to write-once keys. On a contended key, the next write hides a loss.
const safetyInsertShare = 0.5

// Safety configures a search for safety violations. The scenario's faults repeat under clients that are pinned to every
// node, and only the checks of the history decide the verdict.
type Safety struct {
	Duration    Duration `yaml:"duration"`
	FailoverMax Duration `yaml:"failover_max"`
	CASShare    float64  `yaml:"cas_share" unit:"share"`
}

func defaultSafety() Safety {
	return Safety{Duration: Duration(2 * time.Minute), FailoverMax: Duration(20 * time.Second)}
}

// UnmarshalYAML decodes the section. Absent keys keep their defaults.
func (c *Safety) UnmarshalYAML(unmarshal func(any) error) error {
	type plain Safety
	*c = defaultSafety()
	return unmarshal((*plain)(c))
}

func safetyKind() Kind {
	return Kind{
		Section:    SectionSafety,
		Steady:     true,
		replicates: true,
		clientPort: true,
		selected:   func(s Scenario) bool { return s.Safety != nil },
		defaults:   func(s *Scenario) { s.Safety = new(defaultSafety()) },
		validate:   Scenario.validateSafety,
		planned: func(s Scenario) time.Duration {
			return s.runOverhead() + time.Duration(s.Warmup+s.Steady+s.Safety.Duration)
		},
		ignores: func(Scenario) []effectRule {
			return []effectRule{
				{true, "a safety search measures no latency", "load.lag_tolerance trial.recovery_optional trial.recovered_p99"},
				{true, "a safety search pins its clients to every node", AxisRouting},
			}
		},
	}
}

func (s Scenario) validateSafety(f *fieldErrors) {
	c := s.Safety
	f.need(len(s.selectedKinds()) == 1, SectionSafety, "set", "left out with another kind of experiment")
	f.need(c.Duration > 0 && c.Duration <= phaseMax, "safety.duration", c.Duration, "above 0s and at most %s", phaseMax)
	f.need(c.FailoverMax > 0 && c.FailoverMax <= phaseMax, "safety.failover_max", c.FailoverMax,
		"above 0s and at most %s", phaseMax)
	f.need(s.Load.ReadShare > 0 && s.Load.ReadShare < 1, "load.read_share", s.Load.ReadShare,
		"above 0 and below 1 in a safety search")
	f.need(c.CASShare == 0 || (c.CASShare > 0 && c.CASShare+s.Load.ReadShare < 1), "safety.cas_share", c.CASShare,
		"0 or more, and below 1 minus load.read_share (%v)", s.Load.ReadShare)
	f.need(!s.Load.inserts(), "load.key_dist", quoted(s.Load.KeyDist),
		"uniform or zipfian in a safety search, whose clients must contend for keys")
	f.need(s.Machine != "null", "machine", quoted(s.Machine), "pebble or mem in a safety search")
	f.need(len(s.Faults) > 0, "faults", "empty", "a list of one or more faults in a safety search")
	for _, plan := range s.Faults {
		f.need(!faultkind.TraitsOf(plan.Kind).Mixed, "faults", quoted(plan.Kind),
			"left out of a safety search, which sequences single faults itself")
	}
}

// Deposes reports whether a kind of fault leaves a deposed leader behind a partition. After any other fault, the old
// leader is down, keeps its role, or learns of its successor at once.
func Deposes(kind string) bool {
	traits := faultkind.TraitsOf(kind)
	return traits.Links && traits.WatchLeader
}

// DeposingFault returns the first fault of the scenario that [Deposes] the leader, or "" if it has none.
func DeposingFault(s Scenario) string {
	for _, plan := range s.Faults {
		if Deposes(plan.Kind) {
			return plan.Kind
		}
	}
	return ""
}

// CanFailOver reports whether the other nodes may be able to replace the leader. In Raft, that needs a majority.
func CanFailOver(s Scenario) bool { return s.Nodes >= 3 || (s.Nodes == 2 && Foreign(s)) }
