package bench

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/scenario"
)

func TestBuiltinScenariosAreValid(t *testing.T) {
	scenarios, err := Builtin()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"standard", "quick", "closed", "failover"} {
		found := false
		for _, s := range scenarios {
			found = found || s.Name == want
		}
		if !found {
			t.Errorf("no built-in scenario %q", want)
		}
	}
}

func TestBuiltinScenariosKillEnoughLeadersPerArm(t *testing.T) {
	s, err := LoadScenario(DefaultScenarioName)
	if err != nil {
		t.Fatal(err)
	}
	for name, killsMin := range map[string]int{"standard": 10, "failover": 20} {
		if s, err = LoadScenario(name); err != nil {
			t.Fatal(err)
		}
		if got := s.Faults[0].Trials * s.Runs; s.Faults[0].Kind != "leader-kill" || got < killsMin {
			t.Errorf("%s: got %d trials of %s per configuration, want at least %d trials of leader-kill", name, got,
				s.Faults[0].Kind, killsMin)
		}
	}
}

func TestLoadScenarioErrorListsBuiltins(t *testing.T) {
	_, err := LoadScenario("standrad")
	if err == nil || !strings.Contains(err.Error(), "standard") || !strings.Contains(err.Error(), `"standrad"`) {
		t.Errorf("got %v, want an error naming the scenarios that exist", err)
	}
	if _, err = LoadScenario("no/such.yaml"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v, want os.ErrNotExist", err)
	}
}

// The built-in scenarios must be able to detect the loss of any write, so no write may overwrite another.
func TestBuiltInScenariosReadEveryWriteBack(t *testing.T) {
	for _, name := range []string{"quick", "standard", "failover"} {
		s, err := LoadScenario(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Validate(); err != nil || s.Load.KeyDist != "sequential" {
			t.Errorf("%s: got key_dist %q and validation error %v; want sequential and no error", name, s.Load.KeyDist, err)
		}
	}
}

// A profile, such as quick or paper, sets the total number of trials per fault and divides them among the runs.
func TestProfilesDivideTrialsAmongRuns(t *testing.T) {
	for _, p := range scenario.Profiles() {
		s, err := LoadScenario("failures")
		if err != nil {
			t.Fatal(err)
		}

		withoutProfile := s.Clone()
		if err := s.UseProfile(p.Name); err != nil {
			t.Fatal(err)
		}
		if err := s.Validate(); err != nil {
			t.Errorf("%s: %v", p.Name, err)
		}

		for _, plan := range s.Faults {
			want := p.Trials
			if plan.Kind == "noop" {
				want = max(p.Runs, p.Trials/10)
			}
			if got := plan.Trials * s.Runs; got != want {
				t.Errorf("profile %s: got %d trials of %s over all runs, want %d", p.Name, got, plan.Kind, want)
			}
		}

		if p.Name == "quick" && withoutProfile.Planned() >= s.Planned() {
			t.Errorf("got a planned duration of %v without a profile and %v with profile quick, want the first shorter",
				withoutProfile.Planned(), s.Planned())
		}
	}

	s := scenario.Default()
	if err := s.UseProfile("quick"); err == nil {
		t.Error("UseProfile succeeded for a scenario without faults")
	}
	if err := s.UseProfile("slow"); err == nil || !strings.Contains(err.Error(), "one of quick, standard, paper") {
		t.Errorf("got %v, want an error that lists the profiles", err)
	}
}

func TestChangedBuiltinScenarioLosesItsDescription(t *testing.T) {
	for _, clients := range [][]int{nil, {4, 16}} {
		s, _, err := LoadScenarioWith("capacity", func(s *Scenario) error {
			if clients != nil {
				s.Capacity.Clients = clients
			}
			return nil
		})
		if err != nil || (s.Description == "") != (clients != nil) {
			t.Errorf("clients %v: got the description %q and the error %v, want one only without a change", clients,
				s.Description, err)
		}
	}
}
