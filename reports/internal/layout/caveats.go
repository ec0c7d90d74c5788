package layout

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
)

// Rank orders caveats by how much they change the reading of a result.
type Rank int

// The ranks, most serious first.
const (
	RankSafety  Rank = iota // a safety check failed or is incomplete; such a caveat is always shown
	RankFailure             // an arm is invalid or overloaded, operations failed, or a limit was missed
	RankUnfair              // the arms are not comparable, or the setup favors one
	RankBound               // a headline number is only a bound
	RankSkew                // something may have changed a median or a throughput
	RankTail                // something affects only tail latencies
	RankScope               // the numbers are right, but apply only to this setup
)

// Topic identifies caveats that state no finding, for a page that quotes only some numbers of a result.
type Topic int

// The topics. Most caveats have none.
const (
	TopicLatency Topic = iota + 1 // qualifies only a latency at a fixed rate
	TopicHints                    // the sentence explains disconnect hints
	TopicState                    // the sentence says how small the state of a closed loop was
)

// Caveat qualifies the numbers of a report.
type Caveat struct {
	Rank Rank
	// Code is the finding that the caveat states, if any. Select caveats by Rank, Code and Topic, never by their text.
	Code  result.FindingCode
	Topic Topic
	// Text is one sentence, with the cause that applied. A caveat without it is dropped.
	Text string
	// Detail has further sentences, such as advice. Only the complete list and the full summary show it.
	Detail string

	verbatim bool // the full summary of a benchmark prints the caveat among the findings
}

// String returns the sentence and its details.
func (c Caveat) String() string { return strings.TrimSpace(c.Text + " " + c.Detail) }

// Caveats is a list of caveats. A page that has collected its caveats uses them like this:
//
//	all.Show(&d)                                   // the first screen and the site's card
//	d.Sections = append(d.Sections, all.Section()) // the complete list, to which both link
//	compact += CaveatLines(d)                      // the compact summary
//	full += format.Wrap("", all.Texts()...)        // the full summary
//
// [Report.Caveats] has the caveats of one result. A page that quotes several results takes [HostCaveats] once for all
// of them, and the rest from each: r.Caveats.Without(HostCaveats(s)...).In(name).
type Caveats []Caveat

// caveatsShownMax is the number of caveats on a first screen, in a compact summary or on a card.
const caveatsShownMax = 3

const (
	caveatsID    = "caveats"
	caveatsTitle = "Caveats"
)

// Ranked returns the distinct caveats, most serious first. Caveats of one rank keep their order.
func (all Caveats) Ranked() (ranked Caveats) {
	for _, c := range all {
		if c.Text != "" && !ranked.has(c) {
			ranked = append(ranked, c)
		}
	}

	slices.SortStableFunc(ranked, func(a, b Caveat) int { return cmp.Compare(a.Rank, b.Rank) })
	return ranked
}

func (all Caveats) has(c Caveat) bool {
	return slices.ContainsFunc(all, func(other Caveat) bool { return other.String() == c.String() })
}

// Where returns the caveats for which keep returns true.
func (all Caveats) Where(keep func(Caveat) bool) Caveats {
	return slices.DeleteFunc(slices.Clone(all), func(c Caveat) bool { return !keep(c) })
}

// Of returns the caveats that state one of the given findings.
func (all Caveats) Of(codes ...result.FindingCode) Caveats {
	return all.Where(func(c Caveat) bool { return slices.Contains(codes, c.Code) })
}

// Without returns the caveats that are not among the others.
func (all Caveats) Without(others ...Caveat) Caveats {
	return all.Where(func(c Caveat) bool { return !Caveats(others).has(c) })
}

// Stated returns the caveats that the report words itself, unlike those that repeat the message of a finding.
func (all Caveats) Stated() Caveats {
	return all.Where(func(c Caveat) bool { return !c.verbatim })
}

