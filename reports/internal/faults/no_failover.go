package faults

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/study"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// eachNoFailover visits each arm and kind that has trials without a failover. See [study.Arm.Censored].
func (s *Trials) eachNoFailover(kinds []string, visit func(a *study.Arm, kind string, n result.NoFailover)) {
	for _, kind := range kinds {
		for _, a := range s.Arms {
			sum := result.FaultSummary{Kind: kind}
			for _, t := range a.Censored[kind] {
				sum.Censor(t)
			}
			if sum.NoFailover != nil {
				visit(a, kind, *sum.NoFailover)
			}
		}
	}
}

// noFailoverFindings has a sentence per arm and kind.
func (s *Trials) noFailoverFindings(kinds ...string) (lines []string) {
	s.eachNoFailover(kinds, func(a *study.Arm, kind string, n result.NoFailover) {
		with := ""
		if len(s.Arms) > 1 {
			with = " " + show.With(a.Label)
		}
		lines = append(lines, fmt.Sprintf("After %s%s there was %s in %d of %d trials.", kind, with, n, n.Trials,
			len(a.Censored[kind])))
	})
	return lines
}

// noFailoverMeans explains such a finding.
const noFailoverMeans = "The benchmark then undid the fault, so that time is a lower bound, not a measured outage."

// noFailoverTitle is the title of a page that has such trials; "" otherwise.
func (s *Trials) noFailoverTitle() string {
	lines := s.noFailoverFindings(s.Kinds...)
	if len(lines) == 0 {
		return ""
	}
	return strings.TrimSuffix(lines[0], ".")
}

// noFailoverTable takes the place of the quantiles of those arms and kinds.
func (s *Trials) noFailoverTable(kinds ...string) *table.Table {
	t := &table.Table{
		Caption: "Trials without a failover. " + noFailoverMeans,
		Columns: s.Columns("fault", "trials", "outage", "in trials", "outage in the others", "not ok"),
	}
	t.Columns[1].Text, t.Columns[3].Text = true, true
	s.eachNoFailover(kinds, func(a *study.Arm, kind string, n result.NoFailover) {
		trials, others := a.Censored[kind], show.Missing()
		var outages []float64
		for _, trial := range trials {
			if trial.NoFailoverMs <= 0 {
				outages = append(outages, trial.OutageMs)
			}
		}
		if len(outages) > 0 {
			others = show.MsRange(stat.Sorted(outages))
		}
		t.Add(table.Of(a.Label), table.Of(kind), show.Count(len(trials)), table.Cell{Text: n.String(), Tone: table.Bad},
			show.Count(n.Trials), others, show.Count(notOK(trials)))
	})
	return t
}

// outageText is the outage of one trial.
func outageText(t result.Trial) string {
	if t.NoFailoverMs > 0 {
		return "unknown: " + result.NoFailover{WithinMs: t.NoFailoverMs}.String()
	}
	return show.Milliseconds(t.OutageMs)
}
