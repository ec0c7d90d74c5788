package elections

import (
	"fmt"
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// defaultMaxMs is the default maximum election timeout. The report title quotes the arm with this timeout.
const defaultMaxMs = 300

func (e *simulated) chapter() layout.Chapter {
	c := layout.Chapter{
		Question: "How long is a cluster without a leader after a crash, and what do shorter timeouts cost?",
		Conditions: []page.Fact{
			{Name: "Cluster", Value: "5 nodes running the real Raft core"},
			{Name: "Placement", Value: "simulated network, disks and clocks"}, {Name: "Injected", Value: e.delays()},
		},
		Tables: []*table.Table{e.paperTable(), e.steadyTable()},
		Sections: []page.Section{
			{
				ID:    "paper",
				Title: "Election timeouts",
				Blocks: layout.Tables(
					e.linesTable(result.ElectionRandomness, result.ElectionScale),
					e.linesTable(result.ElectionProductRandomness, result.ElectionProductScale), e.sensitivityTable()),
			},
			{
				ID:    "rules",
				Title: "Rules and operations",
				Blocks: append([]page.Block{e.rulesFigure()},
					layout.Tables(e.linesTable(result.ElectionProtocol), e.linesTable(result.ElectionOperations))...),
			},
		},
		NoCluster: true,
		Method:    e.method(),
		Limits: []string{
			"A simulation shows the protocol under the assumed delays. `raftmark bench elections-real` crashes real processes.",
			"The paper does not say how its broadcast time of roughly 15 ms was spent. The table of delay models shows how " +
				"much depends on that.",
			"The pauses and losses of the fault-free hours are assumptions. The order of the settings is a finding; the " +
				"rates are not.",
		},

		Title: "simulated elections",
	}

	for _, a := range e.group(result.ElectionProductScale) {
		if median, ok := e.value(a, "p50"); ok && a.MaxMs == defaultMaxMs {
			c.Title = fmt.Sprintf("with timeouts of %s, the median time to a new leader is %s", timeouts(a),
				format.Time(1e3*median))
			c.Numbers = []page.Number{{Name: "p50 time without a leader", Value: "*" + format.Time(1e3*median) + "*"}}
			if p95, ok := e.times[a.Name].Quantile(.95); ok && !math.IsInf(p95, 1) {
				c.Numbers = append(c.Numbers, page.Number{Name: "p95", Value: "*" + format.Time(1e3*p95) + "*"})
			}
		}
	}

	for _, l := range e.steadyLines() {
		short := l.arms[0]
		long := l.arms[len(l.arms)-1]
		if x, y := e.sums(short.Name), e.sums(long.Name); short.PreVote && short != long && x.hours > 0 && y.hours > 0 {
			c.Lead = append(c.Lead, fmt.Sprintf("Timeouts of %s cause %s spurious elections per hour, compared with %s at %s.",
				timeouts(short), format.Significant(float64(x.spurious)/x.hours), format.Significant(float64(y.spurious)/y.hours),
				timeouts(long)))
		}
	}

	c.Charts = []page.Block{e.frontierFigure(), page.Figure{
		Figure: e.sixteen("figure-16", "Figure 16 of the Raft paper, simulated: time to replace a crashed leader",
			result.ElectionRandomness, result.ElectionScale, true),
		Caption: "Without pre-vote and check-quorum, on the paper's axes. Left: the randomness of the timeout varies. " +
			"Right: its scale varies. A step is an election round without a winner. Marks are the numbers in the paper's text.",
	}, page.Figure{
		Figure: e.sixteen("figure-16-product", "The same with pre-vote and check-quorum, which are the defaults",
			result.ElectionProductRandomness, result.ElectionProductScale, false),
		Caption: "The same setup and axes. With pre-vote, a server that cannot win does not disrupt the others.",
	}}

	return c
}

func (e *simulated) delays() string {
	if len(e.settings.Arms) == 0 {
		return "none"
	}
	a := &e.settings.Arms[0]
	return fmt.Sprintf("message delay %s, sync time %s, both uniform", spanMs(a.OneWayMinMs, a.OneWayMaxMs),
		spanMs(a.SyncMinMs, a.SyncMaxMs))
}

func (e *simulated) method() []string {
	s := e.settings
	return []string{
		"The setup follows §9.3 of the paper. The leader crashes at a uniform instant within a heartbeat " +
			"interval, which is " +
			"half the minimum election timeout. Two of the four remaining servers have logs that can win. A candidate sends " +
			"its vote requests once its own vote is durable. The same seed gives the same numbers.",
		fmt.Sprintf("Timeouts are drawn uniformly from ticks of %s, or %s in the fault-free hours. A trial without a leader "+
			"after %s counts as longer than all others.", format.Duration(s.TickUs), format.Duration(s.SteadyTickUs),
			format.Milliseconds(s.TrialMaxMs)),
		fmt.Sprintf("Under load, proposals arrive at %s, and each entry resets a follower's timer. A server waits one more "+
			"timeout for each higher priority in use. A graceful shutdown transfers leadership first.", format.Rate(s.RatePerS)),
		fmt.Sprintf("In the fault-free hours, each server is paused once per %g s on average, for longer than d with "+
			"probability (%s / d)^%g and at most %s. One message in %s is delayed by %s, with those behind it on its lane. "+
			"Rates have exact Poisson intervals.", s.PauseEveryS, format.Milliseconds(s.PauseMinMs), s.PauseShape,
			format.Milliseconds(s.PauseMaxMs), format.Grouped(int64(s.LossOneIn)), format.Milliseconds(s.LossDelayMs)),
		"Election Safety and Leader Completeness are checked at every victory. A violation stops the study.",
	}
}
