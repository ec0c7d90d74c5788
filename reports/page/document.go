package page

import (
	"slices"

	"github.com/raftmark/raftmark/reports/format"
)

// Document is a report.
type Document struct {
	Title    string // the main finding; replaced by Stamp if that is set
	Kicker   string // the line above the title: the experiment and its date
	Lead     string // the sentences below the title
	Numbers  []Number
	First    []Block  // the blocks before the sections
	Next     []Block  // further blocks after First
	Trust    []string // notes on the result's scope, shown next to its validity
	Question string   // the experiment's question; shown if Lead is empty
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
	// StampOverloaded marks a valid measurement in which some arm did not keep up with the load. The verdict of such a
	// result is "invalid", because its latencies are only lower bounds.
	StampOverloaded = "OVERLOADED"
)

// summary returns the blocks directly below the title, which only a page with answers has.
func (d Document) summary() []Block {
	if len(d.Answers) == 0 {
		return nil
	}
	return d.First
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

// invalidArms returns the validity label of a result that has valid and invalid arms, or "".
func (d Document) invalidArms() string {
	if len(d.InvalidArms) == 0 {
		return ""
	}
	return "INVALID: " + format.Named(d.InvalidArms, "arm")
}

// Number is a key number at the top of the page. Asterisks in Value enclose the parts to emphasize.
type Number struct{ Name, Value string }

// Fact is a name and its value.
type Fact struct{ Name, Value string }

// Section is a part of the document with a heading.
type Section struct {
	ID, Title string
	Blocks    []Block
	Sections  []Section
}
