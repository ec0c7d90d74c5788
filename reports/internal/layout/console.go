package layout

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// console renders the opening and the main tables as plain text that fits the console. It omits the findings of an
// invalid or unsafe result.
func console(d page.Document, caveats, witnesses []string, tables []*table.Table) string {
	var numbers, conditions string
	for _, n := range d.Numbers {
		numbers += format.Hang("  ", "    ", n.Name+": "+strings.ReplaceAll(n.Value, "*", ""))
	}
	numbers += format.Wrap("", page.Legends(d.Numbers))

	for _, c := range d.Conditions {
		conditions += format.Hang(fmt.Sprintf("  %-12s ", c.Name), strings.Repeat(" ", 15), c.Value)
	}
	var parts []string
	if d.Stamp == "" {
		parts = []string{format.Wrap("", d.Title, d.Description, d.Lead) + armsText(d), numbers}
	}
	parts = append(parts, format.Wrap("", caveats...), witnessText(witnesses), format.Wrap("", d.Diagnosis),
		conditions)

	for _, t := range tables {
		parts = append(parts, tableText(t))
	}

	if len(d.Warnings) > 0 {
		parts = append(parts, "NOT DURABLE\n"+format.Wrap("  ", d.Warnings...))
	}
	return format.Printable(strings.Join(format.Distinct(parts...), "\n"))
}

// witnessText wraps the evidence of a safety violation, and keeps its indentation.
func witnessText(witnesses []string) (wrapped string) {
	for line := range strings.SplitSeq(strings.Join(witnesses, "\n"), "\n") {
		text := strings.TrimLeft(line, " ")
		wrapped += format.Hang(line[:len(line)-len(text)], "    ", text)
	}
	return wrapped
}

// tableText returns a table below the first sentence of its caption, or "" if it is empty.
func tableText(t *table.Table) string {
	if t.Empty() {
		return ""
	}
	name, _, _ := strings.Cut(t.Caption, ". ")
	return format.Wrap("", strings.TrimSuffix(name, ".")+":") + t.Fit("", format.ConsoleWidth)
}
