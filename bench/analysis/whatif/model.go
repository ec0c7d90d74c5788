package whatif

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/raftmark/raftmark/bench/result/proberecord"
	"github.com/raftmark/raftmark/internal/stats"
)

// Hardware holds the latency of one fsync and the round-trip time between nodes.
type Hardware struct {
	FsyncUs float64 `json:"fsync_us"`
	RTTUs   float64 `json:"rtt_us"`
}

// Path is the critical path of a write.
type Path struct {
	// Serial counts the leader's fsyncs that do not overlap with replication. Replica counts the fsyncs that run on every
	// node, and must complete on a majority.
	Serial     int `json:"serial_fsyncs"`
	Replica    int `json:"replica_fsyncs"`
	RoundTrips int `json:"round_trips"`
	// LeaderDisk is set if a write waits for the leader's own fsyncs even after the followers alone form a quorum.
	LeaderDisk bool `json:"leader_disk"`
	// GroupCommit is set if one fsync covers all pending writes. Otherwise each write needs its own fsync.
	GroupCommit bool `json:"group_commit"`
}

// Raftmark returns the critical path of raftmark's own nodes with default settings.
func Raftmark() Path { return Path{Replica: 1, RoundTrips: 1, GroupCommit: true} }

const (
	waitsMax = 64
	// groupMin is the minimum number of writes per fsync that counts as group commit.
	groupMin = 2
)

// PathOf derives the critical path of a write from a probe result.
func PathOf(p *proberecord.Probe) (Path, error) {
	counts := map[proberecord.Delayed]int{}
	for _, of := range []proberecord.Delayed{proberecord.Fsyncs, proberecord.RoundTrips, proberecord.FollowerFsyncs} {
		c := p.Write().Count(of)
		if c == nil && p.Nodes == 1 && of != proberecord.Fsyncs {
			continue
		}
		if c == nil {
			return Path{}, fmt.Errorf("the probe did not measure %s", of)
		}
		if !c.Linear() {
			return Path{}, fmt.Errorf("the probe's %s depend on the delay, so a timer may be on the path", of)
		}

		n, whole := c.Whole()
		if !whole || n > waitsMax {
			return Path{}, fmt.Errorf("the probe's %s are %.2f to %.2f, want one whole number up to %d; probe again with a "+
				"longer --duration", of, c.Low, c.High, waitsMax)
		}
		counts[of] = n
	}

	if p.Load == nil {
		return Path{}, errors.New("the probe did not measure writes per fsync")
	}

	replica := min(counts[proberecord.FollowerFsyncs], counts[proberecord.Fsyncs])
	return Path{
		Serial:      counts[proberecord.Fsyncs] - replica,
		Replica:     replica,
		RoundTrips:  counts[proberecord.RoundTrips],
		LeaderDisk:  p.LeaderDisk != proberecord.No,
		GroupCommit: p.Load.WritesPerFsync == nil || p.Load.WritesPerFsync.Value >= groupMin,
	}, nil
}

const (
	simulatedWrites = 20_000
	// spread is the relative jitter of fsync latency. Without it, the followers' fsyncs would stay in lockstep.
	spread = 0.1
)

// simulate returns the median time that a write spends on disk and network, and the fraction of writes that arrive
// while the in-flight window is full.
func (b *Baseline) simulate(h Hardware) (medianUs, blocked float64) {
	random := rand.New(rand.NewPCG(1, 1))
	arrivals := make([]float64, simulatedWrites)
	now := 0.0
	for i := range arrivals {
		gap := 1e6 / b.WritesPerS
		if b.Poisson {
			gap *= random.ExpFloat64()
		}
		now += gap
		arrivals[i] = now
	}

	// fsyncs returns the time at which each write completes n sequential fsyncs on one disk. A write that arrives during a
	// sequence waits until the whole sequence has finished.
	fsyncs := func(n int, ready []float64) []float64 {
		times := slices.Clone(ready)
		start := math.Inf(-1)
		end := math.Inf(-1)
		for i, at := range times {
			if at > start || !b.Path.GroupCommit {
				start = max(at, end)
				end = start
				for range n {
					end += h.FsyncUs * (1 + spread*(2*random.Float64()-1))
				}
			}
			times[i] = end
		}
		return times
	}
	sent := fsyncs(b.Path.Serial, arrivals)
	durable := make([][]float64, b.Nodes) // index 0 is the leader
	for node := range durable {
		durable[node] = fsyncs(b.Path.Replica, sent)
	}

	network := float64(b.Path.RoundTrips) * h.RTTUs
	latencies := make([]float64, len(sent))
	acks := make([]float64, b.Nodes)
	oldest := 0
	for i := range sent {
		for node := range acks {
			acks[node] = durable[node][i] + network
		}
		acks[0] = durable[0][i]
		slices.Sort(acks)

		done := acks[b.Nodes/2]
		if b.Path.LeaderDisk {
			done = max(done, durable[0][i])
		}
		latencies[i] = done - arrivals[i]
		for oldest < i && arrivals[oldest]+latencies[oldest] <= sent[i] {
			oldest++
		}

		if b.Window > 0 && i-oldest >= b.Window {
			blocked++
		}
	}

	slices.Sort(latencies)
	return stats.Median(latencies), blocked / simulatedWrites
}
