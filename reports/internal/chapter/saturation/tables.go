package saturation

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/table"
)

func kneeTable(s *model.Study, all []search) *table.Table {
	t := s.Table("Maximum throughput. The knee is the highest sustained rate of a run, and its value is the geometric "+
		"mean of the runs. Errors include the attempts beyond it.",
		0, "p99 limit", "runs", "knee", "range", "limited by", "errors")
	for _, x := range all {
		var bounds []string
		for _, run := range x.Saturation.Runs {
			bounds = append(bounds, limitOf(s, x.Arm, run).name)
		}

		failed := int64(0)
		for i := range s.Saturation {
			if r := &s.Saturation[i]; r.Arm == x.Name {
				failed += r.Failed + r.Unknown + r.Shed
			}
		}

		x.Row(t, format.TimeCell(x.Saturation.SLOP99Us), format.Count(len(x.Saturation.Runs)), lookup.Cell(x.knee),
			format.Over(x.knee.PerRun, format.Rate),
			table.Of(format.Listed(format.Distinct(bounds...))), format.Count(failed))
	}

	return t
}

func shareTable(s *model.Study, all []search) *table.Table {
	t := s.Table("Response time below the knee. Values are medians over runs.", 0,
		"of the knee", "offered", "achieved", "p50", "p99", "p99.9", "max")
	for _, x := range all {
		for _, p := range x.Saturation.Shares {
			if p.OfferedPerS.Median != nil {
				x.Row(t, table.Ofn("%.0f%%", 100*p.Share), format.RateCell(*p.OfferedPerS.Median),
					format.Maybe(p.AchievedPerS.Median, format.Rate), format.Median(p.P50Us, format.Duration),
					format.Median(p.P99Us, format.Duration), format.Median(p.P999Us, format.Duration), format.TimeCell(p.MaxUs))
			}
		}
	}
	return t
}

func operationsTable(s *model.Study, all []search) *table.Table {
	t := s.Table("Response time below the knee, by operation. Values are medians over runs.", 2,
		"of the knee", "operation", "p50", "p99")
	for _, x := range all {
		for _, p := range x.Saturation.Shares {
			for i, m := range [][2]result.Median{{p.ReadP50Us, p.ReadP99Us}, {p.WriteP50Us, p.WriteP99Us}} {
				if m[0].Median != nil {
					x.Row(t, table.Ofn("%.0f%%", 100*p.Share), table.Of(steady.Operations()[i]),
						format.Maybe(m[0].Median, format.Duration), format.Maybe(m[1].Median, format.Duration))
				}
			}
		}
	}
	return t
}

func runsTable(s *model.Study, all []search) *table.Table {
	t := s.Table("How each search ended.", 0, "run", "knee", "first miss", "limited by", "reason")
	t.Columns[4].Text, t.Columns[5].Text = true, true
	for _, x := range all {
		for _, run := range x.Saturation.Runs {
			x.Row(t, format.Count(run.Run), format.Maybe(run.KneePerS, format.Rate), format.Maybe(run.NextPerS, format.Rate),
				table.Of(limitOf(s, x.Arm, run).name), table.Of(run.Why))
		}
	}
	return t
}

func latency(us float64) table.Cell {
	if math.IsInf(us, 1) {
		return table.Cell{Text: "no reply", Tone: table.Bad}
	}
	return format.TimeCell(us)
}

// fellFurther reports whether the first row is a miss that another one of the same search follows.
func fellFurther(rows []result.SaturationRow) bool {
	return len(rows) > 1 && rows[0].Outcome != result.OutcomeHeld && rows[1].Outcome != result.OutcomeHeld &&
		rows[1].ConfirmS > 0 && rows[1].Arm == rows[0].Arm && rows[1].Run == rows[0].Run
}

// confirmTable lists the long attempts. Of consecutive misses of a descent, it lists only the last.
func confirmTable(s *model.Study, descent bool) *table.Table {
	caption := "Confirmations. A miss ends as soon as it is certain."
	if descent {
		caption = "End of the falling load. A sustained window may begin at a higher rate. `" + result.SaturationFile +
			"` has every step."
	}

	t := s.Table(caption+" Log compactions are counted on all nodes.", 0,
		"run", "offered", "outcome", "duration", "operations", "p50", "p99", "max", "log compactions")
	for i := range s.Saturation {
		r := &s.Saturation[i]
		compactions := 0
		if r.ConfirmS == 0 || (descent && fellFurther(s.Saturation[i:])) {
			continue
		}
		for _, e := range s.Events {
			if e.Arm == r.Arm && e.Kind == "compacted" && e.TimeUs >= r.FromUs && e.TimeUs < r.ToUs {
				compactions++
			}
		}
		t.Add(table.Of(s.Calls.Of(r.Arm)), format.Count(r.Run), format.RateCell(r.RatePerS), table.Of(r.Outcome),
			format.TimeCell(float64(r.ToUs-r.FromUs)), format.Count(r.N), latency(answered(r, .5, r.P50Us)),
			latency(answered(r, .99, r.P99Us)), format.TimeCell(r.MaxUs), format.Count(compactions))
	}

	return t
}

func ratesTable(s *model.Study, all []search) *table.Table {
	t := s.Table("Every rate: medians over the valid short attempts.", 0,
		"offered", "achieved", "p50", "p99", "runs", "sustained", "missed", "invalid")
	for _, x := range all {
		for _, p := range x.Saturation.Points {
			median, tail := x.medians(s, p)
			rate := format.RateCell(p.AchievedPerS)
			p50 := latency(median)
			p99 := latency(tail)
			if p.Held+p.Missed == 0 {
				rate, p50, p99 = format.Missing(), format.Missing(), format.Missing()
			}
			x.Row(t, format.RateCell(p.OfferedPerS), rate, p50, p99, format.Count(p.Runs), format.Count(p.Held),
				format.Count(p.Missed), format.Count(p.Invalid))
		}
	}

	return t
}
