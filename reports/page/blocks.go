package page

import (
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Block is a unit of content, such as a paragraph, table or chart. The package comment lists all implementations.
type Block interface {
	html(w *writer)
	markdown(w *writer)
}

// Paragraph is a block of text.
type Paragraph string

// Finding is the conclusion of a section in one sentence.
type Finding string

// List is a list of items.
type List struct{ Items []string }

// Code is preformatted text.
type Code string

// Links lists files next to the page.
type Links []Link

// Link is a link to a file, relative to the page. Note is shown after the link text.
type Link struct{ Href, Text, Note string }

// Details is a block that is collapsed until the reader expands it or follows a link into it. If Figures is set, it is
// also expanded for printing.
type Details struct {
	Summary string
	Figures bool
	Blocks  []Block
}

// Figure is a chart with its caption.
type Figure struct {
	plot.Figure
	Finding string // if set, replaces the title, unless the result is invalid or unsafe
	Caption string // describes the metric, units, sample size and time window
	How     string // explains how to read the chart
	Not     string // explains what the chart does not show
	Apart   bool   // link to the file instead of embedding it, to keep the page small
}

// Table is a block that shows a table.
type Table struct{ *table.Table }

// Caveats is a block that shows caveats as Document.Cautions and Document.MoreCautions do.
type Caveats struct {
	Texts []string
	More  Link
}

func (c Caveats) html(w *writer) { w.cautions(c.Texts, c.More) }

func (c Caveats) markdown(w *writer) { w.cautionsMarkdown(c.Texts, c.More) }

// Numbers is a block of key numbers.
type Numbers []Number

func (n Numbers) html(w *writer) { w.numbers(n) }

func (n Numbers) markdown(w *writer) {
	for _, number := range n {
		w.printf("- %s: %s\n", plain(number.Name), emphasized(number.Value))
	}
	if len(n) > 0 {
		w.printf("\n")
	}
	if legend := Legends(n); legend != "" {
		Paragraph(legend).markdown(w)
	}
}

// Script is JavaScript for the HTML page. The page's content must not depend on the script.
type Script string

func (s Script) html(w *writer) { w.printf("<script>\n%s</script>\n", string(s)) }

func (s Script) markdown(*writer) {}
