package launch

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/bench/scenario/preload"
	"github.com/raftmark/raftmark/bench/system/product"
	"github.com/raftmark/raftmark/bench/system/systemfile"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/loadgen"
)

// DefaultScenario is the name of the built-in scenario for comparing builds.
const DefaultScenario = "ab"

// Plan is the system and the scenario on which two builds are compared.
type Plan struct {
	Scenario scenario.Scenario
	// Notes lists the parts of the scenario that are ignored.
	Notes []string
	// Maintenance lists the scenario's maintenance tasks.
	Maintenance []product.Task

	file *systemfile.File // nil for raftmark's own nodes
}

// NewPlan loads a scenario and, if one is named, a system file (the YAML description of a server). Each element of axes
// overrides one scenario setting.
func NewPlan(nameOrFile, system string, axes []string) (p Plan, err error) {
	var systems, dropped []string
	if system != "" {
		if p.file, err = systemfile.Load(system); err != nil {
			return p, err
		}
		systems = []string{p.file.Name}
	}

	s, notes, err := bench.LoadScenarioWith(nameOrFile, func(s *scenario.Scenario) error {
		s.Faults = nil
		s.Safety = nil
		if p.file != nil {
			*s, dropped = scenario.OnTestbed(*s, p.file.Name)
			if own, err := p.file.Product(nil); err == nil && s.Nodes == scenario.Default().Nodes {
				s.Nodes = own.Nodes
			}
		}
		for _, axis := range axes {
			if err := s.Axis(axis); err != nil {
				return fmt.Errorf("-L %s: %w", axis, err)
			}
		}
		return nil
	}, axes...)
	if err != nil {
		return p, err
	}

	if p.Scenario, err = onlyArm(s, systems); err != nil {
		return p, err
	}
	if err := checkApplied(s, p.Scenario, axes); err != nil {
		return p, err
	}
	if nameOrFile != DefaultScenario {
		p.Notes = append(notes, "Only the scenario's cluster and operations are used, not its rate, durations or faults.")
		if len(dropped) > 0 {
			p.Notes = append(p.Notes, "Left out, because only raftmark's nodes have them: "+strings.Join(dropped, ", ")+".")
		}
	}
	if len(s.Thresholds) > 0 {
		p.Notes = append(p.Notes, "Not checked, because ab only compares builds: the thresholds "+
			strings.Join(s.Thresholds, ", ")+". Check them with raftmark bench.")
	}
	if p.Scenario.Leader != "" {
		p.Notes = append(p.Notes, fmt.Sprintf("leader %s is ignored: ab does not place the leader.", p.Scenario.Leader))
	}
	if link := p.Scenario.Link; !link.IsZero() {
		p.Notes = append(p.Notes, fmt.Sprintf("The links (%s) are modeled above the kernel, not in the network lab.", link))
	}

	p.Maintenance, _ = product.ParseTasks(p.Scenario.Load.Maintenance)
	if p.file != nil {
		_, err = productOf(p.Scenario, p.file, "/server") // rejects unknown variables before anything is built
	} else if len(p.Maintenance) > 0 {
		err = errors.New("load.maintenance: needs a system file (--system)")
	}
	return p, err
}

func onlyArm(s scenario.Scenario, systems []string) (scenario.Scenario, error) {
	for _, key := range slices.Sorted(maps.Keys(s.Axes)) {
		if values := s.Axes[key]; len(values) > 1 {
			return s, fmt.Errorf("scenario %s: axis %s has the values %s; choose one, such as -L %[2]s=%[4]s",
				s.Name, key, strings.Join(values, ", "), values[0])
		}
	}

	arms, err := scenario.Arms(s, systems...)
	if err != nil {
		return s, err
	}
	s = arms[0].Scenario

	local := s.Placement == scenario.PlacementProcess || (s.Placement == scenario.PlacementTestbed && len(systems) > 0)
	if scenario.InLab(s) {
		return s, fmt.Errorf("scenario %s: its network settings need the network lab, which ab does not use; "+
			"leave them out, or use raftmark bench", s.Name)
	}
	if !local || s.Exchange != nil {
		return s, fmt.Errorf("scenario %s: has no cluster of local processes on loopback; want placement process", s.Name)
	}

	if s.AllOps {
		return s, fmt.Errorf("scenario %s: all_ops: ab stores no operations; use raftmark bench -L program=A,B", s.Name)
	}

	w := workloadOf(s)
	if w.CASShare > 0 || w.KeyDist == loadgen.KeysLatest || (w.Preload && w.KeyDist.Inserts()) {
		return s, fmt.Errorf("scenario %s: each turn of ab is a new load, so it cannot have CAS, key_dist latest, or a "+
			"preload with new keys; use raftmark bench -L program=A,B", s.Name)
	}
	if expectsHits(s) && preload.Needed(w) {
		return s, fmt.Errorf("scenario %s: the reads would miss, because %d keys are too many for an automatic preload; "+
			"use fewer keys, or set load.preload to true or false", s.Name, w.Keys)
	}
	return s, nil
}

// expectsHits reports whether the scenario's reads are meant to find a value.
func expectsHits(s scenario.Scenario) bool { return !s.Load.AllowMisses && s.Machine != "null" }

// workloadOf returns the scenario's workload, with a preload if its reads need one. Unlike in a benchmark, the preload
// has no time limit, because all clusters must have the same keys.
func workloadOf(s scenario.Scenario) loadgen.Workload {
	if !expectsHits(s) {
		return s.Workload()
	}
	return preload.Automatic(loadgen.Options{Workload: s.Workload()}).Workload
}

// Starter returns a function that starts a cluster of the given executable.
func (p Plan) Starter(executable string) ab.Starter {
	if p.file != nil {
		return System(p.Scenario, p.file, executable)
	}
	return Raftmark(p.Scenario, executable)
}

// Workload returns the scenario's workload.
func (p Plan) Workload() loadgen.Workload { return workloadOf(p.Scenario) }
