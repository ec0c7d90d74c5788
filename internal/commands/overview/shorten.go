package overview

import (
	"time"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/faultkind"
)

// Shorten reduces the built-in scenario of a part to what the overview's page shows, so that all parts together take
// about four minutes. [Size] changes the paired whole runs to slices where it can.
func Shorten(s *bench.Scenario) {
	switch s.Name {
	case overview.Latency:
		s.Runs = 5
		s.Interleave = "rounds"
		s.Steady = bench.Duration(2400 * time.Millisecond)

	case overview.Throughput, overview.Loaded: // one search per transport takes minutes, and cannot rank them
		s.Transport = "tcp"
		s.Axes = nil
		s.Description = map[string]string{
			overview.Throughput: "The throughput that the cluster sustains for 30 s, from one search.",
			overview.Loaded:     "Throughput dip, backlog and recovery time after a leader kill under heavy load.",
		}[s.Name]
		if s.Saturation != nil {
			s.Saturation.TimeMax = bench.Duration(75 * time.Second)
		}

	case overview.Capacity:
		s.Description = "Peak throughput of TCP, TLS and QUIC on a small state, in a closed loop."
		s.Axes = map[string][]string{"transport": {"tcp", "tls", "quic"}}
		s.Capacity.Clients = []int{256}
		s.Capacity.CheckOneIn = 16
		s.Runs = 5
		s.Interleave = "rounds"
		s.Warmup, s.Steady = bench.Duration(100*time.Millisecond), bench.Duration(time.Second)

	case overview.Batching:
		s.Description = "Throughput, and latency at a fixed rate, with and without batching and pipelining. Three nodes " +
			"run in one process."
		s.Link.Delay = bench.Duration(5 * time.Millisecond)
		delete(s.Axes, "rtt")
		s.Open = &bench.Open{Rates: []bench.Rate{1000}, Duration: bench.Duration(400 * time.Millisecond)}

	case overview.Standard:
		s.Description = "Outage of TCP and QUIC after a leader kill under a light load, with and without disconnect hints."
		s.Runs = 1
		s.Warmup = bench.Duration(300 * time.Millisecond)
		s.Steady = bench.Duration(time.Second) // only the baseline of the recovery; see sizeBaseline

		s.Faults = []bench.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 6}} // the minimum for an interval of the median
		s.Trial.Settle = bench.Duration(100 * time.Millisecond)               // each trial ends with a recovery
		s.Trial.Watch = bench.Duration(300 * time.Millisecond)
		s.Axes["disconnect_hints"] = []string{"false", "true"}
	}
}

// CopyTransports makes a shortened scenario measure the transports of another one.
func CopyTransports(to, from *bench.Scenario) {
	to.Transport = from.Transport
	if from.Axes["transport"] != nil {
		to.Axes = map[string][]string{"transport": from.Axes["transport"]}
	}
}
