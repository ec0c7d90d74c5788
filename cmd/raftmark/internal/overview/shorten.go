package overview

import (
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Shorten reduces the built-in scenario of a part to what the overview's page shows, so that all parts together take
// about four minutes. [Size] changes the paired whole runs to slices where it can.
func Shorten(s *scenario.Scenario) {
	switch s.Name {
	case overview.Latency:
		s.Runs = 5
		s.Interleave = "rounds"
		s.Steady = scenario.Duration(2400 * time.Millisecond)

	case overview.Loaded:
		s.Description = "Outage, backlog and recovery time of each transport after a pause of the leader under heavy load."
		pairTrials(s, scenario.FaultPlan{Kind: faultkind.LeaderPause, Trials: 3})
		s.Trial.Watch = scenario.Duration(300 * time.Millisecond) // the backlog drains before the old leader returns

	case overview.Capacity:
		s.Description = "Throughput of TCP, TLS and QUIC on a small state, and their latency at each load."
		s.Axes = map[string][]string{"transport": {"tcp", "tls", "quic"}}
		s.Capacity.Clients = []int{1024}
		s.Capacity.CheckOneIn = 64
		s.Runs = 4
		s.Interleave = "rounds"
		s.Warmup, s.Steady = scenario.Duration(100*time.Millisecond), scenario.Duration(time.Second)
		s.Open = &scenario.Open{
			Rates:    plannedRates(),
			Warmup:   scenario.Duration(100 * time.Millisecond),
			Duration: scenario.Duration(400 * time.Millisecond),
			Runs:     1,
		}

	case overview.Batching:
		s.Description = "Throughput, and latency at a fixed rate, with and without batching and pipelining. Three nodes " +
			"run in one process."
		s.Link.Delay = scenario.Duration(5 * time.Millisecond)
		delete(s.Axes, "rtt")
		s.Open = &scenario.Open{Rates: []scenario.Rate{1000}, Duration: scenario.Duration(400 * time.Millisecond)}

	case overview.Standard:
		s.Description = "Outage of each transport under a light load, after a crash and after a pause of the leader."

		const trials = 6 // the minimum for an interval of the median
		pairTrials(s, scenario.FaultPlan{Kind: faultkind.LeaderKill, Trials: trials},
			scenario.FaultPlan{Kind: faultkind.LeaderPause, Trials: trials})
		s.Trial.Watch = scenario.Duration(100 * time.Millisecond)
	}
}

// pairTrials makes a part one round of short, paired trials of the three transports.
func pairTrials(s *scenario.Scenario, faults ...scenario.FaultPlan) {
	s.Axes = map[string][]string{"transport": {"tcp", "tls", "quic"}}
	s.Runs = 1
	s.Interleave = "rounds"
	s.Warmup = scenario.Duration(300 * time.Millisecond)
	s.Steady = scenario.Duration(time.Second) // only the baseline of the recovery; see sizeBaseline
	s.Faults = faults
	s.Trial.Settle = 0 // each trial ends with a recovery
}

// CopyTransports makes a shortened scenario measure the transports of another one.
func CopyTransports(to, from *scenario.Scenario) {
	to.Transport = from.Transport
	delete(to.Axes, "transport")
	if from.Axes["transport"] != nil {
		to.Axes = map[string][]string{"transport": from.Axes["transport"]}
	}
}
