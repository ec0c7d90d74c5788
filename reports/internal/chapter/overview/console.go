package overview

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
)

// opening renders the title, the lead and the table of the transports as plain text.
// A brief note, if any, replaces the text below the table, and the empty line above it.
func opening(d page.Document, brief string) string {
	text := format.Wrap("", d.Title+".", d.Lead)
	if brief == "" || len(d.First) == 0 {
		text += "\n"
	}

	var notes []string
	for _, block := range d.First {
		switch block := block.(type) {
		case page.Table:
			text += strings.ReplaceAll(format.Unruled(block.Fit("  ", format.ConsoleWidth)), noBreak, " ")
			notes = append(notes, block.Caption)
		case page.Paragraph:
			notes = append(notes, string(block))
		}
	}

	if len(notes) > 0 {
		text += format.Wrap("", cmp.Or(brief, strings.Join(notes, " "))) + "\n"
	}
	return text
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
func console(d page.Document, shared layout.Caveats) string {
	var b strings.Builder
	b.WriteString(opening(d, ""))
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
			}
			b.WriteString(format.Wrap("    ", lines...))
		}

		b.WriteString("\n")
	}

	if len(d.Warnings) > 0 {
		b.WriteString("NOT DURABLE\n" + format.Wrap("  ", d.Warnings...) + "\n")
	}
	return format.Words(b.String() + factLines(d) + format.Wrap("", shared.Texts()...))
}
