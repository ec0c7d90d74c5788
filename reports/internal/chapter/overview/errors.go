package overview

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
)

// addErrors adds the errors of all parts to the first screen. A decided difference opens the lead, or replaces a title
// that has no finding. It returns the tables of those as plain text, because a terminal has no room for the others.
func (r *Report) addErrors(parts []Part) (text string) {
	comparisons := 0
	for _, p := range parts {
		if p.valid() {
			comparisons += answer.ErrorRatios(p.Stored())
		}
	}

	var tables []page.Block
	var findings []string
	for _, p := range parts {
		if !p.valid() {
			continue
		}

		e := answer.ErrorsOf(p.Study, p.Report.Arms != nil, p.Name, comparisons)
		if e.Table != nil {
			tables = append(tables, page.Stacked{Table: e.Table})
		}
		if e.Finding != "" {
			text += layout.CaptionedText(e.Table)
		}
		if e.Finding != "" && !strings.Contains(r.Title+r.Lead, e.Finding) { // a deployment's answer may have it
			findings = append(findings, e.Finding)
		}
	}

	if len(findings) > 0 && !r.decided && page.FitsTitle(findings[0]) {
		r.Title, findings[0] = findings[0], r.Title
	}
	for _, finding := range slices.Backward(findings) {
		r.Lead = sentences(finding+".", r.Lead)
	}

	// The tables precede the chart, which would push them off the first screen.
	isTable := func(b page.Block) bool { _, ok := b.(page.Table); return ok }
	at := slices.IndexFunc(r.First, isTable) + 1
	if r.continued {
		at++
	}
	r.First = slices.Insert(r.First, at, tables...)
	return text
}
