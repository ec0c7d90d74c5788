package bench

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestLoadNearTheDriversLimitIsAWarning(t *testing.T) {
	systems := []result.System{{Arm: "other", DriverMaxPerS: 1}, {Arm: "a", Driver: "http", DriverMaxPerS: 1000}}
	arm := experiment.NewArm(Arm{Name: "a"})
	for name, c := range map[string]struct {
		sum   result.Arm
		warns bool
	}{
		"far below": {result.Arm{Steady: &result.Steady{OfferedPerS: 400}}, false},
		"near":      {result.Arm{Steady: &result.Steady{OfferedPerS: 600}}, true},
		"search": {result.Arm{Saturation: &result.Saturation{
			Points: []result.SaturationPoint{{OfferedPerS: 100}, {OfferedPerS: 900}},
		}}, true},
	} {
		got := systemFindings(systems, arm, &c.sum)
		if warns := len(got) == 1 && got[0].Code == finding.DriverLimit; warns != c.warns {
			t.Errorf("%s: got %v, want a warning: %v", name, got, c.warns)
		}
	}
}

func TestRunningServersDoNotGetTheSettingsOfTheFile(t *testing.T) {
	all, err := Options{
		Scenario: OnService(DefaultScenario(), 3), Service: &Service{}, SystemFiles: []string{"etcd"},
	}.describe()
	if err != nil {
		t.Fatal(err)
	}
	if p := all[0].product; p.Promise != "" || p.Renewal != time.Second {
		t.Errorf("got the promise %q and the renewal period %v, want none and 1s", p.Promise, p.Renewal)
	}
}
