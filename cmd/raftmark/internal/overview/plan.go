package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/applies"
)

// Plan holds the choices of a command line that decide which parts run, and how.
type Plan struct {
	Compared string        // the axis with several values, or ""
	Features []string      // for package applies
	Budget   time.Duration // of all parts together; 0 for the default
	NoBBR    bool          // the kernel lacks that congestion control

	File *scenario.Overlay // applies to all built-in parts; nil if there is none
	Axes []string          // as in the flag -L: those of the file, and then those of the command line
}

// Shape changes a built-in scenario into a part of the overview, before the flags apply.
func (p Plan) Shape(s *scenario.Scenario) {
	if p.IsDeployment() {
		p.shapeForDeployment(s)
		return
	}

	Shorten(s)
	p.adapt(s)
	if p.File == nil {
		return
	}

	own := *s
	p.File.ApplyTo(s)
	if s.Name != overview.Latency && s.Name != overview.Standard { // the other parts choose their own rates
		s.Load.Rate = own.Load.Rate
		s.Load.Schedule = own.Load.Schedule
		s.Load.Steps = nil
		s.Load.RampTo = 0
		s.Load.Spacing = ""
		s.Steady = own.Steady
	}
}

// WithoutFile returns the plan for a part that has its own file, to which only the given flags -L apply.
func (p Plan) WithoutFile(flags []string) Plan {
	p.File = nil
	p.Axes = flags
	return p
}

// value returns the value or values that p.Axes gives an axis, or "".
func (p Plan) value(axis string) (values string) {
	for _, setting := range p.Axes {
		if own, ok := strings.CutPrefix(setting, axis+"="); ok {
			values = own
		}
	}
	return values
}

// AxesOf returns those of p.Axes that apply to a part. A single value does not apply if the part varies that axis.
func (p Plan) AxesOf(s *scenario.Scenario) (kept []string) {
	for _, setting := range p.Axes {
		axis, values, _ := strings.Cut(setting, "=")
		first, _, several := strings.Cut(values, ",")
		varied := s.Axes[axis] != nil ||
			(axis == "stack" && s.Axes["transport"] != nil) || (axis == "transport" && s.Axes["stack"] != nil)

		switch {
		case p.IsDeployment() && namesPlaces(axis) && several: // it narrows the part that varies it
			if varied {
				kept = append(kept, setting)
			}
		case p.adopts(s.Name) && axis == p.Compared && several: // until a value is chosen
			kept = append(kept, axis+"="+first)
		case varied && (axis != p.Compared || !several), axis == "rate" && s.Name == overview.Loaded:
		default:
			kept = append(kept, setting)
		}
	}
	return kept
}

// Foreign reports whether the system is not raftmark's own cluster.
func (p Plan) Foreign() bool {
	return slices.Contains(p.Features, applies.Testbed) || slices.Contains(p.Features, applies.Service)
}

// budgeted reports whether a part is measured until it is decided.
func (p Plan) budgeted(part string) bool {
	return (p.Compared != "" || (p.Budget > 0 && !p.Foreign())) && (part == overview.Latency || part == overview.Capacity)
}

const (
	// comparedBudget is the default budget of a comparing overview.
	comparedBudget = 4 * time.Minute
	// systemsBudget replaces it for systems. Their closed loop gets three quarters, because each run must flush.
	systemsBudget = 8 * time.Minute
	// foreignRate is a light load for systems that are ten times slower than raftmark.
	foreignRate = 200
	// fewClients is the closed loop on a running cluster, which may have other users. Compared systems get it too,
	// because each of their clients has a connection, and 1,024 of those would make the load generator the limit.
	fewClients = 256
)

// adapt changes a shortened part. The compared axis takes the place of the part's own.
func (p Plan) adapt(s *scenario.Scenario) {
	if (p.Compared != "" || p.Foreign()) && s.Name != overview.Batching {
		s.Transport = "tcp"
		s.Axes = nil
		s.Description = ""
	}
	if p.budgeted(s.Name) {
		s.Runs = 1
		s.Interleave = "slices"
		s.Steady = scenario.Duration(2 * time.Second) // a round's start and checks take as long
	}
	if p.Compared != "" && s.Name == overview.Standard {
		s.Runs = 2
	}

	if p.Foreign() {
		adaptTrials(s)
		s.Tracing = scenario.Default().Tracing
		if slices.Contains([]string{overview.Latency, overview.Standard}, s.Name) {
			s.Load.Rate = foreignRate
		}
	}
	if s.Capacity != nil && p.Compared == "system" {
		s.Capacity.Clients = []int{fewClients}
	}
	if s.Capacity != nil && slices.Contains(p.Features, applies.Service) {
		s.Capacity.Clients = []int{fewClients}
		s.Steady = scenario.Duration(time.Second) // also with a budget
		s.Open = nil
	}
}

// adaptTrials changes the trials of a part for other systems, which neither take turns nor share election timeouts.
func adaptTrials(s *scenario.Scenario) {
	if len(s.Faults) == 0 {
		return
	}

	// A running server cannot always be paused. Package equalize restores the fault for a comparison with raftmark.
	s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: s.Faults[0].Trials}}
	s.Interleave = ""
	s.Trial.Settle = scenario.Duration(300 * time.Millisecond) // their catch-up is not observable
	s.Trial.Watch = scenario.Duration(300 * time.Millisecond)
	if s.Name == overview.Loaded { // their clients open connections as the load needs them
		s.Warmup = scenario.Duration(time.Second)
		s.Steady = scenario.Duration(2 * time.Second)
		s.Trial.Watch = scenario.Duration(700 * time.Millisecond)
	}
}

// ShareBudget gives a part its share of the budget, if it is measured until it is decided.
func (p Plan) ShareBudget(s *scenario.Scenario) {
	if p.IsDeployment() || !p.budgeted(s.Name) || (p.Compared == "" && len(s.Axes) == 0) {
		return
	}

	switch {
	case p.Compared != "system":
		s.Budget = scenario.Duration(cmp.Or(p.Budget, comparedBudget) / 2)
	case s.Name == overview.Capacity:
		s.Budget = scenario.Duration(cmp.Or(p.Budget, systemsBudget) / 4 * 3)
	default:
		s.Budget = scenario.Duration(cmp.Or(p.Budget, systemsBudget) / 4)
	}
}
