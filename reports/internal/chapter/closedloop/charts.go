package closedloop

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// bars compares the arms' peaks, or else their throughput at the busiest load level of each payload size. Arms with
// different injected impairments get separate panels.
func (l *loops) bars() page.Block {
	var panels []plot.BarPanel
	names := map[string]string{}
	for _, points := range l.points {
		at := l.busiest(points)
		for _, a := range l.Arms {
			rate := l.value(a, at, metric.Throughput)
			load := l.name(at)
			if l.hasPeak() {
				rate = lookup.Value(l.Study, a, peakKey())
				load = "peak, " + at.size()
			}
			if rate.Value == 0 || l.isHintedTwin(a) {
				continue
			}

			title := strings.Join(append([]string{load}, a.Injected()...), ", ")
			i := slices.IndexFunc(panels, func(p plot.BarPanel) bool { return p.Title == title })
			if i < 0 {
				i, panels = len(panels), append(panels, plot.BarPanel{Title: title})
			}

			panels[i].Bars = append(panels[i].Bars, plot.Bar{Label: a.Plain(), Value: rate, Reference: a.Baseline()})
			names[a.Plain()] = a.Name
		}
	}

	o := plot.BarOptions{Name: "rates", Title: "Throughput of each arm", Axis: "ops/s"}
	return page.Figure{
		Figure: plot.Bars(o, panels).Named(names),
		Caption: "A bar is the " + lookup.Mean(l.Study) + " of the runs, and a dot is one run. The load is the one with " +
			"the highest throughput. Each panel has its own scale." + l.baselineNote(),
	}
}

func (l *loops) baselineNote() string {
	if slices.ContainsFunc(l.Arms, (*model.Arm).Baseline) {
		return " The baseline is a replicated log with the same files, syncs and connections, but without Raft."
	}
	return ""
}

func (l *loops) latencyThroughput() page.Block {
	name, latency := l.latency(l.busiest(l.points[0]))
	return steady.LatencyThroughput(l.Study, name,
		"Each point is one number of clients with commands of "+l.points[0][0].size()+
			": the "+lookup.Mean(l.Study)+" of the runs, and the range of the "+name+" service time.",
		func(a *model.Arm) (points []plot.PanelPoint) {
			for _, at := range l.points[0] {
				points = append(points, steady.PointAtRate(l.value(a, at, metric.Throughput), l.value(a, at, latency))...)
			}
			return points
		})
}

// byClients plots metrics against the number of clients. It returns nil if the number of clients does not vary.
func (l *loops) byClients(name, title string, unit plot.Unit, names []string, all ...string) page.Block {
	if len(slices.Concat(l.points...)) == len(l.points) {
		return nil
	}

	var panels []plot.SystemPanel
	for _, points := range l.points {
		for i, of := range all {
			panel := plot.SystemPanel{Title: names[i] + ", " + points[0].size()}
			for _, a := range l.Arms {
				line := plot.SystemLine{Label: a.Label, Reference: a.Baseline()}
				for _, at := range points {
					line.Points = append(line.Points, plot.PointOf(float64(at.clients), l.value(a, at, of)))
				}
				panel.Lines = append(panel.Lines, line)
			}
			panels = append(panels, panel)
		}
	}

	return page.Figure{
		Figure: plot.Concurrency(plot.PanelOptions{
			Name:    name,
			Title:   title + " by number of clients (log scales)",
			Alt:     title + " against the number of clients.",
			XLabel:  "clients",
			YLabel:  lookup.Mean(l.Study) + " and range of the runs",
			Y:       unit,
			Columns: 2,
		}, panels),
		Caption: "The panels share both scales." + l.baselineNote(),
	}
}
