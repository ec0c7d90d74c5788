package layout

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
)

const gateID = "thresholds"

// ShowGate puts the outcome of the thresholds on the first screen. If that has no room for all checks, a new first
// section lists them. gate may be nil, and label returns the display name of a check's arm.
func (r *Report) ShowGate(gate *result.Gate, label func(arm string) string) {
	if gate == nil {
		return
	}

	shown := format.MainChecks(gate.Checks)
	r.Thresholds = gate
	r.Gate = &page.Gate{
		Outcome: gate.Outcome,
		Counts:  format.CheckCounts(gate.Checks),
		Checks:  format.GateTable(shown, label),
	}

	if others := len(gate.Checks) - len(shown); others > 0 {
		r.Gate.More = page.Link{Href: "#" + gateID, Text: format.Plural(others, "more check")}
		all := format.GateTable(gate.Checks, label)
		all.Caption = "All checks, worst first."
		section := page.Section{ID: gateID, Title: "Thresholds", Blocks: Tables(all)}
		r.Sections = slices.Concat(foldLongTables([]page.Section{section}), r.Sections)
	}
}
