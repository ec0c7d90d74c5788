package network

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// stackTable returns a table with the given text columns, and then one column per stack.
func stackTable(caption string, columns ...string) *table.Table {
	texts := len(columns)
	for _, name := range stacks.All() {
		columns = append(columns, stackName(name))
	}
	return format.Table(caption, texts, columns...)
}

// summaryLink returns a table cell that links to the stored result.
func (c *cell) summaryLink(text string) table.Cell {
	return table.Cell{Text: text, Href: cellsDir + "/" + c.name + "/" + result.SummaryFile}
}

// adviceTable has a row for each network and load, with the stack to use and the given text for every stack.
func (s *Study) adviceTable(caption string, text func(*advice, stacks.Candidate) string) *table.Table {
	t := stackTable(caption, "network, load", "use")
	for _, a := range s.advice {
		use := stackName(a.Stack)
		if a.Stack == "" {
			use = "none"
		} else if !a.Decided {
			use += "?"
		}
		row := []table.Cell{table.Of(s.called(a.cell)), table.Of(use)}
		for _, c := range a.candidates {
			row = append(row, table.Of(text(a, c)))
		}
		t.Add(row...)
	}

	return t
}

func (s *Study) p99Table() *table.Table {
	return s.adviceTable("p99 response time: the geometric mean of the runs.", (*advice).p99)
}

func (s *Study) ratioTable() *table.Table {
	const caption = "p99 divided by that of the stack to use, with 95% confidence intervals. If either p99 is " +
		"an upper bound, only the interval is known."
	return s.adviceTable(caption, func(a *advice, c stacks.Candidate) string {
		if c.Stack == a.Stack {
			return "1"
		} else if len(c.P99.Values) == 0 {
			return a.p99(c)
		}
		k := stacks.Compare(stats.Rule{}, a.chosen(), c)
		if c.P99Min != nil || a.chosen().P99Min != nil {
			return k.Bounds()
		}
		return fmt.Sprintf("%.2f %s", k.Ratio, k.Bounds())
	})
}

func (s *Study) capacityTable() *table.Table {
	offered := s.measured(stacks.Capacity())
	t := stackTable(fmt.Sprintf("Writes of %s per second that were committed when %s were offered. ≥ marks a "+
		"rate that the offered load or the host may have limited.",
		format.Size(offered.PayloadBytes), format.Grouped(int64(offered.PerS))), "network")
	for _, c := range s.capacities() {
		row := []table.Cell{c.summaryLink(c.words())}
		for _, name := range stacks.All() {
			_, text := c.carried(name)
			row = append(row, table.Of(text))
		}
		t.Add(row...)
	}
	return t
}

// settingsTable returns the node settings of each stack, and the traffic that it causes under each load.
func (s *Study) settingsTable() *table.Table {
	t := format.Table("Node settings, and the bytes between nodes per write relative to "+stackName(stacks.Cubic)+
		": the median over the networks on which both carried the load, without TCP, UDP and IP headers.", 2,
		"stack", "node settings", "bytes, light load", "bytes, heavy load")
	settings := map[string]string{
		stacks.Cubic: "transport: tls, congestion: cubic",
		stacks.BBR:   "transport: tls, congestion: bbr",
		stacks.QUIC:  "transport: quic",
		stacks.FEC:   "transport: quic, quic_fec: true",
	}
	for _, name := range stacks.All() {
		t.Add(table.Of(stackName(name)), table.Of(settings[name]), s.relativeBytes(name, stacks.Light()),
			s.relativeBytes(name, stacks.Heavy()))
	}
	return t
}

func (s *Study) relativeBytes(name string, load stacks.Load) table.Cell {
	var ratios []float64
	for _, a := range s.advice {
		if a.load != load.Name || len(a.p99Of(name).Values) == 0 || len(a.p99Of(stacks.Cubic).Values) == 0 {
			continue
		}
		if own, base := a.stack(name).Wire, a.stack(stacks.Cubic).Wire; own != nil && base != nil && base.Bytes > 0 {
			ratios = append(ratios, own.Bytes/base.Bytes)
		}
	}
	if len(ratios) == 0 {
		return format.Missing()
	}
	slices.Sort(ratios)
	return table.Ofn("×%.1f", stats.Median(ratios))
}
