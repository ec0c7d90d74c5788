package study

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/scenario"
)

// IsEarlier reports whether a release up to dd7037bf began the study in dir, and no cell has today's plan.
func IsEarlier(dir string) bool {
	earlier, _ := fs.Glob(os.DirFS(dir), CellsDir+"/*B-rtt*") // the patterns are valid
	current, _ := fs.Glob(os.DirFS(dir), CellsDir+"/rtt*")
	return len(earlier) > 0 && len(current) == 0
}

// Earlier returns the plan of the releases up to dd7037bf, whose loads have no name. budgeted selects the cells for
// [Plan.WithBudget].
func Earlier(quick, budgeted bool) Plan {
	const ms = time.Millisecond
	g := Grid{[]time.Duration{10 * ms, 50 * ms, ms, 150 * ms}, []float64{0, 0.001, 0.005, 0.01, 0.03}, 6, nil}
	if quick {
		g = Grid{g.RoundTrips[:2], []float64{0, 0.01}, 2, nil}
	}

	all := []string{stacks.Cubic, stacks.QUIC, "tls/cubic/rto=10ms", stacks.BBR, "quic/datagrams"}
	var small, large []Cell
	for _, loss := range g.Losses {
		for _, rtt := range g.RoundTrips {
			c := Cell{rtt, loss, stacks.Load{PayloadBytes: 128, PerS: 200}, all[:3], 0}
			switch {
			case budgeted:
				c.Stacks = all[:2]
			case !quick && slices.Contains(g.RoundTrips[:2], rtt) && loss != 0 && loss != 0.005:
				c.Stacks = all
				large = append(large, Cell{rtt, loss, stacks.Load{PayloadBytes: 16 << 10, PerS: 20}, all, 0})
			}
			small = append(small, c)
		}
	}

	return Plan{Cells: append(small, large...), Runs: g.Runs}
}

func (c Cell) earlier() bool { return c.Load.Name == "" }

// restoreEarlier changes the scenario of a cell to the one that those releases measured.
func (c Cell) restoreEarlier(s *scenario.Scenario) {
	const second = scenario.Duration(time.Second)
	defaults := scenario.Default()
	s.Description = fmt.Sprintf("Commits over a round trip of %s that loses %s %% of packets.",
		c.RoundTrip, c.lossPercent())
	s.Heartbeat = defaults.Heartbeat
	s.Election = defaults.Election
	s.Load.Keys = defaults.Load.Keys
	s.Load.KeyDist = "sequential"
	s.Warmup = 2 * second
	s.Steady = 8 * second

	if s.Budget == 0 {
		s.Faults = []scenario.FaultPlan{{Kind: faultkind.LeaderKill, Trials: 1}, {Kind: "host-loss", Trials: 1}}
		s.Trial.Watch = second / 2
		return
	}

	s.UseShortRuns()
	if c.Loss > 0 {
		s.Steady += scenario.Duration(100 * c.RoundTrip)
	}
}
