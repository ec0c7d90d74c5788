package sut

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
)

func TestOnlyAShortSteadyLoadGetsASmallerPrefill(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*scenario.Scenario)
		want   int
	}{
		"light load":    {func(*scenario.Scenario) {}, 8 << 20},
		"larger values": {func(s *scenario.Scenario) { s.Load.Payload = 1024 }, 20 << 20},
		"long run":      {func(s *scenario.Scenario) { s.Steady = scenario.Duration(time.Minute) }, 0},
		"closed loop":   {func(s *scenario.Scenario) { s.Capacity = &scenario.Capacity{Clients: []int{1}} }, 0},
		"restart":       {func(s *scenario.Scenario) { s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill}} }, 0},
		"preload":       {func(s *scenario.Scenario) { s.Load.KeyDist = "uniform" }, 0},
		"another build": {func(s *scenario.Scenario) { s.Program = "./before" }, 0},
		"another log":   {func(s *scenario.Scenario) { s.Log = "segments" }, 0},
		"no fsync":      {func(s *scenario.Scenario) { s.Sync = "none" }, 0},
	} {
		s := scenario.Default()
		s.Faults = nil
		s.Load.Rate, s.Load.Payload, s.Load.KeyDist = 1000, 128, "sequential"
		s.Warmup, s.Steady = 0, scenario.Duration(time.Second)
		c.change(&s)
		if got := prefillFor(s); got != c.want {
			t.Errorf("%s: got wal_prime_bytes %d, want %d", name, got, c.want)
		}
	}
}
