package layout

import (
	"bytes"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Tables returns a block for each table.
func Tables(tables ...*table.Table) (blocks []page.Block) {
	for _, t := range tables {
		blocks = append(blocks, page.Table{Table: t})
	}
	return blocks
}

// Fold returns a block that stays collapsed until the reader opens it.
func Fold(summary string, blocks ...page.Block) page.Block {
	return page.Details{Summary: summary, Blocks: blocks}
}

// List returns a list of the distinct, non-empty items.
func List(items ...string) page.Block { return page.List{Items: format.Distinct(items...)} }

// Titled sets the finding that is shown as a chart's title. A block that is not a chart is returned unchanged.
func Titled(b page.Block, finding string) page.Block {
	if f, ok := b.(page.Figure); ok {
		f.Finding = finding
		return f
	}
	return b
}

// Present returns the non-empty blocks.
func Present(blocks ...page.Block) (kept []page.Block) {
	for _, block := range blocks {
		present := block != nil
		switch b := block.(type) {
		case page.Table:
			present = !b.Empty()
		case page.List:
			present = len(b.Items) > 0
		case page.Code:
			present = b != ""
		case page.Figure:
			present = bytes.Count(b.CSV(), []byte("\n")) > 1 // the CSV has at least one data row
		case page.Details:
			b.Blocks = Present(b.Blocks...)
			block = b
			present = len(b.Blocks) > 0
		}

		if present {
			kept = append(kept, block)
		}
	}

	return kept
}

// tidyAll applies [tidy] to each section, and drops those that are then empty.
func tidyAll(s *model.Study, sections []page.Section) (kept []page.Section) {
	for _, section := range sections {
		section = tidy(s, section)
		if len(section.Blocks)+len(section.Sections) > 0 {
			kept = append(kept, section)
		}
	}
	return kept
}

// tidy removes the empty blocks and subsections of a section. If there is only one arm, it also removes the arm column
// from tables whose second column labels the rows.
func tidy(s *model.Study, section page.Section) page.Section {
	section.Blocks = Present(section.Blocks...)
	for i, b := range section.Blocks {
		t, ok := b.(page.Table)
		if ok && len(s.Arms) == 1 && len(t.Columns) > 1 && t.Columns[0].Name == s.Calls.Axis && t.Columns[1].Text {
			short := &table.Table{Caption: t.Caption, Columns: t.Columns[1:], IDs: t.IDs}
			for _, row := range t.Rows {
				short.Add(row[1:]...)
			}
			section.Blocks[i] = page.Table{Table: short}
		}
	}

	all := section.Sections
	section.Sections = nil
	for _, sub := range all {
		sub = tidy(s, sub)
		if len(sub.Blocks) > 0 {
			section.Sections = append(section.Sections, sub)
		}
	}
	return section
}

// foldLongTables collapses the tables that are longer than a screen, such as those with a row per run.
func foldLongTables(sections []page.Section) []page.Section {
	const openRowsMax = 24

	sections = slices.Clone(sections)
	for i, section := range sections {
		sections[i].Blocks = slices.Clone(section.Blocks)
		for at, b := range section.Blocks {
			if t, ok := b.(page.Table); ok && len(t.Rows) > openRowsMax {
				name, _ := cutSentence(t.Caption)
				sections[i].Blocks[at] = Fold(strings.TrimSuffix(name, ".")+" ("+format.Plural(len(t.Rows), "row")+")", t)
			}
		}
		sections[i].Sections = foldLongTables(section.Sections)
	}
	return sections
}

// KeyNumbers returns a number for each excerpt of the answers. An excerpt that is not valid has its stamp instead.
func KeyNumbers(answers ...page.Answer) (numbers []page.Number) {
	for _, a := range answers {
		for _, e := range a.Findings {
			switch {
			case e.Stamp != "":
				numbers = append(numbers, page.Number{Name: a.Question, Value: "*" + e.Stamp + "*"})
			case e.Key.Value != "":
				numbers = append(numbers, e.Key)
			case e.Link.Href != "": // a part without its usual number
				numbers = append(numbers, page.Number{Name: a.Question, Value: e.Title})
			}
		}
	}
	return slices.Compact(numbers)
}
