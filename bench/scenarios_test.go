package bench

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Each built-in scenario has a one-sentence description and a plausible planned duration.
func TestBuiltinScenariosHaveDescriptionAndDuration(t *testing.T) {
	scenarios, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range scenarios {
		if !strings.HasSuffix(s.Description, ".") && !strings.HasSuffix(s.Description, "?") {
			t.Errorf("%s: the description is not a sentence: %q", s.Name, s.Description)
		}
		if duration := s.Planned(); duration < 10*time.Second || duration > 2*time.Hour {
			t.Errorf("%s: got a planned duration of %v, want between 10s and 2h", s.Name, duration)
		}
	}
}

// Together, the failure scenarios cover the whole fault catalog.
func TestFailureScenariosCoverAllFaultKinds(t *testing.T) {
	var faultPlans []scenario.FaultPlan
	for _, name := range []string{"failures", "network", "pods", "leader-power-loss", "region-loss"} {
		s, err := LoadScenario(name)
		if err != nil {
			t.Fatal(err)
		}
		faultPlans = append(faultPlans, s.Faults...)
	}
	for _, kind := range faultkind.Names() {
		if !slices.ContainsFunc(faultPlans, func(p scenario.FaultPlan) bool { return p.Kind == kind }) {
			t.Errorf("no failure scenario has a trial of %s", kind)
		}
	}
}

// The scenario "failures" is short enough to run interactively, unless --profile raises the number of trials.
func TestFailuresScenarioIsShortByDefault(t *testing.T) {
	s, err := LoadScenario("failures")
	if err != nil {
		t.Fatal(err)
	}
	if duration := s.Planned(); duration == 0 || duration > 14*time.Minute {
		t.Errorf("got a planned duration of %v, want at most 14m", duration)
	}
	if limit := time.Duration(s.DiskStallMax); time.Duration(s.Trial.Watch) < 2*limit {
		t.Errorf("the observation window of %v is too short for the disk stall limit of %v", s.Trial.Watch, limit)
	}
}

// TestFaultFreeScenariosRunEndToEnd runs a scaled-down version of each fault-free scenario, in the configuration that
// differs most from the defaults. It also runs a load whose rate increases in steps, for which the result has per-step
// statistics.
func TestFaultFreeScenariosRunEndToEnd(t *testing.T) {
	t.Parallel()
	for name, axes := range map[string][]string{
		"storage":       {"log=segments"},
		"payload":       {"payload=64KiB"},
		"cluster-sizes": {"nodes=1"},
		"mixed":         {"read_share=0.99"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, err := LoadScenario(name)
			if err != nil {
				t.Fatal(err)
			}
			const second = scenario.Duration(time.Second)
			s.Runs, s.Load.Rate, s.Warmup, s.Steady, s.Node = 1, 100, second/5, second, smallPrefill()
			for _, axis := range axes {
				if err := s.Axis(axis); err != nil {
					t.Fatal(err)
				}
			}
			runToyScenario(t, s)
		})
	}

	t.Run("steps", func(t *testing.T) {
		t.Parallel()
		s := toyScenario(t)
		s.Faults, s.Steady = nil, scenario.Duration(2*time.Second)
		s.Load.Schedule = "step"
		s.Load.Steps = scenario.Steps{{Rate: 100, For: time.Second}, {Rate: 400, For: time.Second}}
		arm := runToyScenario(t, s)
		if len(arm.SteadySteps) != 2 {
			t.Fatalf("got %d steps, want 2", len(arm.SteadySteps))
		}
		for _, step := range arm.SteadySteps {
			if step.OfferedPerS < step.RatePerS*.6 || step.OfferedPerS > step.RatePerS*1.5 {
				t.Errorf("got load step %+v, want an offered rate of 0.6 to 1.5 times the configured rate", step)
			}
		}
	})
}

func runToyScenario(t *testing.T, s scenario.Scenario) result.Arm {
	t.Helper()
	outcome, err := Run(t.Context(), Options{
		Scenario:      s,
		Dir:           filepath.Join(t.TempDir(), "result"),
		Executable:    executable(t),
		CalibrateEach: 10 * ms,
	})
	if err != nil {
		t.Fatal(err)
	}
	arm := outcome.Summary.Arms[0]
	t.Logf("verdict %s: %q", outcome.Summary.Verdict, arm.Validity)
	if outcome.Summary.Verdict == result.VerdictUnsafe || arm.Safety.Lost != 0 || arm.Safety.Linearizable != "ok" ||
		arm.Steady == nil || arm.Steady.OK == 0 {
		t.Errorf("got verdict %s and safety report %+v, want a non-empty, linearizable history without lost writes",
			outcome.Summary.Verdict, arm.Safety)
	}
	return arm
}
