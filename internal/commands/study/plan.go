package study

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench"
)

// Plan lists the cells (see [Cell]) of a study in measurement order.
type Plan struct {
	Cells []Cell
	// Runs is the number of interleaved runs per cell and stack (a transport with its settings).
	Runs int
	// share, if positive, is the minimum budget of each cell.
	share time.Duration
}

// Cell is one combination of network conditions and load.
type Cell struct {
	RoundTrip time.Duration
	Loss      float64 // fraction of packets
	Payload   int     // bytes
	Rate      float64 // operations per second
	Stacks    []string
}

// The transport stacks. Each TLS stack specifies its TCP congestion control, because kernel defaults differ.
const (
	Cubic      = "tls/cubic"
	CubicQuick = "tls/cubic/rto=10ms" // minimum retransmission timeout of 10 ms instead of 200 ms
	BBR        = "tls/bbr"
	QUIC       = "quic"
	Datagrams  = "quic/datagrams" // heartbeats as datagrams
)

// The two workloads: small commands, and large commands at a tenth of the rate.
const (
	smallBytes, smallPerS = 128, 200
	largeBytes, largePerS = 16 << 10, 20
)

// Full returns a plan for the full grid of round-trip times and loss rates. The cells in the middle of the grid also
// measure all stacks and large commands. The cells are ordered so that an interrupted study yields a coarser grid.
func Full() Plan {
	p := Plan{Runs: 6}
	var large, between []Cell
	middle := func(rtt time.Duration, loss float64) bool {
		return slices.Contains([]time.Duration{10 * time.Millisecond, 50 * time.Millisecond}, rtt) &&
			slices.Contains([]float64{0.001, 0.01, 0.03}, loss)
	}
	for _, loss := range []float64{0, 0.01, 0.001, 0.03, 0.005} {
		for _, rtt := range []time.Duration{10, 50, 1, 150} {
			rtt *= time.Millisecond
			c := Cell{
				RoundTrip: rtt, Loss: loss, Payload: smallBytes, Rate: smallPerS, Stacks: []string{Cubic, QUIC, CubicQuick},
			}
			if middle(rtt, loss) {
				c.Stacks = append(c.Stacks, BBR, Datagrams)
				more := c
				more.Payload, more.Rate = largeBytes, largePerS
				large = append(large, more)
			}
			if loss == 0.005 {
				between = append(between, c)
			} else {
				p.Cells = append(p.Cells, c)
			}
		}
	}
	p.Cells = slices.Concat(p.Cells, large, between)
	return p
}

// Quick returns a plan with four networks and three stacks, which takes about ten minutes.
func Quick() Plan {
	p := Plan{Runs: 2}
	for _, rtt := range []time.Duration{10 * time.Millisecond, 50 * time.Millisecond} {
		for _, loss := range []float64{0, 0.01} {
			p.Cells = append(p.Cells, Cell{
				RoundTrip: rtt, Loss: loss, Payload: smallBytes, Rate: smallPerS, Stacks: []string{Cubic, QUIC, CubicQuick},
			})
		}
	}
	return p
}

// WithBudget returns a plan that measures each cell until it is decided or its share is spent. It compares
// only the latency of small commands over QUIC and TCP, because more stacks or faults would leave too few rounds to
// decide anything. Cells with little loss come first: they are decided sooner, and leave their time to the others.
func (p Plan) WithBudget(budget time.Duration) Plan {
	var cells []Cell
	for _, c := range p.Cells {
		if c.Payload == smallBytes {
			c.Stacks = []string{Cubic, QUIC}
			cells = append(cells, c)
		}
	}
	slices.SortStableFunc(cells, func(a, b Cell) int { return cmp.Compare(a.Loss, b.Loss) })
	return Plan{Cells: cells, Runs: 1, share: max(time.Second, budget/time.Duration(len(cells)))}
}

// Name returns the name of the cell's directory.
func (c Cell) Name() string {
	return fmt.Sprintf("%dB-rtt%s-loss%s", c.Payload, c.RoundTrip,
		strconv.FormatFloat(c.Loss*100, 'f', -1, 64))
}

// Scenario returns the cell's scenario, which measures steady-state latency, a leader kill and a host loss.
func (c Cell) Scenario(runs int) (bench.Scenario, error) {
	text := fmt.Sprintf(`name: network-%s
description: Commits over a round trip of %s that loses %g %% of packets.
placement: netns
link: {delay: %s, loss: %g}
load: {rate: %g/s, payload: %dB, key_dist: sequential, read_share: 0, timeout: 10s}
warmup: 2s
steady: 8s
faults: [{kind: leader-kill}, {kind: host-loss}]
trial: {settle: 500ms, watch: 500ms, recover: 15s}
runs: %d
`, c.Name(), c.RoundTrip, c.Loss*100, c.RoundTrip/2, c.Loss, c.Rate, c.Payload, runs)
	s, err := bench.ParseScenario(c.Name(), []byte(text))
	if err != nil {
		return s, err
	}
	return s, s.Axis("stack=" + strings.Join(c.Stacks, ","))
}

// lossyRoundTrips lengthens the short runs of a network with loss, whose tail comes from few events. Starting and
// checking a cluster takes about 70 round trips, which would otherwise use most of the budget of a slow network.
const lossyRoundTrips = 100

// scenario returns the scenario of one of the plan's cells.
func (p Plan) scenario(c Cell) (bench.Scenario, error) {
	s, err := c.Scenario(p.Runs)
	if err == nil && p.share > 0 {
		s.Budget, s.Faults, s.Trial = bench.Duration(p.share), nil, bench.DefaultScenario().Trial
		s.UseShortRuns()
		if c.Loss > 0 {
			s.Steady += bench.Duration(lossyRoundTrips * c.RoundTrip)
		}
	}
	return s, err
}
