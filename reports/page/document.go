package page

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// Document is a report.
type Document struct {
	Title  string // the main finding; replaced by Stamp if that is set
	Kicker string // the line above the title: the experiment and its date
	// Description is the author's text about the experiment. It follows the title, whatever the stamp.
	Description string
	Lead        string // the sentences below the title
	// Gate is nil without thresholds. It follows the lead, whatever the stamp.
	Gate *Gate
	// Arms is the table of a comparison. It precedes Numbers, and collapses Conditions.
	Arms *table.Table
	// Errors counts the operations that were not acknowledged. It follows Arms, and is nil if there are none.
	Errors   *table.Table
	Numbers  []Number
	First    []Block  // the blocks before the sections
	Next     []Block  // further blocks after First
	Trust    []string // notes on the result's scope, shown next to its validity
	Question string   // the experiment's question; shown if Description and Lead are empty
	Facts    []Fact   // metadata, such as the date and the commit
	// Stamp is the validity label: INVALID, UNSAFE, or empty for a valid result. Reasons explains the label.
	Stamp   string
	Reasons []string
	// Warnings explain why acknowledged writes may not be durable. They precede the findings.
	Warnings []string
	Verdict  []string // the findings, each a short paragraph
	Sections []Section
	// Conditions describes the setup of an experiment and is shown after the first chart. If it is set, the HTML page has
	// a table of contents and expanded sections, and omits Verdict. Otherwise, the sections are collapsed.
	Conditions []Fact
	// Cautions are caveats that qualify the title. They follow the key numbers.
	Cautions []string
	// MoreCautions counts the caveats that Cautions omits, and links to them. It is omitted if its Text is empty.
	MoreCautions Link
	// Diagnosis names the main cause of the latency. It precedes Conditions and links to the section with ID "diagnosis".
	Diagnosis string
	// Overloaded is set if the measurement worked, but the system did not keep up with the load in some arm.
	Overloaded bool
	// InvalidArms names the invalid arms of a result whose other arms are valid. Stamp is then empty, and the title
	// and the numbers describe the other arms.
	InvalidArms []string
	// Answers holds the questions and excerpts at the top of a page that summarizes other reports. They follow
	// First, the key numbers, Facts and Cautions.
	Answers []Answer

	// Index is the relative path to the directory of the site's index page. If it is set, this page links to the index.
	Index string

	// VectorsOnly is set if the charts have no PNG files.
	VectorsOnly bool
}

// Stamps are the validity labels of a report, most severe first. Overload is a legitimate outcome, so an OVERLOADED
// report keeps its title and numbers.
const (
	StampUnsafe  = "UNSAFE"
	StampInvalid = "INVALID"
	// StampOverloaded marks a result in which some arm did not keep up with the load. Its latencies are lower bounds.
	StampOverloaded = "OVERLOADED"
)

// summary returns the blocks directly below the title, which only a page with answers has.
func (d Document) summary() []Block {
	if len(d.Answers) == 0 {
		return nil
	}
	return d.First
}

// tables returns the tables of the first screen.
func (d Document) tables() (blocks []Block) {
	for _, t := range []*table.Table{d.Arms, d.Errors} {
		if t != nil {
			blocks = append(blocks, Stacked{t})
		}
	}
	return blocks
}

// aroundConditions divides the leading blocks into those before and after the conditions. If a valid result begins with
// a chart, that chart shows the answer and comes first.
func (d Document) aroundConditions() (before, after []Block) {
	blocks := slices.Concat(d.First[len(d.summary()):], d.Next)
	if len(blocks) == 0 || d.Stamp != "" {
		return nil, blocks
	}
	if _, isChart := blocks[0].(Figure); !isChart {
		return nil, blocks
	}
	return blocks[:1], blocks[1:]
}

// Lengths of a title, in characters, up to which it takes two lines at 1280 px in a wide font.
const (
	largeTitleMax = 68
	titleMax      = 116
)

// FitsTitle reports whether a text is short enough for a title of two lines.
func FitsTitle(text string) bool { return utf8.RuneCountInString(text) <= titleMax }

// lead returns the paragraph below the title and the description.
func (d Document) lead() string {
	switch {
	case d.Stamp != "":
		return ""
	case d.Lead == "" && d.Description == "" && d.Arms == nil:
		return d.Question
	default:
		return d.Lead
	}
}

// status returns the result's status as a label, and the class that colors it.
func (d Document) status() (label, tone string) {
	switch {
	case d.Stamp != "":
		return d.Stamp, "bad"
	case len(d.InvalidArms) > 0:
		return StampInvalid + ": " + format.Named(d.InvalidArms, "arm"), "bad"
	case d.Overloaded:
		return StampOverloaded, "warn"
	case d.Gate.unmet():
		return "OK", "plain"
	default:
		return "OK", ""
	}
}

// Number is a key number at the top of the page. Asterisks in Value enclose the parts to emphasize.
type Number struct {
	Name, Value string
	Legend      string `json:",omitempty"` // explains the marks in Value
}

// Legends returns the distinct legends of some numbers as one paragraph, or "".
func Legends(numbers []Number) string {
	return strings.Join(format.DistinctOf(numbers, func(n Number) string { return n.Legend }), " ")
}

// Fact is a name and its value.
type Fact struct{ Name, Value string }

// Section is a part of the document with a heading.
type Section struct {
	ID, Title string
	Blocks    []Block
	Sections  []Section
}
