package layout

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// console renders the opening and the main tables as plain text that fits the console. It omits the findings of an
// invalid or unsafe result.
func console(d page.Document, witnesses []string, tables []*table.Table) string {
	var numbers, evidence, conditions string
	for _, n := range d.Numbers {
		numbers += format.Hang("  ", "    ", n.Name+": "+strings.ReplaceAll(n.Value, "*", ""))
	}

	for line := range strings.SplitSeq(strings.Join(witnesses, "\n"), "\n") {
		text := strings.TrimLeft(line, " ")
		evidence += format.Hang(line[:len(line)-len(text)], "    ", text)
	}

	for _, c := range d.Conditions {
		conditions += format.Hang(fmt.Sprintf("  %-12s ", c.Name), strings.Repeat(" ", 15), c.Value)
	}
	var parts []string
	if d.Stamp == "" {
		parts = []string{format.Wrap("", d.Title, d.Lead), numbers}
	}
	parts = append(parts, format.Wrap("", d.Cautions...), evidence, format.Wrap("", d.Diagnosis), conditions)

	for _, t := range tables {
		if !t.Empty() {
			name, _, _ := strings.Cut(t.Caption, ". ")
			parts = append(parts, format.Wrap("", strings.TrimSuffix(name, ".")+":")+t.Fit("", format.ConsoleWidth))
		}
	}

	if len(d.Warnings) > 0 {
		parts = append(parts, "NOT DURABLE\n"+format.Wrap("  ", d.Warnings...))
	}
	return printable(strings.Join(format.Distinct(parts...), "\n"))
}

// printable strips control characters, so that a label cannot inject terminal escapes.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if r != '\n' && unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}
