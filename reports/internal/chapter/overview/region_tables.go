package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/table"
)

const (
	outageColumn    = "lost: outage" // the first of the columns about the loss of a place
	lostTripsColumn = "lost: " + steady.RoundTripsColumn
)

// blank is the cell of a value that does not apply.
func blank() table.Cell { return table.Cell{Tone: table.Missing, Blank: true} }

// cell returns the value of an arm, which may be nil, or else its status. It adds the value to a legend.
func (p Part) cell(a *model.Arm, key analysis.Key, legend *format.Legend) table.Cell {
	if a == nil {
		return format.Missing()
	}

	arm := p.Results.Arm(a.Name)
	v, ok := arm.ValueOrDetail(key.Name, key.At)
	switch {
	case !p.valid():
		return table.Cell{Text: string(p.status()), Tone: table.Bad}
	case !arm.Status.Quotable() || (!ok && arm.Status != result.StatusOK):
		return table.Cell{Text: string(arm.Status), Tone: table.Bad}
	case !ok:
		return format.Missing()
	}

	legend.Add(placeOf(a), v)
	cell := format.ValueCell(v)
	cell.Text = format.Stated(v)
	return cell
}

// roundTripsCell returns what the round trips alone would give for a latency of an arm, which may be nil.
func (p Part) roundTripsCell(a *model.Arm, key analysis.Key) table.Cell {
	if a == nil {
		return blank()
	}
	v, _ := p.Results.Arm(a.Name).ValueOrDetail(key.Name, key.At)
	return steady.RoundTripsCell(v)
}

// eachPlace calls visit for each system and each place that has nodes, with the name of their row.
func (g regions) eachPlace(visit func(name, system string, place result.Place)) {
	for _, system := range g.systems {
		for _, place := range cmp.Or(g.topology, &result.Topology{}).Places {
			name := place.Name
			if len(g.systems) > 1 {
				name = system + ", " + name
			}
			if len(place.Nodes) > 0 {
				visit(name, system, place)
			}
		}
	}
}

// table has a row for each place, with the latency if the leader is there, and the cost of its loss.
func (g regions) table() *table.Table {
	t := format.Table(g.caption(), 1, "region", "leader here: p50", steady.RoundTripsColumn, "leader here: p99",
		outageColumn, "lost: p50", lostTripsColumn, "new leader")
	if !g.named {
		t.Columns[0].Name = "place"
	}

	legend := &format.Legend{}
	g.eachPlace(func(name, system string, place result.Place) {
		leads := g.leaders.armAt(system, place.Name)
		outage, leader := g.lossCells(system, place, legend)
		cells := slices.Concat(g.leaderCells(leads, "", legend), []table.Cell{outage},
			g.meanwhileCells(system, place, "", legend), []table.Cell{leader})
		if filled(cells) {
			t.Add(append([]table.Cell{table.Of(name)}, cells...)...)
		}
	})

	legend.AddTo(t)
	return t.WithoutBlankColumns()
}

// placesText renders [regions.table] for a terminal. If the table is too wide, it is divided by topic, so that each
// latency stays next to its round trips.
func placesText(t *table.Table) string {
	loss := slices.IndexFunc(t.Columns, func(c table.Column) bool { return c.Name == outageColumn })
	if t.Empty() || loss < 2 || !strings.Contains(t.Fit("  ", format.ConsoleWidth), "\n\n") {
		return tableText(t)
	}

	leaders := &table.Table{Columns: t.Columns[:loss]}
	losses := &table.Table{Caption: t.Caption, Columns: slices.Concat(t.Columns[:1], t.Columns[loss:])}
	for _, row := range t.Rows {
		leaders.Add(row[:loss]...)
		losses.Add(slices.Concat(row[:1], row[loss:])...)
	}
	return tableText(leaders) + tableText(losses)
}

// clientTable divides the latencies of [regions.table] by the region of the clients. It is empty unless there are
// several.
func (g regions) clientTable() *table.Table {
	t := format.Table("The same latencies for the clients in each region.", 2, "region", "clients in",
		"leader here: p50", steady.RoundTripsColumn, "leader here: p99", "lost: p50", lostTripsColumn)

	legend := &format.Legend{}
	g.eachPlace(func(name, system string, place result.Place) {
		for _, clients := range g.clientShares() {
			cells := slices.Concat(g.leaderCells(g.leaders.armAt(system, place.Name), clients.Name, legend),
				g.meanwhileCells(system, place, clients.Name, legend))
			if filled(cells) {
				t.Add(append([]table.Cell{table.Of(name), table.Of(clients.Name)}, cells...)...)
			}
		}
	})

	legend.AddTo(t)
	return t.WithoutBlankColumns()
}

// leaderCells returns the p50 of an arm of the part regions, its round trips, and the p99. They cover the clients of
// one region, or all if that is "".
func (g regions) leaderCells(a *model.Arm, clients string, legend *format.Legend) []table.Cell {
	p50, p99 := g.leaders.writeKeys()
	p50 = p50.From(clients)
	p99 = p99.From(clients)
	return []table.Cell{g.leaders.cell(a, p50, legend), g.leaders.roundTripsCell(a, p50), g.leaders.cell(a, p99, legend)}
}

// meanwhileCells returns the p50 until a lost place returns, and its round trips. clients is as for leaderCells.
func (g regions) meanwhileCells(system string, place result.Place, clients string, legend *format.Legend) []table.Cell {
	a := g.fails.armAt(system, place.Name)
	if a == nil {
		return []table.Cell{blank(), blank()}
	}

	p50, _ := g.fails.writeKeys()
	p50.At = faultkind.RegionLoss
	p50 = p50.From(clients)
	return []table.Cell{g.fails.cell(a, p50, legend), g.fails.roundTripsCell(a, p50)}
}

// lossCells returns the outage after the loss of a place, and the new leader.
func (g regions) lossCells(system string, place result.Place, legend *format.Legend) (outage, leader table.Cell) {
	if g.named && !g.topology.QuorumWithout(place) {
		return table.Cell{Text: "no quorum", Tone: table.Bad}, blank()
	}

	a := g.fails.armAt(system, place.Name)
	if a == nil {
		return format.Missing(), blank()
	}

	leader = table.Cell{Text: g.fails.newLeaders(a)}
	leader.Blank = leader.Text == ""
	return g.fails.cell(a, regionOutageKey(), legend), leader
}

func (g regions) caption() string {
	var latency, loss string
	for _, p := range []Part{g.fails, g.leaders} {
		if p50, _ := p.writeKeys(); p.valid() {
			latency = "The clients' latency " + p.offered() + "."
			if p50.Name == metric.WriteResponseP50 {
				latency = "The clients' write latency " + p.offered() + "."
			}
		}
	}
	if g.fails.valid() {
		loss = "Lost: the outage after a region fails, and the latency until it returns."
		if phrase := leaderPhrase(g.home); phrase != "" {
			loss = "Lost: the outage if a region fails with the " + phrase + ", and the latency until it returns."
		}
	}
	return sentences(latency, loss, "Round trips alone: from the clients to the leader, and on to its nearest quorum.")
}
