package operational

import (
	"cmp"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/table"
)

// segmentNames returns the names of the segments in order of appearance.
func (a *courseArm) segmentNames() (names []string) {
	for _, c := range a.courses {
		for i := range c.Segments {
			names = append(names, c.Segments[i].Name)
		}
	}
	return format.Distinct(names...)
}

// quantilesOver returns a cell with the range of a quantile over runs, or a placeholder if any run lacks the quantile.
func quantilesOver(all []result.Quantiles, q float64, of func(result.Quantiles) *float64) table.Cell {
	var values []float64
	for _, one := range all {
		if of(one) == nil {
			return format.TooFew(one.N, q)
		}
		values = append(values, *of(one))
	}
	return format.Over(values, format.Duration)
}

func p999(q result.Quantiles) *float64    { return q.P999 }
func maximum(q result.Quantiles) *float64 { return q.Max }

func (s *courses) segmentsTable() *table.Table {
	t := s.Table("Response time by segment. A cell is the range over runs.", 1,
		"segment", "offered", "p50", "p99", "p99.9", "max", "longest gap", "errors")
	for _, a := range s.arms {
		for _, name := range a.segmentNames() {
			var all []result.Quantiles
			var offered, gaps []float64
			failed := int64(0)
			for _, c := range a.courses {
				if g := c.segment(name); g != nil {
					all, offered, gaps = append(all, g.ResponseUs), append(offered, g.OfferedPerS), append(gaps, g.GapMs)
					failed += g.Failed + g.Unknown + g.Shed
				}
			}
			a.Row(t, table.Of(name), format.Over(offered, format.Rate), quantilesOver(all, .5, model.P50),
				quantilesOver(all, .99, model.P99), quantilesOver(all, .999, p999), quantilesOver(all, .5, maximum),
				format.Over(gaps, format.Milliseconds), format.Bad(failed))
		}
	}

	return t
}

func (s *courses) operationsTable() *table.Table {
	t := s.Table("Response time by segment and operation. A cell is the range over runs.", 2,
		"segment", "operation", "p50", "p99")
	for _, a := range s.arms {
		for _, name := range a.segmentNames() {
			var split [2][]result.Quantiles
			for _, c := range a.courses {
				if g := c.segment(name); g != nil && g.ReadResponseUs.N > 0 {
					split[0], split[1] = append(split[0], g.ReadResponseUs), append(split[1], g.WriteResponseUs)
				}
			}
			for i, all := range split {
				if len(all) > 0 {
					a.Row(t, table.Of(name), table.Of(steady.Operations()[i]), quantilesOver(all, .5, model.P50),
						quantilesOver(all, .99, model.P99))
				}
			}
		}
	}

	return t
}

func (s *courses) stepOperations() *table.Table {
	t := steady.OperationTable(s.Study, "Response time by step, run and operation.", "step", "run")
	for _, c := range s.runs() {
		for i := range c.Steps {
			step := &c.Steps[i]
			steady.OperationRows(t, c.arm.Arm, step.ReadResponseUs, step.WriteResponseUs, table.Of(step.Name),
				format.Count(c.Run))
		}
	}
	return t
}

func (s *courses) stepsTable() *table.Table {
	t := s.Table("Steps. A cell is the range over runs.", 1,
		"step", "duration", "outage", "leaderless", "p99", "max", "latency debt (op·s)", "errors")
	for _, a := range s.arms {
		for i := 0; len(a.courses) > 0 && i < len(a.courses[0].Steps); i++ {
			first := &a.courses[0].Steps[i]
			var took, gaps, leaderless, debts []float64
			var all []result.Quantiles
			name := first.Name
			mark := ""
			failed := int64(0)
			for _, c := range a.courses {
				if i >= len(c.Steps) || c.Steps[i].Kind != first.Kind {
					continue
				}
				step := &c.Steps[i]
				if step.DoneUs >= step.FromUs {
					took = append(took, float64(step.DoneUs-step.FromUs))
				}
				if step.Name != first.Name { // the runs chose different nodes
					name = first.Kind
				}
				mark = cmp.Or(mark, model.IdleMark(step.OutageMs, step.OutageIdleMs))
				gaps, leaderless = append(gaps, step.OutageMs), append(leaderless, step.LeaderlessMs)
				debts, all, failed = append(debts, step.LatencyDebtOpS), append(all, step.ResponseUs), failed+step.NotOK
			}

			outages := format.Over(gaps, format.Milliseconds)
			outages.Text = mark + outages.Text
			a.Row(t, table.Of(name), format.Over(took, format.Duration), outages,
				format.Over(leaderless, format.Milliseconds), quantilesOver(all, .99, model.P99), quantilesOver(all, .5, maximum),
				format.Over(debts, format.Significant), format.Bad(failed))
		}
	}

	return t
}

func (s *courses) catchUpTable() *table.Table {
	t := s.Table("Catch-up by snapshot. Times count from the command that starts the follower.", 0,
		"run", "entries behind", "committed at", "snapshot", "ports open", "installed", "caught up", "entries caught up")
	for _, c := range s.runs() {
		u := c.CatchUp
		if u == nil {
			continue
		}

		since := func(us int64) table.Cell {
			if u.StartUs < 0 || us < u.StartUs {
				return format.Missing()
			}
			return format.TimeCell(float64(us - u.StartUs))
		}

		rate := format.Missing()
		if u.CaughtUpUs > u.StartUs {
			rate = format.RateCell(1e6 * float64(u.Behind) / float64(u.CaughtUpUs-u.StartUs))
		}

		c.arm.Row(t, format.Count(c.Run), format.Count(u.Behind), format.RateCell(u.BacklogPerS),
			table.Of(format.Significant(float64(u.SnapshotBytes)/(1<<20))+" MiB"), since(u.AnswersUs), since(u.InstalledUs),
			since(u.CaughtUpUs), rate)
	}

	return t
}

func (s *courses) restartsTable() *table.Table {
	t := s.Table("Follower restarts after SIGKILL. Times count from the start command.", 0,
		"restarts", "log entries", "ports open, median", "range", "caught up, median", "range")
	for _, a := range s.arms {
		var entries, open, caught []float64
		for _, c := range a.courses {
			for _, r := range c.Restarts {
				entries, open = append(entries, float64(r.Entries)), append(open, float64(r.AnswersUs-r.StartUs))
				caught = append(caught, float64(r.CaughtUpUs-r.StartUs))
			}
		}
		if len(entries) > 0 {
			a.Row(t, format.Count(len(entries)), format.Over(entries, format.Significant), format.TimeCell(*model.Median(open)),
				format.Over(open, format.Duration), format.TimeCell(*model.Median(caught)), format.Over(caught, format.Duration))
		}
	}

	return t
}

func (s *courses) runsTable() *table.Table {
	t := s.Table("Response time by segment and run.", 1,
		"segment", "run", "achieved", "longest gap", "n", "p50", "p90", "p99", "p99.9", "max")
	for _, c := range s.runs() {
		for i := range c.Segments {
			g := &c.Segments[i]
			c.arm.Row(t, append([]table.Cell{
				table.Of(g.Name), format.Count(c.Run), format.RateCell(g.AchievedPerS), format.Ms(g.GapMs),
			}, format.Quantiles(g.ResponseUs)...)...)
		}
	}
	return t
}
