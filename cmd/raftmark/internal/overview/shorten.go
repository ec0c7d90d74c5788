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

	case overview.Throughput, overview.Loaded: // one search per transport takes minutes, and cannot rank them
		s.Transport = "tcp"
		s.Axes = nil
		s.Description = map[string]string{
			overview.Throughput: "The throughput that the cluster sustains for 30 s, from one search.",
			overview.Loaded:     "Throughput dip, backlog and recovery time after a leader kill under heavy load.",
		}[s.Name]
		if s.Saturation != nil {
			s.Saturation.TimeMax = scenario.Duration(75 * time.Second)
		}

	case overview.Capacity:
		s.Description = "Peak throughput of TCP, TLS and QUIC on a small state, in a closed loop."
		s.Axes = map[string][]string{"transport": {"tcp", "tls", "quic"}}
		s.Capacity.Clients = []int{256}
		s.Capacity.CheckOneIn = 16
		s.Runs = 5
		s.Interleave = "rounds"
		s.Warmup, s.Steady = scenario.Duration(100*time.Millisecond), scenario.Duration(time.Second)

	case overview.Batching:
		s.Description = "Throughput, and latency at a fixed rate, with and without batching and pipelining. Three nodes " +
			"run in one process."
		s.Link.Delay = scenario.Duration(5 * time.Millisecond)
		delete(s.Axes, "rtt")
		s.Open = &scenario.Open{Rates: []scenario.Rate{1000}, Duration: scenario.Duration(400 * time.Millisecond)}

	case overview.Standard:
		s.Description = "Outage of TCP and QUIC after a leader kill under a light load, with and without disconnect hints."
		s.Runs = 1
		s.Warmup = scenario.Duration(300 * time.Millisecond)
		s.Steady = scenario.Duration(time.Second) // only the baseline of the recovery; see sizeBaseline

		s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 6}} // the minimum for an interval of the median
		s.Trial.Settle = scenario.Duration(100 * time.Millisecond)               // each trial ends with a recovery
		s.Trial.Watch = scenario.Duration(300 * time.Millisecond)
		s.Axes["disconnect_hints"] = []string{"false", "true"}
	}
}

// CopyTransports makes a shortened scenario measure the transports of another one.
func CopyTransports(to, from *scenario.Scenario) {
	to.Transport = from.Transport
	if from.Axes["transport"] != nil {
		to.Axes = map[string][]string{"transport": from.Axes["transport"]}
	}
}
