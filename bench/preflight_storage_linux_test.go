package bench

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/hosts"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/quantity"
)

// leaderlessSystem writes a system file without a leader query, and returns a scenario for it with the given faults.
func leaderlessSystem(t *testing.T, kinds ...string) Options {
	t.Helper()
	file := filepath.Join(t.TempDir(), "store.yaml")
	text := "version: 1\nname: store\nstart: sh {{client.port}}\nwrite: {resp: 'SET {{key}} {{value}}'}\n" +
		"read: {resp: 'GET {{key}}'}\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}

	s, _ := scenario.OnTestbed(scenario.Default(), "store")
	s.Faults = nil
	for _, kind := range kinds {
		s.Faults = append(s.Faults, scenario.FaultPlan{Kind: kind, Trials: 1})
	}
	return Options{Scenario: s, SystemFiles: []string{file}, Dir: t.TempDir()}
}

// wantRefusal checks that err contains fix, or that it is nil if fix is "".
func wantRefusal(t *testing.T, name string, err error, fix string) {
	t.Helper()
	if (err == nil) != (fix == "") || (err != nil && !strings.Contains(err.Error(), fix)) {
		t.Errorf("%s: got error %v, want one only with the fix %q", name, err, fix)
	}
}

func TestVolatileStorageIsRefusedUnlessAskedFor(t *testing.T) {
	dir := filepath.Join(need.Tmpfs(t), "not", "yet")
	for _, c := range []struct{ scenario, axis, fix string }{
		{"quick", "", "--output"},
		{"quick", "durability=none,fsync", "--output"},
		{"closed-floor", "durability=none", "--output"}, // the baseline always syncs
		{"quick", "allow_volatile=true", ""},
		{"quick", "durability=none", ""},
		{"safety", "", ""},
		{"transport-quick", "", ""},
	} {
		s, err := LoadScenario(c.scenario)
		if err == nil && c.axis != "" {
			err = s.Axis(c.axis)
		}
		if err != nil {
			t.Fatal(err)
		}
		_, err = CheckSystems(t.Context(), Options{Scenario: s, Dir: dir})
		wantRefusal(t, c.scenario+" "+c.axis, err, c.fix)
	}

	o := leaderlessSystem(t)
	o.Dir = dir
	_, err := Run(t.Context(), o)
	wantRefusal(t, "system file", err, "allow_volatile")
	if _, err := os.Stat(filepath.Dir(dir)); err == nil {
		t.Error("a refused benchmark created its directory")
	}
}

func TestVolatileStorageOfAHostIsRefused(t *testing.T) {
	o := leaderlessSystem(t)
	o.Scenario = scenario.OnHosts(o.Scenario)
	for verdict, fix := range map[string]string{
		result.StorageUnstable + ": tmpfs":      "host b has no stable storage",
		result.StorageSuspicious + ": too fast": "",
	} {
		found := hosts.Found{Hosts: []result.Host{
			{Name: "a", Storage: result.Storage{Verdict: result.StorageHonest}, RoundTripsUs: make([]float64, 3)},
			{Name: "b", Storage: result.Storage{Verdict: verdict}, RoundTripsUs: make([]float64, 3)},
			{Name: "local"},
		}}
		wantRefusal(t, verdict, o.preflightHosts(nil, found), fix)
	}
}

func TestDelayThatCannotApplyIsRefused(t *testing.T) {
	for name, fix := range map[string]string{"closed-floor": "-L system=raftmark", "transport-quick": "leave them out"} {
		s, err := LoadScenario(name)
		if err != nil {
			t.Fatal(err)
		}
		s.Link.Delay = scenario.Duration(time.Millisecond)
		_, err = CheckSystems(t.Context(), Options{Scenario: s, Dir: t.TempDir()})
		wantRefusal(t, name, err, fix)
	}

	o := leaderlessSystem(t)
	o.Scenario.SyncDelay = quantity.Fixed(5 * time.Millisecond)
	t.Setenv("TMPDIR", o.SystemFiles[0]) // it is not a directory, so no FUSE disk can be mounted there
	_, err := CheckSystems(t.Context(), o)
	wantRefusal(t, "sync_delay", err, "needs FUSE")
}

func TestLeaderFaultsNeedAKnownLeader(t *testing.T) {
	for kind, fix := range map[string]string{
		"leader-kill":     "add the key leader",
		"host-loss":       "add the key leader",
		"rolling-restart": "",
		"power-loss":      "",
		"noop":            "",
	} {
		_, err := leaderlessSystem(t, kind).loadSystems()
		wantRefusal(t, kind, err, fix)
	}

	for command, fix := range map[string]string{"": "--leader-of", "echo 1": ""} {
		o := leaderlessSystem(t, "leader-kill")
		o.Scenario = scenario.OnService(o.Scenario, 3)
		o.Service = &Service{LeaderOf: command}
		_, err := o.loadSystems()
		wantRefusal(t, "running servers", err, fix)
	}
}
