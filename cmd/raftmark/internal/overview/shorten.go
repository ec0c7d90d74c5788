package overview

import (
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Shorten reduces the built-in scenario of a part to what the overview's page shows, so that all parts together take
// about six minutes. [Size] changes the paired whole runs to slices where it can.
func Shorten(s *scenario.Scenario) {
	switch s.Name {
	case overview.Latency:
		s.Runs = 5
		s.Interleave = "rounds"
		s.Steady = scenario.Duration(2400 * time.Millisecond)

	case overview.Loaded: // like the part sustained, whose throughput sets its rate
		s.Description = "Throughput dip, backlog and recovery time after a leader kill under heavy load."
		s.Transport = "tcp"
		s.Axes = nil

	case overview.Capacity:
		s.Description = "Throughput of TCP, TLS and QUIC on a small state, and their latency at each load."
		s.Axes = map[string][]string{"transport": {"tcp", "tls", "quic"}}
		s.Capacity.Clients = []int{1024}
		s.Capacity.CheckOneIn = 64
		s.Runs = 5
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
		s.Runs = 1
		s.Warmup = scenario.Duration(300 * time.Millisecond)
		s.Steady = scenario.Duration(time.Second) // only the baseline of the recovery; see sizeBaseline

		const trials = 6 // the minimum for an interval of the median
		s.Faults = []scenario.FaultPlan{
			{Kind: faultkind.LeaderKill, Trials: trials}, {Kind: faultkind.LeaderPause, Trials: trials},
		}
		s.Trial.Settle = scenario.Duration(100 * time.Millisecond) // each trial ends with a recovery
		s.Trial.Watch = scenario.Duration(300 * time.Millisecond)
		s.Axes["transport"] = []string{"tcp", "tls", "quic"}
	}
}

// CopyTransports makes a shortened scenario measure the transports of another one.
func CopyTransports(to, from *scenario.Scenario) {
	to.Transport = from.Transport
	if from.Axes["transport"] != nil {
		to.Axes = map[string][]string{"transport": from.Axes["transport"]}
	}
}
