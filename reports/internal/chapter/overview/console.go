package overview

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// opening renders the title, the lead and the numbers of the first screen around its tables.
func opening(d page.Document, tables string) string {
	return format.Wrap("", sentences(d.Title+".", d.Lead)) + tables + layout.NumberLines(d.Numbers)
}

// compact renders the first screen as plain text.
func compact(d page.Document, tables string) string {
	return format.Printable(format.Words(opening(d, tables) + layout.CaveatLines(d)))
}

// fits reports whether all columns of an indented table fit next to each other in a terminal.
func fits(t *table.Table, indent int) bool {
	for line := range strings.SplitSeq(t.Text(), "\n") {
		if indent+utf8.RuneCountInString(line) > format.ConsoleWidth {
			return false
		}
	}
	return true
}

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
	return format.Printable(format.Words(line))
}

// factLines renders the facts as plain text, as many on a line as fit.
func factLines(d page.Document) string {
	var lines []string
	for _, f := range d.Facts {
		fact := f.Name + ": " + f.Value
		if n := len(lines); n > 0 && utf8.RuneCountInString(lines[n-1]+" · "+fact) <= format.ConsoleWidth {
			lines[n-1] += " · " + fact
		} else {
			lines = append(lines, fact)
		}
	}
	return format.Wrap("", lines...)
}

// console renders the overview as plain text for a terminal. shared has the caveats that no answer states.
func console(d page.Document, tables string, shared layout.Caveats) string {
	var b strings.Builder
	b.WriteString(opening(d, tables) + "\n")
	for _, a := range d.Answers {
		b.WriteString(a.Question + "\n")
		for _, e := range a.Findings {
			b.WriteString(format.Wrap("  ", cmp.Or(e.Stamp, e.Title)))
			lines := e.Lines()
			if e.Lead != "" {
				b.WriteString(format.Wrap("    ", lines[0]))
				lines = lines[1:]
			}
			for _, block := range e.First {
				if t, ok := block.(page.Table); ok {
					b.WriteString("\n" + t.Fit("    ", format.ConsoleWidth))
				}
				if code, ok := block.(page.Code); ok {
					b.WriteString("\n" + string(code) + "\n")
				}
			}
			b.WriteString(format.Wrap("    ", lines...))
		}

		b.WriteString("\n")
	}

	if len(d.Warnings) > 0 {
		b.WriteString("NOT DURABLE\n" + format.Wrap("  ", d.Warnings...) + "\n")
	}
	return format.Printable(format.Words(b.String() + factLines(d) + format.Wrap("", shared.Texts()...)))
}
