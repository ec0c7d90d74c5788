package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario/applies"
	"github.com/raftmark/raftmark/storage"
)

// trialsKind returns the default kind of experiment: a steady phase followed by fault trials. Its keys are at the top
// level and shared with other kinds, so Default and Validate handle them.
func trialsKind() Kind {
	return Kind{Steady: true, replicates: true, clientPort: true, planned: Scenario.plannedTrials}
}

func (s Scenario) plannedTrials() time.Duration {
	election := max(750*time.Millisecond, 2*time.Duration(s.Election.Max)) // estimated outage and restart time per kill
	if s.Placement == PlacementTestbed {
		election = 3 * time.Second // most servers default to an election timeout of at least 1 s
	}
	total := s.runOverhead() + time.Duration(s.Warmup+s.Steady)
	for _, plan := range s.Faults {
		each := time.Duration(s.Trial.Settle+s.Trial.Watch) + election + faultkind.TraitsOf(plan.Kind).StepsTake(s.Nodes)
		total += time.Duration(plan.Trials) * each
	}
	return total
}

// FaultPlan requests trials of one fault.
type FaultPlan struct {
	Kind   string `yaml:"kind"`
	Trials int    `yaml:"trials"`
}

// TrialLimits holds the timing of a fault trial.
type TrialLimits struct {
	Settle  Duration `yaml:"settle"`
	Watch   Duration `yaml:"watch"`
	Recover Duration `yaml:"recover"`

	RecoveryOptional bool     `yaml:"recovery_optional,omitempty"`
	RecoveredP99     Duration `yaml:"recovered_p99,omitempty"`
}

// UnmarshalYAML decodes the plan. Absent keys keep their defaults.
func (p *FaultPlan) UnmarshalYAML(unmarshal func(any) error) error {
	type plain FaultPlan
	*p = FaultPlan{Trials: 1}
	return unmarshal((*plain)(p))
}

// steadyMin is the shortest measured phase.
const steadyMin = Duration(500 * time.Millisecond)

func (s Scenario) validatePhases(f *fieldErrors) {
	f.need(s.Warmup >= 0 && s.Warmup <= phaseMax, "warmup", s.Warmup, "0s to %s", phaseMax)
	f.need(s.Steady >= steadyMin && s.Steady <= phaseMax, "steady", s.Steady, "%s to %s", steadyMin, phaseMax)
	f.need(s.Trial.Settle >= 0 && s.Trial.Settle <= phaseMax, "trial.settle", s.Trial.Settle, "0s to %s", phaseMax)
	f.need(s.Trial.Watch >= 0 && s.Trial.Watch <= phaseMax, "trial.watch", s.Trial.Watch, "0s to %s", phaseMax)
	f.need(s.Trial.Recover >= s.Election.Max && s.Trial.Recover <= phaseMax, "trial.recover", s.Trial.Recover,
		"election.max (%s) to %s", s.Election.Max, phaseMax)
	f.need(s.Trial.RecoveredP99 >= 0 && s.Trial.RecoveredP99 <= phaseMax, "trial.recovered_p99", s.Trial.RecoveredP99,
		"0s to %s", phaseMax)

	for i, plan := range s.Faults {
		field := fmt.Sprintf("faults[%d]", i)
		f.oneOf(field+".kind", plan.Kind, faultkind.Names()...)
		f.need(plan.Trials >= 1 && plan.Trials <= trialsMax, field+".trials", plan.Trials, "1 to %d", trialsMax)
		if s.Safety == nil { // a safety search leaves such a fault out
			s.validateFault(f, field+".kind", plan.Kind)
		}
	}
}

// validateFault checks that the scenario's cluster supports a kind of fault.
func (s Scenario) validateFault(f *fieldErrors, field, kind string) {
	traits := faultkind.TraitsOf(kind)
	f.need(!traits.Majority() || s.Nodes >= 3, field, quoted(kind),
		"left out with nodes %d: no majority would remain", s.Nodes)
	f.need(!traits.Kills || s.Log != "mem", field, quoted(kind),
		"left out with log mem: a node that loses its log and its vote cannot rejoin")

	hosts := PlacementOf(s).lab || Foreign(s) // other systems report their own limitations
	f.need(!traits.Lab || hosts || traits.Region, field, quoted(kind),
		"left out unless placement is %s, where each node has its own network stack", PlacementNetns)
	if traits.Region {
		s.validateLostRegion(f, field, kind)
	}
	f.need(!traits.Pods || s.Placement == PlacementRemote, field, quoted(kind),
		"left out unless placement is %s, with hosts that are pods", PlacementRemote)
	f.need(!traits.Power || Foreign(s), field, quoted(kind),
		"left out without a system file, whose nodes run on FUSE disks (example: --system raftmark)")
	f.applies(s.Placement == PlacementTestbed, applies.OfFault(kind), s, field, quoted(kind))
	syncs := s.Log != "mem" && s.Sync != string(storage.SyncNone)
	f.need(syncs || (!traits.Disk && kind != faultkind.Chaos), field, quoted(kind),
		"left out with log mem or sync none: there is no fsync to slow down or stall")
}

// Unsupported returns the reason why the scenario's cluster does not support a kind of fault, or "".
func Unsupported(s Scenario, kind string) string {
	var f fieldErrors
	s.validateFault(&f, "", kind)
	if first, ok := errors.AsType[*FieldError](errors.Join(f...)); ok {
		return "it must be " + first.Bound
	}
	return ""
}

// Profile is a sample size: the number of trials per fault and arm, and the runs over which they are spread.
type Profile struct {
	Name string
	// Trials is the number of trials per fault and arm, over all runs. There are a tenth as many control trials.
	Trials int
	// Runs is the number of fresh clusters.
	Runs int
}

// Profiles returns the presets: 10 trials for a median, 100 for a p95, and 1000 for a p99, as in Figure 16 of the Raft
// paper.
func Profiles() []Profile {
	return []Profile{{"quick", 10, 2}, {"standard", 100, 5}, {"paper", 1000, 20}}
}

// UseProfile sets the number of runs and the trials of every fault from the named profile.
func (s *Scenario) UseProfile(name string) error {
	var names []string
	for _, p := range Profiles() {
		names = append(names, p.Name)
		if !strings.EqualFold(p.Name, name) {
			continue
		}
		if len(s.Faults) == 0 {
			return fmt.Errorf("profile %s: must be left out: the scenario has no faults", name)
		}

		s.Faults = slices.Clone(s.Faults)
		s.Runs = p.Runs
		for i := range s.Faults {
			s.Faults[i].Trials = p.Trials / p.Runs
			if s.Faults[i].Kind == faultkind.NoOp {
				s.Faults[i].Trials = max(1, p.Trials/p.Runs/10)
			}
		}
		return nil
	}

	return fmt.Errorf("profile %q: must be one of %s", name, strings.Join(names, ", "))
}