// In prefixes each caveat with the name of its result, for a page that quotes several.
func (all Caveats) In(name string) Caveats {
	named := all.Ranked()
	for i := range named {
		named[i].Text = name + ": " + named[i].Text
	}
	return named
}

// Texts returns each caveat with its details, most serious first.
func (all Caveats) Texts() []string { return format.DistinctOf(all.Ranked(), Caveat.String) }

// Show sets d.Cautions to the sentences of the three most serious caveats, and d.MoreCautions to a link that counts the
// others. The notice of d.Warnings counts as one of the three, so set that field first. Caveats about safety are all
// shown, however many there are. The page must contain [Caveats.Section].
func (all Caveats) Show(d *page.Document) {
	places := caveatsShownMax
	if len(d.Warnings) > 0 {
		places--
	}

	d.Cautions = nil
	d.MoreCautions = page.Link{}
	others := 0
	for i, c := range all.Ranked() {
		if i < places || c.Rank == RankSafety {
			d.Cautions = append(d.Cautions, c.Text)
		} else {
			others++
		}
	}

	if others > 0 {
		d.MoreCautions = page.Link{Href: "#" + caveatsID, Text: format.Plural(others, "more caveat")}
	}
}

// Section lists all caveats with their details. It has no blocks if any first screen can say all of that.
func (all Caveats) Section() page.Section {
	section := page.Section{ID: caveatsID, Title: caveatsTitle}
	detailed := slices.ContainsFunc(all, func(c Caveat) bool { return c.Detail != "" })
	if detailed || len(all.Ranked()) >= caveatsShownMax {
		section.Blocks = []page.Block{List(all.Texts()...)}
	}
	return section
}

// CaveatLines renders the caveats that [Caveats.Show] selected for a terminal, and says where the others are.
func CaveatLines(d page.Document) string {
	var b strings.Builder
	for _, text := range ShownCaveats(d) {
		b.WriteString(format.Hang("! ", "  ", text))
	}
	if more := d.MoreCautions.Text; more != "" {
		b.WriteString(format.Wrap("  ", "The report has "+more+", under “"+caveatsTitle+"”."))
	}
	return b.String()
}

// ShownCaveats returns the caveats for a preview of a page, which lacks the page's own notice about durability.
func ShownCaveats(d page.Document) []string {
	if len(d.Warnings) == 0 {
		return d.Cautions
	}
	return append([]string{"NOT DURABLE: " + strings.Join(d.Warnings, " ")}, d.Cautions...)
}

// CaveatsOf returns a caveat of one rank for each paragraph. The sentences after a paragraph's first are its details.
// Quote any label in it with “ and ”, or use [Sentences].
func CaveatsOf(rank Rank, paragraphs ...string) (all Caveats) {
	for _, paragraph := range format.Distinct(paragraphs...) {
		text, detail := cutSentence(paragraph)
		all = append(all, Caveat{Rank: rank, Text: sentence(text), Detail: detail})
	}
	return all
}

// Sentences returns a caveat without details for each text, whatever periods its labels and messages contain.
func Sentences(rank Rank, texts ...string) (all Caveats) {
	for _, text := range format.Distinct(texts...) {
		all = append(all, Caveat{Rank: rank, Text: sentence(text)})
	}
	return all
}

// About sets the topic of each caveat.
func (all Caveats) About(topic Topic) Caveats {
	for i := range all {
		all[i].Topic = topic
	}
	return all
}

// cutSentence cuts a paragraph at the first end of a sentence that is not within quotation marks.
func cutSentence(paragraph string) (first, rest string) {
	depth := 0
	for i, r := range paragraph {
		switch {
		case r == '“':
			depth++
		case r == '”':
			depth--
		case depth <= 0 && strings.HasPrefix(paragraph[i:], ". "):
			return paragraph[:i], paragraph[i+len(". "):]
		}
	}
	return paragraph, ""
}

// sentence ends a text with one period.
func sentence(text string) string { return strings.TrimSuffix(text, ".") + "." }
