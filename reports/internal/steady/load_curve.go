package steady

import (
	"fmt"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// openValue returns an arm's value of a metric at rate i of its open loop. Its number is 0 if it is unknown.
func openValue(s *model.Study, a *model.Arm, i int, name string) result.Value {
	return lookup.ValueOrDetail(s, a, analysis.Key{Name: name, At: analysis.OpenRate(&a.Arm, i)})
}

// LoadCurve draws the latency at each rate of the open loop that follows a closed one, or returns nil without one.
func LoadCurve(s *model.Study) page.Block {
	var curves []plot.Curve
	runs := 0
	for _, a := range s.Arms {
		curve := plot.Curve{Label: a.Label}
		for i, p := range a.Open {
			runs = max(runs, p.Runs)
			curve.Points = append(curve.Points, plot.CurvePoint{
				P50:     plot.PointOf(p.OfferedPerS, openValue(s, a, i, metric.ResponseP50)),
				P99:     plot.PointOf(p.OfferedPerS, openValue(s, a, i, metric.ResponseP99)),
				Carried: p.Valid(),
			})
		}
		curves = append(curves, curve)
	}
	if runs == 0 {
		return nil
	}

	caption := fmt.Sprintf("An open loop at the same rates for every line, timed from the intended start of each "+
		"operation. A point is the %s of %s of %s, and a bar is their range. Such short runs miss rare stalls, so a "+
		"longer load has a higher p99.", lookup.Mean(s), format.Plural(runs, "run"), s.Setting("open.duration"))
	return page.Figure{Figure: plot.LoadCurves("load-curve", curves), Caption: caption}
}

// LoadCurveTable has the numbers of [LoadCurve].
func LoadCurveTable(s *model.Study) *table.Table {
	t := s.Table("Response times in an open loop, as geometric means of the runs. A run carries a rate if no "+
		"operation fails, and 95% of the rate is answered within the measured time. A rate that most runs did not carry "+
		"has no latency, because its queue grows. If fewer runs fell behind, the latency is a lower bound (≥). Send lag, "+
		"a busy host or the load's saturated link makes it an upper bound (≤).", 0, "offered", "carried", "p50", "p99")
	t.Columns = append(t.Columns, table.Column{Name: "why not carried", Text: true})

	for _, a := range s.Arms {
		for i, p := range a.Open {
			cells := []table.Cell{format.RateCell(p.OfferedPerS), table.Ofn("%d of %d runs", p.Held, p.Runs)}
			for _, name := range []string{metric.ResponseP50, metric.ResponseP99} {
				cell := format.Missing()
				if p.Valid() {
					cell = lookup.Cell(openValue(s, a, i, name))
				}
				cells = append(cells, cell)
			}

			why := table.Cell{Blank: true}
			if !p.Valid() {
				cells[1].Tone = table.Bad
				why = table.Of(p.Why)
			}
			a.Row(t, append(cells, why)...)
		}
	}
	return t
}
