package table

import (
	"fmt"
	"html"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports/markdown"
)

// Tone is the emphasis of a cell.
type Tone string

// Values of Tone. A cell's text must convey the same meaning as its tone, because color alone is not accessible.
const (
	Plain   Tone = ""
	Missing Tone = "missing" // not observed, or the sample is too small
	Good    Tone = "good"
	Bad     Tone = "bad"
)

// Cell is one formatted value, including its unit.
type Cell struct {
	Text string
	Tone Tone
	// Href is the link target, relative to the page. Text output omits it.
	Href string
	// Exact is the unrounded decimal value of Text, and Unit is its base unit. HTML output shows both in a tooltip and
	// sorts by Exact. Both are empty if Text is not rounded.
	Exact, Unit string
	// Blank marks a placeholder for a missing value. Reports omit a column that contains only placeholders.
	Blank bool
}

// Column is a column header. Text columns are left-aligned, and numeric columns are right-aligned.
type Column struct {
	Name string
	Text bool
}

// Table is a captioned table of formatted cells.
type Table struct {
	Caption string
	Columns []Column
	Rows    [][]Cell
	// IDs holds the HTML id of each row, or is nil.
	IDs []string
}

// Add adds a row.
func (t *Table) Add(cells ...Cell) { t.Rows = append(t.Rows, cells) }

// WithoutBlankColumns returns a copy without the columns that have only placeholders. It keeps the first column.
func (t *Table) WithoutBlankColumns() *Table {
	kept := &Table{Caption: t.Caption, IDs: t.IDs, Rows: make([][]Cell, len(t.Rows))}
	for i, column := range t.Columns {
		if i > 0 && !slices.ContainsFunc(t.Rows, func(row []Cell) bool { return !row[i].Blank }) {
			continue
		}
		kept.Columns = append(kept.Columns, column)
		for at, row := range t.Rows {
			kept.Rows[at] = append(kept.Rows[at], row[i])
		}
	}
	return kept
}

// Empty reports whether the table has no rows.
func (t *Table) Empty() bool { return len(t.Rows) == 0 }

func (t *Table) widths() []int {
	widths := make([]int, len(t.Columns))
	for i, c := range t.Columns {
		for line := range strings.SplitSeq(c.Name, "\n") {
			widths[i] = max(widths[i], utf8.RuneCountInString(line))
		}
	}
	for _, row := range t.Rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell.Text))
		}
	}
	return widths
}

func pad(text string, width int, left bool) string {
	fill := strings.Repeat(" ", max(0, width-utf8.RuneCountInString(text)))
	if left {
		return text + fill
	}
	return fill + text
}

// gap separates the columns of a table in plain text.
const gap = "  "

// Text writes the table for a terminal, without the caption.
func (t *Table) Text() string {
	widths := t.widths()
	var b strings.Builder
	line := func(text func(i int) string) {
		var cells []string
		for i, c := range t.Columns {
			cells = append(cells, pad(text(i), widths[i], c.Text))
		}
		b.WriteString(strings.TrimRight(strings.Join(cells, gap), " ") + "\n")
	}

	for _, header := range t.headerLines() {
		line(func(i int) string { return header[i] })
	}
	line(func(i int) string { return strings.Repeat("-", widths[i]) })
	for _, row := range t.Rows {
		line(func(i int) string { return row[i].Text })
	}

	return b.String()
}

// headerLines returns the lines of the header, aligned at the bottom. Only [Table.Fit] puts line breaks into names.
func (t *Table) headerLines() (lines [][]string) {
	for i, c := range t.Columns {
		parts := strings.Split(c.Name, "\n")
		for len(lines) < len(parts) {
			lines = slices.Insert(lines, 0, make([]string, len(t.Columns)))
		}
		for n, part := range parts {
			lines[len(lines)-len(parts)+n][i] = part
		}
	}
	return lines
}

// Markdown writes the table, with its caption as a line above.
func (t *Table) Markdown() string {
	widths := t.widths()
	var b strings.Builder
	if t.Caption != "" {
		b.WriteString("*" + markdown.Cell(t.Caption) + "*\n\n")
	}

	b.WriteString("|")
	for i, c := range t.Columns {
		b.WriteString(" " + pad(markdown.Cell(c.Name), widths[i], c.Text) + " |")
	}

	b.WriteString("\n|")
	for i, c := range t.Columns {
		rule := strings.Repeat("-", max(3, widths[i]+1))
		if c.Text {
			b.WriteString(" " + rule + "|")
		} else {
			b.WriteString(rule + ":|")
		}
	}

	b.WriteString("\n")
	for _, row := range t.Rows {
		b.WriteString("|")
		for i, cell := range row {
			text := markdown.Cell(cell.Text)
			if cell.Tone == Bad {
				text = "**" + text + "**"
			}
			if cell.Href != "" {
				text = "[" + text + "](" + markdown.Target(cell.Href) + ")"
			}
			b.WriteString(" " + pad(text, widths[i], t.Columns[i].Text) + " |")
		}
		b.WriteString("\n")
	}

	return b.String()
}

// HTML renders the caption and the table. The table is in a focusable container that scrolls on a narrow screen.
// label is the accessible name of that container, and must be unique within a page.
func (t *Table) HTML(label string) string {
	var b strings.Builder
	if label == "" {
		label = "table"
	}
	if t.Caption != "" {
		fmt.Fprintf(&b, "<p class=\"caption\">%s</p>\n", html.EscapeString(t.Caption))
	}

	fmt.Fprintf(&b, "<section class=\"scroll\" tabindex=\"0\" "+
		"aria-label=\"%s\">\n<table>\n", html.EscapeString(label))
	b.WriteString("<thead><tr>")
	for _, c := range t.Columns {
		fmt.Fprintf(&b, "<th scope=\"col\"%s>%s</th>", classOf(c, Plain), html.EscapeString(c.Name))
	}

	b.WriteString("</tr></thead>\n<tbody>\n")
	for i, row := range t.Rows {
		if i < len(t.IDs) {
			fmt.Fprintf(&b, "<tr id=\"%s\">", html.EscapeString(t.IDs[i]))
		} else {
			b.WriteString("<tr>")
		}

		for i, cell := range row {
			tag := "td"
			attributes := classOf(t.Columns[i], cell.Tone)
			if i == 0 {
				tag = "th"
				attributes = " scope=\"row\"" + attributes
			}
			if cell.Exact != "" {
				attributes += fmt.Sprintf(" title=\"%s\"", html.EscapeString(strings.TrimSpace(cell.Exact+" "+cell.Unit)))
			}

			text := html.EscapeString(cell.Text)
			if cell.Href != "" {
				text = fmt.Sprintf("<a href=\"%s\">%s</a>", html.EscapeString(cell.Href), text)
			}
			fmt.Fprintf(&b, "<%s%s>%s</%s>", tag, attributes, text, tag)
		}

		b.WriteString("</tr>\n")
	}

	b.WriteString("</tbody>\n</table>\n</section>\n")
	return b.String()
}

func classOf(c Column, tone Tone) string {
	var classes []string
	if !c.Text {
		classes = append(classes, "num")
	}
	if tone != Plain {
		classes = append(classes, string(tone))
	}
	if len(classes) == 0 {
		return ""
	}
	return " class=\"" + strings.Join(classes, " ") + "\""
}

// Of returns a plain cell.
func Of(text string) Cell { return Cell{Text: text} }

// Ofn returns a plain cell with formatted text.
func Ofn(format string, args ...any) Cell { return Cell{Text: fmt.Sprintf(format, args...)} }
