package study

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/scenario"
)

// Plan lists the cells (see [Cell]) of a study in measurement order.
type Plan struct {
	Cells []Cell
	// Runs is the number of interleaved runs per stack (a transport with its settings) for each load.
	Runs int
	// Nodes is the cluster size. 0 selects three.
	Nodes int
	// Payload is the size of the values under all loads. 0 selects that of each load.
	Payload scenario.Size
	// share, if positive, is the minimum budget of each cell.
	share time.Duration
}

// Cell is one combination of network conditions and load.
type Cell struct {
	RoundTrip time.Duration
	Loss      float64 // fraction of packets
	Load      stacks.Load
	Stacks    []string
	Bandwidth scenario.Bandwidth // of each link; 0 for no limit
}

// Grid is a set of networks: all combinations of its round-trip times and loss rates.
type Grid struct {
	RoundTrips []time.Duration
	Losses     []float64
	Runs       int
	// Limited lists networks of the grid on which the heavy load is also measured with a bandwidth limit.
	Limited []Cell
}

// Full returns the grid of the published study.
func Full() Grid {
	const ms = time.Millisecond
	return Grid{
		RoundTrips: []time.Duration{10 * ms, 50 * ms, 150 * ms},
		Losses:     []float64{0, 0.001, 0.01},
		Runs:       5,
		Limited: []Cell{ // the values of the heavy load take 2.05 MB/s
			{RoundTrip: 50 * ms, Bandwidth: 2_800_000},
			{RoundTrip: 50 * ms, Loss: 0.01, Bandwidth: 2_800_000},
			{RoundTrip: 50 * ms, Loss: 0.01, Bandwidth: 4_000_000},
		},
	}
}

// Quick returns a grid of four networks, with too few runs to decide most of them.
func Quick() Grid {
	const ms = time.Millisecond
	return Grid{RoundTrips: []time.Duration{10 * ms, 50 * ms}, Losses: []float64{0, 0.01}, Runs: 2}
}

// Plan returns the cells of the grid. The capacity of a network comes first, because it shows which stacks cannot carry
// the heavy load.
func (g Grid) Plan() Plan {
	p := Plan{Runs: g.Runs}
	for _, loss := range g.Losses {
		for _, rtt := range g.RoundTrips {
			for _, load := range []stacks.Load{stacks.Capacity(), stacks.Heavy(), stacks.Light()} {
				p.Cells = append(p.Cells, Cell{RoundTrip: rtt, Loss: loss, Load: load, Stacks: stacks.All()})
			}
		}
	}
	for _, c := range g.Limited {
		c.Load = stacks.Heavy()
		c.Stacks = stacks.All()
		p.Cells = append(p.Cells, c)
	}
	return p
}

// WithBudget returns a plan that adds rounds to each load until its comparisons are decided or its share is spent.
func (p Plan) WithBudget(budget time.Duration) Plan {
	p.Runs = 1
	p.share = max(time.Second, budget/time.Duration(len(p.Cells)))
	return p
}

// Name returns the name of the cell's directory.
func (c Cell) Name() string {
	if c.earlier() {
		return fmt.Sprintf("%dB-rtt%s-loss%s", c.Load.PayloadBytes, c.RoundTrip, c.lossPercent())
	}
	network := fmt.Sprintf("rtt%s-loss%s", c.RoundTrip, c.lossPercent())
	if c.Bandwidth > 0 {
		network += fmt.Sprintf("-%gMBps", float64(c.Bandwidth)/1e6)
	}
	return network + "-" + c.Load.Name
}

func (c Cell) lossPercent() string { return strconv.FormatFloat(c.Loss*100, 'f', -1, 32) }

const (
	// capacityRuns is the maximum number of runs per stack that measure the capacity.
	capacityRuns = 2
	// warmupRoundTrips lets slow start end. steadyRoundTrips gives a long link about as many losses per round trip as a
	// short one.
	warmupRoundTrips, steadyRoundTrips = 10, 20
	// warmupLosses is the number of lost packets after which a congestion window is near its steady size.
	warmupLosses, packetBytes, lossWarmupMax = 8, 1400, 6 * time.Second
)

// warmup returns the warm-up of a cell. Under the light load, the congestion window does not matter.
func (p Plan) warmup(c Cell) time.Duration {
	warmup := time.Second + warmupRoundTrips*c.RoundTrip
	if heavy := stacks.Heavy(); c.Loss > 0 && c.Load != stacks.Light() {
		lossesPerS := c.Loss * heavy.PerS * cmp.Or(float64(p.Payload), float64(heavy.PayloadBytes)) / packetBytes
		warmup += time.Duration(min(warmupLosses/lossesPerS, lossWarmupMax.Seconds()) * float64(time.Second))
	}
	return warmup.Round(100 * time.Millisecond)
}

// scenario returns the scenario of one of the plan's cells. Few keys keep compactions out of the measurement, and long
// election timeouts keep the leader through a retransmission timeout. The stacks are measured in whole runs, because
// CUBIC's window would decay between its slices, and BBR's would not.
func (p Plan) scenario(c Cell) (scenario.Scenario, error) {
	election := max(500*time.Millisecond, 10*c.RoundTrip)
	text := fmt.Sprintf(`name: network-%s
description: Commits over a round trip of %s that loses %s%% of packets.
placement: netns
link: {delay: %s, loss: %g}
load: {rate: %g/s, payload: %dB, keys: 200, read_share: 0}
heartbeat: %s
election: {min: %s, max: %s}
warmup: %s
steady: %s
runs: %d
interleave: runs
`, c.Name(), c.RoundTrip, c.lossPercent(), c.RoundTrip/2, c.Loss, c.Load.PerS, c.Load.PayloadBytes, election/10,
		election, 2*election, p.warmup(c), 4*time.Second+steadyRoundTrips*c.RoundTrip, p.Runs)
	s, err := scenario.Parse(c.Name(), []byte(text))
	if err != nil {
		return s, err
	}
	s.Link.Bandwidth = c.Bandwidth
	s.Nodes = cmp.Or(p.Nodes, s.Nodes)
	s.Load.Payload = cmp.Or(p.Payload, s.Load.Payload)

	switch {
	case c.Load == stacks.Capacity():
		// The limit leaves room for one retransmission, and bounds the backlog that a slow stack must drain.
		s.Load.MaxInflight = int(c.Load.PerS * (2*c.RoundTrip + 100*time.Millisecond).Seconds())
		s.Runs = min(s.Runs, capacityRuns)
	case p.share > 0:
		s.Budget = scenario.Duration(p.share)
	}

	if c.earlier() {
		c.restoreEarlier(&s)
	}
	return s, s.Axis("stack=" + strings.Join(c.Stacks, ","))
}
