package elections

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// Axis ranges of the two panels in Figure 16 of the Raft paper.
const (
	randomnessLowMs, randomnessHighMs = 50, 100_000
	scaleLowMs, scaleHighMs           = 0, 600
)

// lines returns one curve per arm in a group. If marks is set, it adds markers for the values reported in the Raft
// paper.
func (e *simulated) lines(
	group string, marks bool, label func(*result.ElectionArm) string,
) []plot.ElectionLine {
	var lines []plot.ElectionLine
	for _, a := range e.group(group) {
		l := plot.ElectionLine{Label: label(a), Times: e.times[a.Name]}
		for _, p := range e.settings.Points {
			if marks && p.Group == group && p.MinMs == a.MinMs && p.MaxMs == a.MaxMs {
				l.Marks = append(l.Marks, plot.PaperMark{What: p.What, ValueMs: p.ValueMs})
			}
		}
		lines = append(lines, l)
	}
	return lines
}

func (e *simulated) sixteen(name, title, randomness, scale string, marks bool) plot.Figure {
	return plot.Elections(name, title, [2]plot.ElectionPanel{
		{
			Title:      "randomness",
			Lines:      e.lines(randomness, marks, timeouts),
			LowMs:      randomnessLowMs,
			HighMs:     randomnessHighMs,
			EndMs:      e.settings.TrialMaxMs,
			Log:        true,
			TimesLabel: "time without a leader, ms (log)",
		},
		{
			Title:      "scale",
			Lines:      e.lines(scale, marks, timeouts),
			LowMs:      scaleLowMs,
			HighMs:     scaleHighMs,
			EndMs:      e.settings.TrialMaxMs,
			TimesLabel: "time without a leader, ms (linear)",
		},
	})
}

func (e *simulated) rulesFigure() page.Figure {
	rules := e.lines(result.ElectionProtocol, false, protocolName)
	operations := e.lines(result.ElectionOperations, false, func(a *result.ElectionArm) string {
		if !a.PreVote && !a.CheckQuorum {
			return situation(a) + ", rules as in the paper"
		}
		return situation(a)
	})

	high := 0.0
	for _, l := range append(rules[:len(rules):len(rules)], operations...) {
		if len(l.Times) > 0 {
			if v := l.Times.OrderStatistic(.95); !math.IsInf(v, 0) {
				high = max(high, v)
			}
		}
	}

	high = math.Ceil(high/100) * 100
	return page.Figure{
		Figure: plot.Elections("rules", "Time without a leader by rule and operation, with timeouts of 150–300 ms",
			[2]plot.ElectionPanel{
				{
					Title:      "rules, in the paper's setup",
					Lines:      rules,
					HighMs:     high,
					EndMs:      e.settings.TrialMaxMs,
					TimesLabel: "time without a leader, ms",
				},
				{
					Title:  "under load",
					Lines:  operations,
					HighMs: high,
					EndMs:  e.settings.TrialMaxMs,
					TimesLabel: "time " +
						"without a leader, ms",
				},
			}),
		Caption: "Left: one rule at a time. Right: ways of losing the leader under load; all but the first use pre-vote " +
			"and check-quorum. Both axes end at the longest p95.",
	}
}

func (e *simulated) frontierFigure() page.Figure {
	panels := [2]plot.FrontierPanel{{Title: "all elections"}, {Title: "spurious: the leader was running"}}
	for _, l := range e.steadyLines() {
		all := plot.FrontierLine{Label: l.label}
		spurious := plot.FrontierLine{Label: l.label}
		for _, a := range l.arms {
			crash := e.crashOf(a)
			outage, ok := e.value(crash, "p50")
			s := e.sums(a.Name)
			if !ok || s.hours == 0 {
				continue
			}
			all.Points = append(all.Points, frontierPoint(a, outage, s.elections, s.hours))
			spurious.Points = append(spurious.Points, frontierPoint(a, outage, s.spurious, s.hours))
		}
		panels[0].Lines, panels[1].Lines = append(panels[0].Lines, all), append(panels[1].Lines, spurious)
	}

	return page.Figure{
		Figure: plot.Frontier("frontier", "Failover time against elections without a fault", panels),
		Caption: "Each dot is one election timeout; the lower left corner is best. The rates depend on the assumed pauses " +
			"and losses. A ring on the axis means that no election was counted.",
	}
}

func frontierPoint(a *result.ElectionArm, outage float64, n int, hours float64) plot.FrontierPoint {
	low, high := stats.Poisson(n)
	return plot.FrontierPoint{
		Label:    timeouts(a),
		OutageMs: outage,
		PerHour:  float64(n) / hours,
		Low:      low / hours,
		High:     high / hours,
	}
}

// steadyLine holds the fault-free arms of one protocol variant, one per election timeout.
type steadyLine struct {
	label string
	arms  []*result.ElectionArm
}

func (e *simulated) steadyLines() []steadyLine {
	var lines []steadyLine
	for i := range e.settings.Steady {
		a := &e.settings.Steady[i]
		label := protocolName(a)
		if n := len(lines); n == 0 || lines[n-1].label != label {
			lines = append(lines, steadyLine{label: label})
		}
		last := &lines[len(lines)-1]
		last.arms = append(last.arms, a)
	}
	return lines
}
