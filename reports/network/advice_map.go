package network

import (
	"fmt"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing"
	"github.com/raftmark/raftmark/reports/page"
)

// measured returns a load with the payload that the study used for it.
func (s *Study) measured(load stacks.Load) stacks.Load {
	if i := slices.IndexFunc(s.cells, func(c *cell) bool { return c.load == load.Name }); i >= 0 {
		load.PayloadBytes = int(s.cells[i].payload)
	}
	return load
}

// loadWords describes a load, such as "Light load: 200 writes of 128 B per second".
func loadWords(load stacks.Load) string {
	return fmt.Sprintf("%s load: %s writes of %s per second", format.Titled(load.Name), format.Grouped(int64(load.PerS)),
		format.Size(load.PayloadBytes))
}

// adviceMap draws the stack to use by round-trip time and packet loss, with one panel per load. It omits the
// networks with a bandwidth limit.
func (s *Study) adviceMap() page.Figure {
	grid := axesOf(s.cells)
	labels := grid.options("", "")
	g := drawing.Grid{Across: labels.Across.Values, Up: labels.Up.Values, Label: labels.Across.Words, Row: 66}
	for i := range g.Up {
		g.Up[i] += " loss"
	}

	for i := range g.Across {
		g.Across[i] += " RTT"
	}
	d := drawing.NewData("The stack to use, with round-trip times as columns and packet loss as rows. ",
		"load", "round_trip_ms", "loss_percent", "stack", "decided", "p99_us", "capacity_per_s")
	for _, load := range []stacks.Load{stacks.Light(), stacks.Heavy()} {
		panel := drawing.GridPanel{Title: loadWords(s.measured(load))}
		for _, a := range s.advice {
			if a.load != load.Name || a.bandwidth > 0 {
				continue
			}
			cell := a.mapCell()
			cell.Across, cell.Up = slices.Index(grid.rtts, a.rttUs), slices.Index(grid.losses, a.loss)
			panel.Cells = append(panel.Cells, cell)
			p99 := math.NaN()
			if a.Stack != "" {
				p99 = a.chosen().P99.Mean()
			}
			capacity, _ := a.capacity.carried(a.Stack)
			d.Row(a.load, a.rttUs/1000, 100*a.loss, a.Stack, a.Decided, drawing.NumberOrNone(p99),
				drawing.NumberOrNone(capacity))
			d.Sayf("%s: %s. ", s.called(a.cell), cell.Text)
		}

		g.Panels = append(g.Panels, panel)
	}

	return page.Figure{
		Figure: d.Figure("stack-to-use", "The stack to use, its p99 and its capacity", g.Draw),
		Caption: "RTT is the round-trip time between nodes. p99 is the response time of a write. Capacity counts writes of " +
			format.Size(s.measured(stacks.Capacity()).PayloadBytes) + ". A question mark means that the choice is not " +
			"decided. These links have no bandwidth limit.",
	}
}

func (a *advice) mapCell() drawing.Cell {
	if a.overloadsAll() {
		return drawing.Cell{Fill: drawing.Shade.Light(), Text: "none", Notes: []string{"all overloaded"}}
	} else if a.Stack == "" {
		return drawing.Cell{Void: true}
	}

	look := map[string]struct {
		text string
		tint drawing.Tint
	}{
		stacks.Cubic: {"TLS, CUBIC", drawing.Green},
		stacks.BBR:   {"TLS, BBR", drawing.Blue},
		stacks.QUIC:  {"QUIC", drawing.Orange},
		stacks.FEC:   {"QUIC, FEC", drawing.Vermilion},
	}[a.Stack]

	_, capacity := a.capacity.carried(a.Stack)
	cell := drawing.Cell{
		Fill:  look.tint.Alpha(.35),
		Text:  look.text,
		Bold:  a.Decided,
		Notes: []string{"p99 " + a.p99(a.chosen()), capacity},
	}

	if !a.Decided {
		cell.Fill = look.tint.Alpha(.12)
		cell.Text += "?"
	}
	return cell
}
