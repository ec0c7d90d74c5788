package safety

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Is reports whether a result is a search for safety violations.
func Is(s *model.Study) bool {
	return slices.ContainsFunc(s.Arms, func(a *model.Arm) bool { return len(a.Coverage) > 0 })
}

// Chapter builds the report content: what the search covered. The frame reports violations and unfinished checks.
func Chapter(s *model.Study) layout.Chapter {
	t := s.Table("Faults. The operations were sent while the fault was active. A failover is a write that another node "+
		"acknowledged; from then on, the fault's target counts as deposed.", 1,
		"fault", "injected", "failovers", "operations acknowledged", "sent to the deposed node", "pipelined commands checked")
	order := s.Table("Order within a connection. Two connections to the same node pipeline reads and writes on shared "+
		"keys, before, during and after the faults.", 0, "pipelined commands checked", "order")
	var faults, checked int64
	for _, a := range s.Arms {
		checked += a.Safety.CheckedOps
		pipelined := func(n int64) table.Cell {
			if a.Safety.PipelineOrder == "" {
				return format.Missing()
			}
			return format.Count(n)
		}
		a.Row(order, pipelined(a.Safety.PipelinedOps), layout.SafetyCell(a.Safety.PipelineOrder))

		for _, c := range a.Coverage {
			faults += c.Injected
			if c.Injected == 0 {
				continue // a note lists these faults
			}
			a.Row(t, table.Of(c.Fault), format.Count(c.Injected), format.Count(c.Failovers), format.Count(c.Acknowledged),
				format.Count(c.ToDeposed), pipelined(c.Pipelined))
		}
	}

	title := fmt.Sprintf("no violation was found in %s operations and %s", format.Grouped(checked),
		format.Plural(int(faults), "fault"))
	if slices.ContainsFunc(s.Summary.Findings, func(f result.Finding) bool { return f.Code == finding.DeposedUntested }) {
		title += ", but the test of a partitioned, deposed leader is missing"
	}
	if stamp, _ := layout.Judge(s); stamp == page.StampUnsafe {
		title = "the search found a safety violation"
	} else if stamp != "" {
		title = "the search for safety violations is inconclusive"
	}

	return layout.Chapter{
		Title:    title,
		Question: "Is the history linearizable?",
		Tables:   []*table.Table{t, order},
		Load: layout.Settings(s, "load.rate", "%s from clients pinned to every node", "load.keys", "%s contended keys",
			"load.read_share", "read share %s", "safety.cas_share", "CAS share %s", "seed", "seed %s"),
		Method: []string{"Each operation is sent once, to a fixed node, so refusals by followers are expected. Half of " +
			"the SETs go to write-once keys, which the final reads check. The cluster recovers between faults."},
		Limits: []string{"A search without a violation is evidence, not proof. Other seeds give other schedules."},
		Pinned: true,
	}
}
