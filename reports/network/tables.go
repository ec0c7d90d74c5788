package network

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// calm says over all networks how often leaders were replaced without a reason, with what such a count can tell.
func (s *Study) calm() string {
	var parts []string
	for _, name := range []string{s.plainTCP(), quicStack} {
		seconds, n := 0.0, 0
		for _, c := range s.held() {
			for _, st := range c.stacks {
				if st.name == name {
					more, elections := st.calm()
					seconds, n = seconds+more, n+elections
				}
			}
		}
		if seconds == 0 {
			continue
		}
		low, high := stat.Poisson(n)
		parts = append(parts, fmt.Sprintf("%d in %s with %s, which is %.0f to %.0f an hour", n, lasted(seconds), words(name),
			low*3600/seconds, high*3600/seconds))
	}
	if len(parts) == 0 {
		return ""
	}
	return "Over all valid networks there were " + show.Listed(parts) + " (95 % interval)."
}

// table is all networks and stacks.
func (s *Study) table() *table.Table {
	t := &table.Table{
		Caption: "Each stack in each network. Times are of commits as clients see them, the p99 that of the middle run; " +
			"outages are medians, or the range of fewer than six trials.",
		Columns: []table.Column{
			{Name: "network", Text: true}, {Name: "stack", Text: true}, {Name: "p50"}, {Name: "p99"}, {Name: "p99 by run"},
			{Name: "rate"}, {Name: "after a kill"}, {Name: "after a vanished machine"}, {Name: "needless elections"},
			{Name: "valid", Text: true},
		},
	}
	for _, c := range s.cells {
		for _, st := range c.stacks {
			row := []table.Cell{
				{Text: s.called(c), Href: cellsDir + "/" + c.name + "/" + result.SummaryFile}, table.Of(words(st.name)),
			}
			row = append(row, st.steadyCells()...)
			row = append(row, st.outageCell(result.KindLeaderKill), st.outageCell(result.KindHostLoss), st.calmCell())
			holds := table.Of("yes")
			if c.stamp != "" {
				holds = table.Cell{Text: strings.ToLower(c.stamp), Tone: table.Bad}
			}
			t.Add(append(row, holds)...)
		}
	}
	return t
}

func (s *stack) steadyCells() []table.Cell {
	if s.Steady == nil {
		return []table.Cell{show.Missing(), show.Missing(), show.Missing(), show.Missing()}
	}
	runs := show.Missing()
	if n := len(s.p99s); n > 0 && !s.short() {
		runs = table.Of(show.Span(table.Duration(s.p99s[0]), " to ", table.Duration(s.p99s[n-1])))
	}
	rate := table.PerSecond(s.Steady.AchievedPerS)
	if !s.carries() {
		rate = table.Cell{
			Text: fmt.Sprintf("%s of %s: cannot carry the rate", rate.Text, show.Rate(s.Steady.OfferedPerS)), Tone: table.Bad,
			Exact: rate.Exact, Unit: rate.Unit,
		}
	}
	q := s.Steady.ResponseUs
	if q.P99 != nil {
		q.P99 = &s.tail
	}
	return []table.Cell{show.P50(q), show.P99(q), runs, rate}
}

func (s *stack) outageCell(kind string) table.Cell {
	q, ok := s.outage(kind)
	if !ok {
		return show.Missing()
	}
	return table.Of(outageText(q))
}

func (s *stack) calmCell() table.Cell {
	seconds, n := s.calm()
	if seconds == 0 {
		return show.Missing()
	}
	return table.Ofn("%d in %s", n, lasted(seconds))
}
