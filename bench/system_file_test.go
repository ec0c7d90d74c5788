package bench

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestLoadNearClientDriverLimitCausesWarning(t *testing.T) {
	systems := []result.System{{Arm: "other", DriverMaxPerS: 1}, {Arm: "a", Driver: "http", DriverMaxPerS: 1000}}
	arm := experiment.NewArm(scenario.Arm{Name: "a"})
	for name, c := range map[string]struct {
		summary result.Arm
		warns   bool
	}{
		"far below the limit": {result.Arm{Steady: &result.Steady{OfferedPerS: 400}}, false},
		"near the limit":      {result.Arm{Steady: &result.Steady{OfferedPerS: 600}}, true},
		"saturation search near the limit": {result.Arm{Saturation: &result.Saturation{
			Points: []result.SaturationPoint{{OfferedPerS: 100}, {OfferedPerS: 900}},
		}}, true},
	} {
		got := systemFindings(systems, arm, &c.summary)
		if warns := len(got) == 1 && got[0].Code == finding.DriverLimit; warns != c.warns {
			t.Errorf("%s: got findings %v, want driver-limit warning = %v", name, got, c.warns)
		}
	}
}

// A system file describes how the benchmark starts a system under test. The settings in that file do not apply to
// servers that are already running.
func TestSystemFileSettingsDoNotApplyToRunningServers(t *testing.T) {
	systems, err := Options{
		Scenario:    scenario.OnService(scenario.Default(), 3),
		Service:     &Service{},
		SystemFiles: []string{"etcd"},
	}.loadSystems()
	if err != nil {
		t.Fatal(err)
	}
	if p := systems[0].product; p.Promise != "" || p.Renewal != time.Second {
		t.Errorf("got durability guarantee %q and renewal period %v, want no guarantee and a period of 1s", p.Promise,
			p.Renewal)
	}
}
