package scenario

import (
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/quantity"
)

var update = flag.Bool("update", false, "rewrite golden files")

func TestAbsentFieldsAreDefaults(t *testing.T) {
	got, err := Parse("x.yaml", []byte("name: x\nload: {rate: 500/s}\nfaults: [{kind: noop}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := Default()
	want.Name = "x"
	want.Load.Rate = 500
	want.Faults = []FaultPlan{{Kind: "noop", Trials: 1}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got\n%+v\nwant\n%+v", got, want)
	}
}

func TestExplicitVersionOneKeepsDefaults(t *testing.T) {
	got, err := Parse("x", []byte("version: 1\nnodes: 5\n"))
	want := Default()
	want.Nodes = 5
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got scenario %+v and error %v, want %+v", got, err, want)
	}
}

func TestUnits(t *testing.T) {
	text := "name: x\nheartbeat: 20ms\nload: {rate: 12.5, payload: 4KiB, timeout: 2s}\nelection: {min: 1s, max: 2s}\n"
	s, err := Parse("x.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if s.Load.Rate != 12.5 || s.Load.Payload != 4096 || s.Load.Timeout != Duration(2*time.Second) ||
		s.Heartbeat != Duration(20*time.Millisecond) || s.Election.Max != Duration(2*time.Second) {
		t.Errorf("got %+v, want rate 12.5, payload 4096, timeout 2s, heartbeat 20ms and election.max 2s", s)
	}
}

// The errors for each file testdata/bad/NAME.yaml must match testdata/bad/NAME.golden.txt.
func TestBadScenarios(t *testing.T) {
	files, err := filepath.Glob("testdata/bad/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no files in testdata/bad: %v", err)
	}

	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}

			_, err = Parse(filepath.Base(file), text)
			if err == nil {
				t.Fatal("Parse accepted the invalid scenario")
			}

			golden := strings.TrimSuffix(file, ".yaml") + ".golden.txt"
			if *update {
				if err := os.WriteFile(golden, []byte(err.Error()+"\n"), 0o644); err != nil {
					t.Fatal(err)
				}
			}

			want, readErr := os.ReadFile(golden)
			if readErr != nil {
				t.Fatal(readErr)
			}
			if got := err.Error() + "\n"; got != string(want) {
				t.Errorf("got\n%swant\n%s", got, want)
			}
		})
	}
}

func TestArms(t *testing.T) {
	s := Default()
	for _, axis := range []string{"transport=tcp,quic", "payload=128,1KiB", "nodes=5"} {
		if err := s.Axis(axis); err != nil {
			t.Fatal(err)
		}
	}

	arms, err := Arms(s)
	if err != nil {
		t.Fatal(err)
	}

	var names []string
	for _, arm := range arms {
		names = append(names, arm.Name)
		if arm.Scenario.Nodes != 5 || arm.Scenario.Axes != nil {
			t.Errorf("arm %s: got %d nodes and axes %v, want 5 nodes and no axes", arm.Name, arm.Scenario.Nodes,
				arm.Scenario.Axes)
		}
	}

	want := []string{
		"payload=128,transport=tcp", "payload=128,transport=quic",
		"payload=1KiB,transport=tcp", "payload=1KiB,transport=quic",
	}
	if !reflect.DeepEqual(names, want) {
		t.Errorf("got %v, want %v", names, want)
	}
	if got := arms[3].Scenario.Load.Payload; got != 1024 {
		t.Errorf("got payload %d, want 1024", got)
	}
}

func TestArmWithoutAxesIsNamedByItsTransport(t *testing.T) {
	arms, err := Arms(Default())
	if err != nil || len(arms) != 1 || arms[0].Name != "transport=tcp" {
		t.Errorf("got arms %v and error %v, want one arm named transport=tcp", arms, err)
	}
}

func TestBadAxes(t *testing.T) {
	for axis, want := range map[string]string{
		"transport":          `axis "transport": must be key=value,value,...`,
		"color=red":          `axes.color is unknown: must be an axis from`,
		"nodes=3,x":          `axes.nodes is "x": must be a whole number`,
		"payload=128,lots":   `axes.payload is "lots": must be a size such as`,
		"heartbeat=1":        `axes.heartbeat is "1": must be a duration such as`,
		"transport=tcp,ipx":  `arm transport=ipx: transport is "ipx": must be one of tcp, tls, quic`,
		"heartbeat=10ms,50s": "arm heartbeat=50s: heartbeat is 50s: must be below election.min (150ms)",
		"nodes=3,3":          `axes.nodes is "3": must be listed once`,
	} {
		s := Default()
		err := s.Axis(axis)
		if err == nil {
			_, err = Arms(s)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", axis, err, want)
		}
	}
}

func mustParse(t *testing.T, text string) Scenario {
	t.Helper()
	s, err := Parse("x.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestDurabilityAxis(t *testing.T) {
	s := Default()
	s.Machine = "mem"
	if err := s.Axis("durability=fsync,none,mem"); err != nil {
		t.Fatal(err)
	}
	arms, err := Arms(s)
	if err != nil {
		t.Fatal(err)
	}
	for _, arm := range arms {
		if durability := string(DurabilityOf(arm.Scenario)); "durability="+durability != arm.Name {
			t.Errorf("arm %s: got durability %s, want the durability in the arm's name", arm.Name, durability)
		}
	}
	if err := s.Axis("durability=fsync,paper"); err == nil || !strings.Contains(err.Error(), "fsync, none or mem") {
		t.Errorf("got %v, want an error that lists the valid durability values", err)
	}
}

func TestUnsupportedSyncDelayIsRejected(t *testing.T) {
	for _, change := range []func(s *Scenario){
		func(s *Scenario) { s.SyncDelay.Min = -1 },
		func(s *Scenario) { s.SyncDelay.Max = time.Duration(s.Election.Min/4 + 1) },
		func(s *Scenario) { s.Sync = "none" },
		func(s *Scenario) { s.System = SystemFloor },
		func(s *Scenario) { s.Faults = []FaultPlan{{Kind: "leader-disk-slow", Trials: 1}} },
		func(s *Scenario) { s.Faults = []FaultPlan{{Kind: "chaos", Trials: 1}} },
	} {
		s := Default()
		s.SyncDelay = quantity.Fixed(time.Millisecond)
		change(&s)
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), "sync_delay is ") {
			t.Errorf("got %v, want an error about sync_delay", err)
		}
	}
}

func TestScenarioRoundTrips(t *testing.T) {
	for _, s := range builtinScenarios(t) {
		text, err := Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		reparsed, err := Parse("effective.yaml", text)
		if err != nil {
			t.Fatalf("%v\nin\n%s", err, text)
		}
		if !reflect.DeepEqual(reparsed, s) {
			t.Errorf("got\n%+v\nwant\n%+v\nafter parsing\n%s", reparsed, s, text)
		}
	}
}
