package network

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/table"
)

// Finding summarizes the study for use on another page. It returns the title, the supporting details, and a table of
// p99 latency by emulated network and stack (transport configuration).
func (s *Study) Finding() (title, advice string, slowest *table.Table) {
	if s.advises() {
		return s.Title(), s.adviceLead(), s.p99Table()
	}
	return s.Title(), s.details(), s.byStack("", func(c *cell, st *stack) string {
		switch {
		case c.stamp != "":
			return "invalid"
		case !st.sustainsRate():
			return "overloaded"
		case st.tail == 0:
			return ""
		}
		return table.Duration(st.tail) + format.Spread(st.p99s)
	})
}

// Ratios compares the tail latency of each stack with that of the stack to use, by network and load. In a study of an
// earlier release, the reference is a TCP stack.
func (s *Study) Ratios() *table.Table {
	if s.advises() {
		return s.ratioTable()
	}

	t := s.byStack(s.plainTCP(), func(c *cell, st *stack) string {
		f := s.compare(st.name, c.payload)
		if k := f.in[c]; k.Ratio > 0 && (st.overloaded || c.stack(s.plainTCP()).overloaded) {
			return string(k.Outcome) + "; no ratio under overload"
		} else if k.Ratio > 0 {
			text := fmt.Sprintf("%s: %.2f %s %s", f.quantile, k.Ratio, k.Bounds(), f.Describe(k, "run"))
			if s.paired() {
				text += k.Wider(c.Summary.Sequential.Precision)
			}
			return strings.TrimPrefix(strings.TrimPrefix(text, "p99: "), tailMean+": ")
		} else if c.stamp != "" {
			return "invalid"
		}
		return "no ratio"
	})

	t.Caption = "p99 latency divided by that of " + words(s.plainTCP()) + ", with 95% confidence intervals corrected " +
		"for the networks of each stack and payload."
	if s.paired() {
		t.Caption = "Mean latency of the slowest 1% divided by that of " + words(s.plainTCP()) + ", with 95% intervals."
	}
	return t
}
