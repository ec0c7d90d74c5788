package overview

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// answerLine returns the main finding of a part's excerpt, with the labels that must accompany it.
func (p Part) answerLine(e page.Excerpt) string {
	line := cmp.Or(e.Stamp, e.Title)
	if len(e.InvalidArms) > 0 {
		line += " (INVALID: " + format.Named(e.InvalidArms, "arm") + ")"
	}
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

// beyond returns the answers without the excerpts of the parts that the table of the transports has.
func (h *headline) beyond(answers []page.Answer) (rest []page.Answer) {
	for _, a := range answers {
		a.Findings = slices.DeleteFunc(slices.Clone(a.Findings), func(e page.Excerpt) bool {
			return slices.ContainsFunc(h.columns(), func(c column) bool { return c.part.link() == e.Link })
		})
		rest = append(rest, a)
	}
	return rest
}

// compact renders the first screen as plain text: the title, the table of the transports or the ratios of the compared
// sides, the key numbers of the given answers, the facts and the caveats. note explains the table.
func compact(d page.Document, answers []page.Answer, parts []Part, note string, compared bool) string {
	var ratios string
	var numbers []page.Number
	if compared {
		ratios = contrastText(d.Answers[0].Findings[0])
	}
	if ratios == "" {
		numbers = layout.KeyNumbers(answers...)
	} else {
		numbers = numbersNextToInvalidArms(answers)
	}
	if lost := lostWrites(parts); lost.Value != "" {
		numbers = append(numbers, lost)
	}

	text := opening(d, note) + ratios + layout.NumberLines(numbers) + factLines(d) + layout.CaveatLines(d)
	return layout.Printable(format.Words(text))
}

// numbersNextToInvalidArms returns the key numbers of the parts with an invalid arm. A table of ratios can lack them.
func numbersNextToInvalidArms(answers []page.Answer) (numbers []page.Number) {
	for _, a := range answers {
		for _, e := range a.Findings {
			if len(e.InvalidArms) > 0 && e.Key.Value != "" {
				numbers = append(numbers, e.Key)
			}
		}
	}
	return numbers
}

// lostWrites sums the counts of all parts that check their writes.
func lostWrites(parts []Part) page.Number {
	var measured []*model.Study
	for _, p := range parts {
		if p.Study != nil {
			measured = append(measured, p.Study)
		}
	}

	lost := layout.LostWrites(measured...)
	lost.Name += " (all parts)"
	return lost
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
