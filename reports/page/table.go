package page

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// Console returns the table for a terminal, without its caption.
func (t Table) Console() string { return t.inWords().Fit("", format.ConsoleWidth) }

// inWords returns the table prepared for display: transport names are capitalized and empty columns are removed.
func (t Table) inWords() *table.Table {
	shown := &table.Table{Caption: format.Words(t.Caption), IDs: t.IDs, Rows: make([][]table.Cell, len(t.Rows))}
	for i, column := range t.Columns {
		if i > 0 && !slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return !row[i].Blank }) {
			continue
		}
		shown.Columns = append(shown.Columns, table.Column{Name: format.Arm(column.Name), Text: column.Text})
		for at, row := range t.Rows {
			cell := row[i]
			if column.Text {
				cell.Text = format.Arm(cell.Text)
			}
			shown.Rows[at] = append(shown.Rows[at], cell)
		}
	}

	return shown
}

// html writes the table. It appends a number to a duplicate label, so that screen reader users can tell the tables
// apart.
func (t Table) html(w *writer) {
	shown := t.inWords()
	label := shown.Caption
	w.tables[label]++
	if n := w.tables[label]; n > 1 {
		label = fmt.Sprintf("%s (%d)", label, n)
	}
	w.WriteString(shown.HTML(label))
}

func (t Table) markdown(w *writer) { w.printf("%s\n", t.inWords().Markdown()) }

// Stacked is a table like Document.Arms. On a narrow screen, each row takes several lines, so that nothing scrolls.
type Stacked struct{ *table.Table }

func (s Stacked) html(w *writer) {
	w.printf("<div class=\"arms\">\n")
	Table(s).html(w)
	w.printf("</div>\n")
}

func (s Stacked) markdown(w *writer) { Table(s).markdown(w) }
