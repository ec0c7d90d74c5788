package layout

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// compact renders one screen of plain text: the title, the table of arms or the key numbers, and the caveats. An
// invalid or unsafe result gets its evidence instead of its findings.
func compact(s *model.Study, d page.Document, witnesses []string) string {
	warnings := CaveatLines(d)
	if d.Stamp != "" {
		replies := ""
		if d.Stamp == page.StampInvalid {
			replies = tableText(errorsTable(s, "Most frequent errors", consoleErrorsMax))
		}
		return format.Printable(d.Stamp + "\n" + witnessText(witnesses) + replies + warnings)
	}

	if len(d.InvalidArms) > 0 {
		warnings += tableText(errorsTable(s.Stored(), "Most frequent errors", consoleErrorsMax))
	}

	numbers := d.Numbers
	if names := workloads(s); names != "" {
		numbers = slices.Concat([]page.Number{{Name: workloadFact, Value: names}}, numbers)
	}
	return format.Printable(format.Wrap("", d.Title) + armsText(d) + NumberLines(numbers) + warnings)
}

// armsText returns the tables of a comparison with their captions, or "".
func armsText(d page.Document) string { return CaptionedText(d.Arms) + CaptionedText(d.Errors) }

// CaptionedText renders a table of a first screen above its caption. It returns "" for nil.
func CaptionedText(t *table.Table) string {
	if t == nil {
		return ""
	}
	return "\n" + format.Unruled(page.Table{Table: t}.Console()) + format.Wrap("", t.Caption)
}

// NumberLines renders key numbers in two columns. If the values of a number do not fit one line, each gets its own.
func NumberLines(numbers []page.Number) string {
	const nameWidthMax, margins = 34, 4

	nameWidth := 0
	for _, n := range numbers {
		nameWidth = max(nameWidth, min(nameWidthMax, utf8.RuneCountInString(n.Name)))
	}
	valueWidth := format.ConsoleWidth - margins - nameWidth

	var b strings.Builder
	for _, n := range numbers {
		names := nameLines(n.Name, nameWidth)
		values := valueLines(strings.ReplaceAll(n.Value, "*", ""), valueWidth)
		rows := max(len(names), len(values))
		names = append(names, make([]string, rows-len(names))...)
		values = append(values, make([]string, rows-len(values))...)

		for i := range rows {
			line := fmt.Sprintf("  %-*s  %s", nameWidth, names[i], values[i])
			b.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	return b.String() + format.Wrap("", page.Legends(numbers))
}

// nameLines wraps the name of a row, and indents its further lines.
func nameLines(name string, width int) []string {
	if utf8.RuneCountInString(name) <= width {
		return []string{name}
	}

	lines := format.Lines(strings.ReplaceAll(name, " ops/s", "\u00a0ops/s"), width-2)
	for i := 1; i < len(lines); i++ {
		lines[i] = "  " + lines[i]
	}
	return lines
}

func valueLines(values string, width int) (lines []string) {
	if utf8.RuneCountInString(values) <= width {
		return []string{values}
	}
	for value := range strings.SplitSeq(values, " · ") {
		lines = append(lines, format.Lines(value, width)...)
	}
	return lines
}
