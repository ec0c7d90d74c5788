package page

import (
	"fmt"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// Console returns the table for a terminal, without its caption.
func (t Table) Console() string { return t.inWords().Fit("", format.ConsoleWidth) }

// inWords returns the table prepared for display: transport names are capitalized and empty columns are removed.
func (t Table) inWords() *table.Table {
	shown := t.WithoutBlankColumns()
	shown.Caption = format.Words(t.Caption)
	for i, column := range shown.Columns {
		shown.Columns[i].Name = format.Arm(column.Name)
		for _, row := range shown.Rows {
			if column.Text {
				row[i].Text = format.Arm(row[i].Text)
			}
		}
	}
	return shown
}

// html writes the table. Its label is the first sentence of its caption, which a screen reader has just read whole. A
// duplicate label gets the rest of the caption, and then a number, so that users can tell the tables apart.
func (t Table) html(w *writer) {
	shown := t.inWords()
	label, _, _ := strings.Cut(shown.Caption, ". ")
	if w.tables[label] > 0 {
		label = shown.Caption
	}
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
