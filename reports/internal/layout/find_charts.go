package layout

import (
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// Figure returns the named chart of a page.
func Figure(d page.Document, name string) (found page.Figure, ok bool) {
	eachFigure(&d, func(f *page.Figure) {
		if f.Name == name {
			found = *f
			ok = true
		}
	})
	return found, ok
}

// Figures returns all charts of a page.
func Figures(d page.Document) (all []plot.Figure) {
	eachFigure(&d, func(f *page.Figure) { all = append(all, f.Figure) })
	return all
}

// eachFigure calls the callback for every chart of a page, including those in collapsed blocks.
func eachFigure(d *page.Document, change func(*page.Figure)) {
	for _, a := range d.Answers {
		for _, e := range a.Findings {
			eachFigureIn(e.First, change)
		}
	}
	eachFigureIn(d.First, change)
	eachFigureIn(d.Next, change)
	eachFigureOf(d.Sections, change)
}

func eachFigureOf(sections []page.Section, change func(*page.Figure)) {
	for _, section := range sections {
		eachFigureIn(section.Blocks, change)
		eachFigureOf(section.Sections, change)
	}
}

func eachFigureIn(blocks []page.Block, change func(*page.Figure)) {
	for i, b := range blocks {
		switch b := b.(type) {
		case page.Figure:
			change(&b)
			blocks[i] = b
		case page.Details:
			eachFigureIn(b.Blocks, change)
		}
	}
}
