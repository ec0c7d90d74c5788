package table

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// Fit is like [Table.Text] for indented lines of a limited width. A wider table first wraps the names of its columns,
// then puts intervals and remarks below their numbers, and then wraps the names of its rows. If that is not enough, the
// table continues in further blocks, each of which repeats the text columns that identify a row. A cell that is too
// wide even then continues on the next lines.
func (t *Table) Fit(indent string, width int) string {
	width -= len(indent)
	t = t.oneBlock(width)

	widths := t.widths()
	keys := 1
	span := func(from, to int) (n int) {
		for _, w := range widths[from:to] {
			n += w + len(gap)
		}
		return n
	}

	numbers := slices.IndexFunc(t.Columns, func(c Column) bool { return !c.Text })
	for keys < numbers && span(0, keys+1) <= width/2 {
		keys++
	}

	var blocks []string
	for from := min(keys, len(widths)); len(blocks) == 0 || from < len(widths); {
		to := min(from+1, len(widths))
		for to < len(widths) && span(0, keys)+span(from, to+1)-len(gap) <= width {
			to++
		}
		block := &Table{Columns: slices.Concat(t.Columns[:keys], t.Columns[from:to])}
		for _, row := range t.Rows {
			block.Add(slices.Concat(row[:keys], row[from:to])...)
		}
		blocks = append(blocks, block.narrowed(width).Text())
		from = to
	}

	var b strings.Builder
	for line := range strings.Lines(strings.Join(blocks, "\n")) {
		if line != "\n" {
			b.WriteString(indent)
		}
		b.WriteString(line)
	}
	return b.String()
}

// narrowed returns the table with its widest columns narrowed until it fits the width, or until their names prevent it.
func (t *Table) narrowed(width int) *Table {
	widths, minimum := t.widths(), (&Table{Columns: t.Columns}).widths()
	for range t.width() - width {
		widest := -1
		for i, w := range widths {
			if w > max(1, minimum[i]) && (widest < 0 || w > widths[widest]) {
				widest = i
			}
		}
		if widest >= 0 {
			widths[widest]--
		}
	}
	return t.withLines(func(column int, text string) []string { return broken(text, widths[column]) })
}

// width returns the length of the lines of [Table.Text].
func (t *Table) width() (n int) {
	for _, w := range t.widths() {
		n += w + len(gap)
	}
	return n - len(gap)
}

// oneBlock returns the first form of the table that fits the width, or else the table itself.
func (t *Table) oneBlock(width int) *Table {
	const rowNameWidthMin = 14
	if t.width() <= width {
		return t
	}

	wrapped := t.withWrappedHeader()
	nameWidth := wrapped.widths()[0]
	stacked := wrapped.stacked(nameWidth)
	narrow := wrapped.stacked(max(rowNameWidthMin, nameWidth-(stacked.width()-width)))
	for _, form := range []*Table{wrapped, stacked, narrow} {
		if form.width() <= width {
			return form
		}
	}
	return t
}

// withWrappedHeader returns the table with each column's name wrapped to the width of its cells or its longest word.
func (t *Table) withWrappedHeader() *Table {
	wrapped := &Table{Columns: slices.Clone(t.Columns), Rows: t.Rows}
	widths := (&Table{Columns: make([]Column, len(t.Columns)), Rows: t.Rows}).widths()
	for i, c := range t.Columns {
		for word := range strings.FieldsSeq(c.Name) {
			widths[i] = max(widths[i], utf8.RuneCountInString(word))
		}
		wrapped.Columns[i].Name = strings.Join(broken(c.Name, max(1, widths[i])), "\n")
	}
	return wrapped
}

// stacked returns the table with the brackets that follow a number on a line of their own, and with the first column
// wrapped to a width.
func (t *Table) stacked(nameWidth int) *Table {
	return t.withLines(func(column int, text string) []string {
		if i := strings.IndexAny(text, "(["); i > 0 && !t.Columns[column].Text {
			return []string{strings.TrimSpace(text[:i]), text[i:]}
		}
		if column == 0 {
			return broken(text, max(1, nameWidth))
		}
		return []string{text}
	})
}

// withLines returns the table with a row for each line into which split divides the cells.
func (t *Table) withLines(split func(column int, text string) []string) *Table {
	narrow := &Table{Columns: t.Columns}
	for _, row := range t.Rows {
		first := len(narrow.Rows)
		for i, cell := range row {
			for n, line := range split(i, cell.Text) {
				if first+n == len(narrow.Rows) {
					narrow.Add(make([]Cell, len(row))...)
				}
				narrow.Rows[first+n][i].Text = line
			}
		}
	}
	return narrow
}

// broken splits text into lines of at most width characters, after a space or a comma if possible.
func broken(text string, width int) (lines []string) {
	rest := []rune(text)
	for len(rest) > width {
		end := width
		for end > 0 && rest[end] != ' ' && rest[end-1] != ',' {
			end--
		}
		if end == 0 {
			end = width
		}
		lines, rest = append(lines, string(rest[:end])), []rune(strings.TrimLeft(string(rest[end:]), " "))
	}
	return append(lines, string(rest))
}
