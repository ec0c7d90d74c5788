package scenario

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/server"
)

// Nodes enable fault injection only if the scenario needs it.
func TestNodesEnableFaultInjectionOnlyWhenNeeded(t *testing.T) {
	s := Default()
	s.Faults = []FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}, {Kind: faultkind.PowerLoss, Trials: 1}}
	if ClusterOptions(s, "", "").Config.EnableFaults {
		t.Error("a scenario without disk faults starts nodes with --enable-faults")
	}
	s.Faults = append(s.Faults, FaultPlan{Kind: faultkind.LeaderDiskSlow, Trials: 1})
	s.DiskStallMax = StallLimit(server.StallOff)
	s.Sync = "none"
	if o := ClusterOptions(s, "", "").Config; !o.EnableFaults || o.DiskStallMax != server.StallOff || o.Sync != "none" {
		t.Errorf("got %+v, want the scenario's settings", o)
	}
}

func TestDurabilityOfAnArm(t *testing.T) {
	for want, change := range map[result.Durability]func(*Scenario){
		result.DurabilityFsync: func(*Scenario) {},
		result.DurabilityNone:  func(s *Scenario) { s.Sync = "none" },
		result.DurabilityMem: func(s *Scenario) {
			s.Log = "mem"
			s.Machine = "mem"
			s.Sync = "none"
		},
	} {
		s := Default()
		change(&s)
		if got := DurabilityOf(s); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// builtinScenarios returns the built-in scenarios by name.
func builtinScenarios(t *testing.T) map[string]Scenario {
	t.Helper()
	files, err := filepath.Glob("../scenarios/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d scenario files with error %v, want at least one", len(files), err)
	}
	scenarios := map[string]Scenario{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s, err := Parse(file, text)
		if err != nil {
			t.Fatal(err)
		}
		scenarios[s.Name] = s
	}
	return scenarios
}

func TestTracesOfTheWholeSteadyPhaseFitInANode(t *testing.T) {
	s := Default()
	s.Load.Rate = 5000
	s.Load.ReadShare = 0
	for _, steady := range []time.Duration{time.Second, 30 * time.Second, time.Hour, 24 * time.Hour} {
		s.Steady = Duration(steady)
		traces := 5000 * steady.Seconds() / float64(max(s.traceOneIn(), 16))
		if traces > 7500 || (steady > time.Second && traces < 6000) {
			t.Errorf("%v at 5,000 writes per second gives %.0f traces, want about 7,000", steady, traces)
		}
	}
}
