package table

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/internal/view/table"
)

type (
	// Table is a captioned table of formatted cells. Its methods Text, Markdown and HTML render it.
	Table = table.Table
	// Column is a column header. Text columns are left-aligned, and numeric columns are right-aligned.
	Column = table.Column
	// Cell is one formatted value, including its unit.
	Cell = table.Cell
	// Tone is the emphasis of a cell.
	Tone = table.Tone
)

// Values of Tone.
const Plain, Missing, Good, Bad = table.Plain, table.Missing, table.Good, table.Bad

// Columns returns a text column followed by numeric columns, with the given names.
func Columns(first string, others ...string) []Column {
	return format.Table("", 1, append([]string{first}, others...)...).Columns
}

// Of returns a plain cell.
func Of(text string) Cell { return Cell{Text: text} }

// Ofn returns a plain cell with formatted text.
func Ofn(format string, args ...any) Cell { return Cell{Text: fmt.Sprintf(format, args...)} }

// Time returns the cell for a duration in microseconds. In HTML output, a tooltip shows it with nanosecond precision.
func Time(us float64) Cell { return format.Exact(us, "µs", Duration) }

// PerSecond returns the cell for a rate.
func PerSecond(rate float64) Cell { return format.Exact(rate, "/s", format.Rate) }

// Duration formats microseconds with a suitable unit and three significant digits: "812 µs", "2.31 ms", "1.20 s".
func Duration(us float64) string { return format.Duration(us) }

// Significant formats x with three significant digits. It keeps all integer digits, grouped as by [Count].
func Significant(x float64) string { return spaced(format.Significant(x)) }

// Count formats an integer in groups of three digits with no-break spaces: "1 234 567". Four digits are not grouped.
func Count(n int64) string { return spaced(format.Grouped(n)) }

// spaced replaces the thousands separators of a number with no-break spaces, and drops that of four digits.
func spaced(number string) string {
	if len(strings.TrimPrefix(number, "-")) == len("1,234") {
		return strings.ReplaceAll(number, ",", "")
	}
	return strings.ReplaceAll(number, ",", "\u00a0")
}
