package network

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
)

// adviceLead says how often each stack carried the load, and how the stacks were chosen.
func (s *Study) adviceLead() string {
	var counts []string
	for i, name := range stacks.All() {
		carried, _ := s.tally(name)
		count := fmt.Sprintf(" in %d", carried)
		if i == 0 {
			count = " carried the load" + count + " of " + format.Plural(len(s.advice), "cell")
		}
		counts = append(counts, stackName(name)+count)
	}

	text := format.Listed(counts) + ". A cell is one load on one network. "
	var coverage string
	if grid := axesOf(s.cells); !grid.single() {
		coverage = fmt.Sprintf(" The advice covers round trips up to %s and loss up to %s.",
			milliseconds(slices.Max(grid.rtts)), percent(slices.Max(grid.losses)))
	}
	if !slices.ContainsFunc(s.cells, func(c *cell) bool { return c.bandwidth > 0 }) {
		coverage += " Bandwidth was not limited."
	}

	return text + fmt.Sprintf("The chart names the simplest stack that carries the load with at most %g times the p99 "+
		"of any other. That choice is decided in %d of %s. FEC is forward error correction. The links are emulated, "+
		"and one host ran all nodes.", 1+stacks.Margin, s.decided(), format.Plural(len(s.advice), "cell")) + coverage
}

func (s *Study) adviceDocument() page.Document {
	measured := s.cells[0].Manifest.Started.UTC().Format("January 2006")
	tables := func(id, title string, blocks ...page.Block) page.Section {
		return page.Section{ID: id, Title: title, Blocks: blocks}
	}
	d := page.Document{
		Title:       s.Title(),
		Kicker:      "raftmark · Which transport to use between the nodes of a Raft cluster · " + measured,
		Lead:        s.adviceLead(),
		Stamp:       s.Stamp,
		Reasons:     s.Reasons,
		VectorsOnly: true,
		First:       []page.Block{s.adviceMap(), page.Table{Table: s.settingsTable()}},
		Sections: []page.Section{
			tables("p99", "p99 of every stack", page.Table{Table: s.p99Table()}, page.Table{Table: s.ratioTable()}),
			tables("capacity", "Capacity of every stack", page.Table{Table: s.capacityTable()}),
		},
	}

	if invalid := s.invalid(); len(invalid) > 0 {
		d.Sections = append(d.Sections, tables("void", "Invalid measurements", page.List{Items: invalid}))
	} else {
		d.Trust = []string{"build " + format.Listed(s.builds())}
	}
	if s.ignored > 0 {
		d.First = append(d.First, page.Paragraph("Left out: "+format.Plural(s.ignored, "network")+" of an earlier "+
			"release's study. Move their cells to another directory to render them."))
	}

	d.Sections = append(d.Sections, s.methodSection(
		"The stacks of a network take turns, each on a fresh cluster in every run. The load is an open loop of writes. "+
			"The election timeout is at least 500 ms and ten round trips.",
		"A stack is overloaded if it fell behind the offered rate in any run. A stack whose capacity is far below the "+
			"heavy load is not measured under that load.",
		fmt.Sprintf("The stacks are tried in the order of the table above. The first is chosen whose p99 is at most %g "+
			"times that of every other, by the upper end of the 95%% confidence interval of their ratio. The choice "+
			"is decided if each earlier stack is overloaded, or significantly slower than another. If no stack qualifies, "+
			"the first whose recorded p99 is within that factor is shown. The intervals are not corrected for the "+
			"number of cells.",
			1+stacks.Margin),
		"With several networks, the title's default is the simplest of the stacks that were overloaded least often. It "+
			"names another stack for the largest region in which that one always qualifies, and the default is overloaded "+
			"or significantly slower. The bandwidth is the lowest measured limit from which that stack is chosen.",
		"≤ marks a p99 to which delays of the emulator or the load generator can have added. The true p99 lies between "+
			"that value and the highest quantile that they did not inflate. A comparison must hold at both ends.",
	))

	return d
}
