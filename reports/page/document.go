package page

import (
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Document is a report.
type Document struct {
	Title    string // the finding; a stamp replaces it
	Kicker   string // the line above the title: the experiment and its date
	Lead     string // the sentences below the title
	Numbers  []Number
	First    []Block  // the blocks before the sections
	Next     []Block  // further blocks after First
	Trust    []string // the scope of the result, shown with its validity
	Question string   // the experiment's question; shown if Lead is empty
	Facts    []Fact   // such as the date and the commit
	Badges   []Badge
	// Stamp is INVALID or UNSAFE, or empty for a valid result. Reasons explain it.
	Stamp   string
	Reasons []string
	// Warnings say why acknowledged writes may not be durable. They precede the findings.
	Warnings []string
	Verdict  []string // the findings, each a short paragraph
	Sections []Section
	// Conditions are the setup of an experiment, shown before the first chart. A document with conditions has a table of
	// contents and open sections, and its page omits Verdict. Any other document folds its sections.
	Conditions []Fact
	// Cautions are caveats that qualify the title. They follow the key numbers.
	Cautions []string
	// Diagnosis names the main cause of the latency. It follows the cautions, and links to a section "diagnosis".
	Diagnosis string
	// Overloaded is set if the measurement worked, but the system did not keep up with the load in some arm.
	Overloaded bool
	// Answers come first on a page that summarizes other pages.
	Answers []Answer

	// Index is the relative path of the directory whose index lists this page. If it is set, the page links back to it.
	Index string

	// VectorsOnly is set if the charts have no PNG files.
	VectorsOnly bool
}

// Number is a key number at the top of the page. Asterisks in Value enclose the parts to emphasize.
type Number struct{ Name, Value string }

// Fact is a name and its value.
type Fact struct{ Name, Value string }

// Badge is a fact that is highlighted as good or bad.
type Badge struct {
	Name, Value string
	Tone        table.Tone
}

// Section is a part of the document with a heading.
type Section struct {
	ID, Title string
	Blocks    []Block
	Sections  []Section
}

// Block is one of the types named in the package comment.
type Block interface {
	html(w *writer)
	markdown(w *writer)
}

// Paragraph is a block of text.
type Paragraph string

// Finding is the conclusion of a section in one sentence.
type Finding string

// List is a list of items.
type List struct {
	Ordered bool
	Items   []string
}

// Code is preformatted text.
type Code string

// Links lists files next to the page.
type Links []Link

// Link is one file, relative to the page; Note follows it.
type Link struct{ Href, Text, Note string }

// Details is collapsed until the reader opens it or follows a link into it. If Figures is set, printing opens it too.
type Details struct {
	Summary string
	Figures bool
	Blocks  []Block
}

// Figure is a chart with its caption.
type Figure struct {
	plot.Figure
	Finding string // replaces the title unless the result is stamped
	Caption string // the metric, units, n and window
	How     string // how to read it
	Not     string // what it does not show
	Apart   bool   // link to the file instead of embedding it, to keep the page small
	Page    string // the page to which the chart's links lead, if the chart is quoted from another page
}

// Table is a block that shows a table.
type Table struct{ *table.Table }
