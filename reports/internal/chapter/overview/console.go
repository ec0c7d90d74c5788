package overview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/page"
)

// console renders the overview as plain text for a terminal.
func console(d page.Document) string {
	var b strings.Builder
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
	return format.Words(b.String() + format.Wrap("", slices.Concat(d.Cautions, []string{d.Lead})...))
}
