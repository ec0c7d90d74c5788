package bench

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/internal/sut"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/harness/supervisor"
)

func TestLoadNearClientDriverLimitCausesWarning(t *testing.T) {
	systems := []result.System{{Arm: "other", DriverMaxPerS: 1}, {Arm: "a", Driver: "http", DriverMaxPerS: 1000}}
	arm := experiment.NewArm(Arm{Name: "a"})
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
		Scenario:    OnService(DefaultScenario(), 3),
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

func TestSyncDelayWithoutFUSEIsIgnoredWithWarning(t *testing.T) {
	if err := supervisor.Available(); err != nil {
		t.Skip(err)
	}
	file := filepath.Join(t.TempDir(), "store.yaml")
	text := "version: 1\nname: store\nstart: sh {{client.port}}\nwrite: {resp: 'SET {{key}} {{value}}'}\n" +
		"read: {resp: 'GET {{key}}'}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	t.Setenv("TMPDIR", file) // TMPDIR is not a directory, so no FUSE disk can be mounted there
	s, _ := OnTestbed(DefaultScenario(), "store")
	s.Faults, s.SyncDelay = nil, Duration(5*time.Millisecond)
	o := Options{Scenario: s, SystemFiles: []string{file}}
	systems, err := o.loadSystems()
	if err != nil {
		t.Fatal(err)
	}

	findings, err := o.fitToHost(t.Context(), systems)
	if err != nil || len(findings) != 1 || findings[0].Code != finding.SyncDelayIgnored || findings[0].Severity.Fails() {
		t.Fatalf("got findings %v and error %v, want only a warning that sync_delay is ignored", findings, err)
	}
	if _, stored := config(o.Scenario)["sync_delay"]; stored || sut.OnDisks(systems[0].arm.Scenario) {
		t.Error("the scenario still has sync_delay or uses FUSE disks, want neither")
	}

	o.Scenario.Faults = []FaultPlan{{Kind: "power-loss", Trials: 1}}
	if _, err := o.fitToHost(t.Context(), systems); err == nil {
		t.Error("got no error for a power loss without FUSE")
	}
}
