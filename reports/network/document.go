package network

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// document is the page.
func (s *Study) document() page.Document {
	measured := s.cells[0].Manifest.Started.UTC().Format("January 2006")
	d := page.Document{
		Title:  s.finding.title,
		Kicker: "raftmark · TCP against QUIC between the nodes of a Raft cluster · " + measured,
		Lead:   s.finding.details,
		Stamp:  s.Stamp, Reasons: s.Reasons, VectorsOnly: true,
	}
	void, extent := s.void(), s.extent()
	if s.Stamp == "" && len(void) > 0 {
		d.First = append(d.First, page.Paragraph(strings.Join(append([]string{
			"Invalid networks are hatched, and listed below with their reasons",
		}, extent...), "; ")+"."))
	} else {
		d.Trust = append([]string{plural(len(s.cells), "network")}, extent...)
	}
	d.First = append(d.First, s.mapFigure(mapName, s.payload), s.besideFigure())
	d.Sections = append(d.Sections, page.Section{
		ID: "ratios", Title: "Each stack compared with " + words(s.plainTCP()),
		Blocks: []page.Block{page.Table{Table: s.Ratios()}},
	}, page.Section{
		ID: "numbers", Title: "All networks and stacks",
		Blocks: append([]page.Block{page.Table{Table: s.table()}}, s.otherMaps()...),
	})
	if len(void) > 0 {
		var items []string
		for _, c := range void {
			items = append(items, s.called(c)+": "+c.why())
		}
		d.Sections = append(d.Sections, page.Section{
			ID: "void", Title: "Invalid networks", Blocks: []page.Block{page.List{Items: items}},
		})
	}
	d.Sections = append(d.Sections, s.method())
	return d
}

// void are the networks that do not hold, on the map or not.
func (s *Study) void() []*cell {
	return slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return c.stamp == "" })
}

// extent says how much of the study there is.
func (s *Study) extent() (parts []string) {
	measured := s.of(s.payload)
	a := axesOf(measured)
	if missing := len(a.rtts)*len(a.losses) - len(measured); missing > 0 {
		parts = append(parts, fmt.Sprintf("%d not measured yet", missing))
	}
	if f := s.compare(quicStack, s.payload); len(f.comparisons) > 0 {
		parts = append(parts, plural(f.runsMin(), "run")+" of each stack, interleaved")
	}
	return parts
}

// figures are those of the page.
func figures(d page.Document) []plot.Figure {
	blocks := slices.Clone(d.First)
	for _, section := range d.Sections {
		blocks = append(blocks, section.Blocks...)
	}
	var all []plot.Figure
	for _, b := range blocks {
		if f, ok := b.(page.Figure); ok {
			all = append(all, f.Figure)
		}
	}
	return all
}
