package closedloop

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// headline returns one throughput table per payload size. If only one client count was measured, it returns the
// detailed table instead.
func (l *loops) headline() (tables []*table.Table) {
	for _, points := range l.points {
		if len(points) == 1 {
			tables = append(tables, l.fullTable(points))
			continue
		}

		var columns []string
		for _, at := range points {
			columns = append(columns, format.Plural(at.clients, "client"))
		}

		t := l.Table("Throughput with commands of "+points[0].size()+". Values are geometric means of the runs.", 0,
			columns...)
		for _, a := range l.Arms {
			var cells []table.Cell
			for _, at := range points {
				cells = append(cells, lookup.Cell(l.value(a, at, metric.Throughput)))
			}
			a.Row(t, cells...)
		}

		tables = append(tables, t)
	}

	return tables
}

func (l *loops) fullTable(points []point) *table.Table {
	labels := 0
	if l.clientPort() { // the console splits this table, and repeats only the label columns
		labels = 1
	}

	latencies := []string{"p50", "p99"}
	caption := "Closed loop with commands of " + points[0].size() + ". Latencies are service times. Values are " +
		"geometric means of the runs."
	if l.clientPort() {
		caption += " Those of the load generator are medians."
	}

	t := l.Table(caption, labels, slices.Concat([]string{"clients", "throughput"}, latencies, l.costColumns())...)
	for _, a := range l.Arms {
		for _, p := range a.Closed {
			switch clients := format.Count(cmp.Or(p.Active, p.Proposers)); {
			case !slices.Contains(points, pointOf(p)):
			case p.N == 0:
				unmeasured := slices.Repeat([]table.Cell{format.Missing()}, len(latencies)+len(l.costColumns()))
				a.Row(t, append([]table.Cell{clients, {Text: p.Why, Tone: table.Bad}}, unmeasured...)...)
			default:
				tail := lookup.TailCell(l.value(a, pointOf(p), metric.ServiceP99))
				if tail.Blank {
					tail = format.TooFew(int(p.N), .99)
				}
				a.Row(t, append([]table.Cell{
					clients, lookup.Cell(l.value(a, pointOf(p), metric.Throughput)),
					lookup.Cell(l.value(a, pointOf(p), metric.ServiceP50)), tail,
				}, l.costCells(a, p)...)...)
			}
		}
	}

	return t
}

func (l *loops) section() page.Section {
	var full []*table.Table
	for _, points := range l.points {
		if len(points) > 1 && !l.clientPort() {
			full = append(full, l.fullTable(points))
		}
	}

	open, work := l.openTables()
	return page.Section{
		ID:    "closed",
		Title: "Throughput and latency",
		Blocks: []page.Block{
			l.byClients("closed-throughput", "Throughput", plot.UnitPerSecond, []string{"ops/s"}, metric.Throughput),
			l.byClients("closed-latency", "Service time", plot.UnitMicroseconds, []string{"p50", "p99"},
				metric.ServiceP50, metric.ServiceP99),
			page.Table{Table: open}, layout.Fold("Background work during the open loop", page.Table{Table: work}),
			layout.Fold("All load points", layout.Tables(full...)...),
			layout.Fold("Ratios to the baseline", page.Table{Table: l.baselineTable()}),
		},
	}
}

func (l *loops) openTables() (open, work *table.Table) {
	if l.clientPort() { // its open loop is among the chapter's tables
		return &table.Table{}, &table.Table{}
	}

	open = l.Table("Open loop: response times, as medians over runs. A rate is sustained if 99% of it is "+
		"achieved and the load generator is on time. Other rates have no latency, because their queue grows.", 0,
		"offered", "achieved", "sustained", "p50", "p99", "p99.9", "p99.9 / p99", "errors")
	work = l.Table("Background work of all nodes during the open loop, including its warm-up.", 0,
		"offered", "log flushes", "log merges", "state flushes", "state merges", "log compactions", "snapshots sent")
	for _, a := range l.Arms {
		for _, p := range a.Open {
			a.Row(open, slices.Concat([]table.Cell{format.RateCell(p.OfferedPerS), format.RateCell(p.AchievedPerS)},
				openCells(p), []table.Cell{format.Bad(p.NotOK)})...)
			if w := p.Work; w != nil {
				a.Row(work, format.RateCell(p.OfferedPerS), format.Count(w.LogFlushes), format.Count(w.LogMerges),
					format.Count(w.StateFlushes), format.Count(w.StateMerges), format.Count(w.LogCompactions),
					format.Count(w.SnapshotsSent))
			}
		}
	}

	return open, work
}

// openCells returns the cells for the columns "sustained" to "p99.9 / p99".
func openCells(p result.OpenPoint) []table.Cell {
	cells := slices.Repeat([]table.Cell{format.Missing()}, 5)
	if !p.Valid() {
		cells[0] = table.Cell{Text: fmt.Sprintf("NO (%d of %d runs): %s", p.Held, p.Runs, p.Why), Tone: table.Bad}
		return cells
	}
	if p.Runs > 0 { // older results have no run count
		cells[0] = table.Ofn("%d of %d runs", p.Held, p.Runs)
	}

	cells[1], cells[2], cells[3] = format.TimeCell(p.P50Us), format.TimeCell(p.P99Us), format.TooFew(p.N, .999)
	if tail := p.Tail(); tail != nil && p.N >= stats.MinSample(.999) {
		cells[3], cells[4] = format.TimeCell(*p.P999Us), table.Ofn("%.2f", *tail)
		if p.Cliff() {
			cells[4] = table.Cell{Text: fmt.Sprintf("%.2f, a cliff: above %v", *tail, p.TailMax), Tone: table.Bad}
		} else if p.TailMax > 0 {
			cells[4].Text += fmt.Sprintf(", at most %v", p.TailMax)
		}
	}
	return cells
}
