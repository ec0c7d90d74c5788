package overview

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// answerLine returns the main finding of a part's excerpt, with the labels that must accompany it.
func (p Part) answerLine(e page.Excerpt) string {
	line := cmp.Or(e.Stamp, e.Title)
	if e.Overloaded {
		line += " (OVERLOADED)"
	}
	if len(p.Report.Warnings) > 0 {
		line += " (NOT DURABLE)"
	}
	return layout.Printable(format.Words(line))
}

// leadingNumbers returns one number per question for the top of the page. A measured number has precedence over the
// notice of a part that has none.
func leadingNumbers(answers []page.Answer) (numbers []page.Number) {
	for _, a := range answers {
		i := slices.IndexFunc(a.Findings, func(e page.Excerpt) bool { return e.Key.Value != "" })
		if i >= 0 {
			a.Findings = a.Findings[i:]
		}
		if all := layout.KeyNumbers(a); len(all) > 0 {
			numbers = append(numbers, all[0])
		}
	}
	return numbers
}

// compact renders the title, the key numbers or the ratios of the compared sides, and the warnings, as plain text.
func compact(d page.Document, parts []Part, compared bool) string {
	var quoted, measured []*model.Study
	d.TailCautions = slices.Clone(d.TailCautions)
	for _, p := range parts {
		if p.Study != nil {
			measured = append(measured, p.Study)
		}
		if p.valid() {
			quoted = append(quoted, p.withRelevantFindings())
			d.TailCautions = append(d.TailCautions, steady.Unsteady(p.Study)...) // this summary quotes no p99
		}
	}

	// The cautions of a part name that part, because they are no longer next to its numbers.
	cautions := sidesOf(parts).SharedCautions()
	for _, a := range d.Answers {
		for _, e := range a.Findings {
			cautions = append(cautions, partCautions(e, parts, d.TailCautions, compared)...)
		}
	}
	d.Cautions = slices.Concat(cautions, d.Cautions, []string{d.Lead})

	var ratios string
	var numbers []page.Number
	if compared {
		ratios = contrastText(d.Answers[0].Findings[0])
	}
	if ratios == "" {
		numbers = layout.KeyNumbers(d.Answers...)
	}
	if lost := layout.LostWrites(measured...); lost.Value != "" {
		numbers = append(numbers, lost)
	}

	text := format.Wrap("", d.Title) + "\n" + ratios + layout.NumberLines(numbers) + "\n"
	return layout.Printable(format.Words(text + layout.WarningLines(d, quoted...)))
}

// withRelevantFindings returns the part's result without the findings that [Part.limits] states. It also drops those
// about a combination of batching and pipelining that missed the fixed rate: that outcome is expected, and the compact
// summary quotes no number from that rate.
func (p Part) withRelevantFindings() *model.Study {
	r := *p.Result
	r.Summary.Findings = slices.DeleteFunc(slices.Clone(r.Summary.Findings), func(f result.Finding) bool {
		kind := finding.Of(string(f.Code))
		missedRate := kind.Symptom || result.Severity(kind.Severity) == result.SeverityOverload
		return slices.Contains(limitCodes(), f.Code) || (p.Name == overview.Batching && missedRate)
	})

	s := *p.Study
	s.Result = &r
	return &s
}

// partCautions returns the cautions of an excerpt, or the first reason why it is not valid. It leaves out the omitted
// ones, and those about the tail unless withTail is set.
func partCautions(e page.Excerpt, parts []Part, omitted []string, withTail bool) (cautions []string) {
	i := slices.IndexFunc(parts, func(p Part) bool { return p.Study != nil && p.Href == e.Link.Href })
	if i < 0 {
		return nil
	}
	if !withTail {
		omitted = slices.Concat(omitted, e.TailCautions)
	}

	for _, text := range slices.Concat(e.Reasons[:min(1, len(e.Reasons))], e.Cautions) {
		if !slices.Contains(omitted, text) {
			cautions = append(cautions, parts[i].Name+": "+text)
		}
	}
	return cautions
}

// contrastText renders the tables of numbers in the first answer of a comparing overview, and its remarks.
func contrastText(summary page.Excerpt) (text string) {
	for _, block := range summary.First {
		if t, ok := block.(page.Table); ok {
			text += format.Unruled(withWrappedNames(t.Table).Fit("  ", format.ConsoleWidth)) + "\n"
		}
	}
	return text + format.Wrap("  ", summary.Lead)
}

// withWrappedNames wraps the first column of a table, so that all columns fit next to each other if possible.
func withWrappedNames(t *table.Table) *table.Table {
	const nameWidthMin, margins = 14, 4

	values := table.Table{Columns: t.Columns[1:]}
	for _, row := range t.Rows {
		values.Add(row[1:]...)
	}

	width := format.ConsoleWidth
	for line := range strings.SplitSeq(values.Text(), "\n") {
		width = min(width, format.ConsoleWidth-margins-utf8.RuneCountInString(line))
	}
	if width < nameWidthMin {
		return t
	}

	wrapped := &table.Table{Columns: t.Columns}
	for _, row := range t.Rows {
		cells := slices.Clone(row)
		for _, line := range layout.NameLines(row[0].Text, width) {
			cells[0].Text = line
			wrapped.Add(cells...)
			cells = make([]table.Cell, len(row))
		}
	}
	return wrapped
}
