package site

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// numbersMax is the number of key numbers on the card of a result.
const numbersMax = 2

// card is a preview of a report. Its conditions are filled in when those of all cards are known.
type card struct {
	page.Card
	started    time.Time
	conditions conditions
	parts      conditions // of an overview: what distinguishes its parts from those of other overviews
}

// cards returns the conditions that most cards share, and then the cards: first the overviews, then the results that
// belong to none.
func (s *pages) cards(overviews []summary) (blocks []page.Block) {
	var all []card
	for _, o := range overviews {
		all = append(all, o.card(overviews))
	}

	slices.SortStableFunc(all, func(a, b card) int { return b.started.Compare(a.started) })
	for _, e := range s.entries {
		if e.err == nil && !slices.ContainsFunc(overviews, func(o summary) bool { return o.has(e) }) {
			all = append(all, e.card())
		}
	}

	var each []conditions
	for _, c := range all {
		each = append(each, c.conditions)
	}

	usual := usualOf(each)
	if len(usual) > 0 {
		blocks = append(blocks, page.Details{
			Summary: "Conditions that most cards share and omit",
			Blocks:  []page.Block{page.Paragraph(usual.String())},
		})
	}

	var cards page.Cards
	for _, c := range all {
		own := c.conditions.unlike(usual)
		if c.Body != nil { // some parts of an overview may have what not all of them share
			own = append(c.conditions.without(usual), c.parts...)
		}
		c.Conditions = own.String()
		cards = append(cards, c.Card)
	}
	return append(blocks, cards)
}

// card returns a short preview of the report. For an invalid or unsafe result, it shows the reason instead of the
// finding and the chart.
func (e *entry) card() card {
	d := e.rendered.Document
	c := e.preview(e.scenario(), e)
	c.Figure, c.conditions = firstFigure(d.First), e.conditions()
	c.Lead = page.Numbers(d.Numbers[:min(len(d.Numbers), numbersMax)])
	if d.Arms != nil {
		c.Lead = page.Stacked{Table: d.Arms}
	}
	if d.Stamp != "" {
		c.Lead = nil
		c.Title, c.Figure, c.Kicker = d.Stamp, nil, strings.TrimSuffix(c.Kicker, " · "+d.Stamp)
		if len(d.Reasons) > 0 {
			c.Lead = page.Paragraph(strings.TrimSuffix(d.Reasons[0], ".") + ".")
		}
	}
	return c
}

// card returns the preview of an overview: its key numbers, links to its parts, and its first chart.
func (o summary) card(all []summary) card {
	var first *entry
	links := page.Links{}
	for _, name := range overview.Parts() {
		if part := o.part(name); part != nil {
			first = cmp.Or(first, part)
			links = append(links, page.Link{Href: part.page(), Text: name})
		}
	}

	c := o.preview(overview.Name, first)
	c.conditions, c.parts = o.conditions(all)
	c.Figure = firstFigure(o.rendered.Document.First)
	for _, answer := range o.rendered.Document.Answers {
		for _, e := range answer.Findings {
			c.Figure = cmp.Or(c.Figure, firstFigure(e.First))
		}
	}

	c.Lead = page.Numbers(layout.KeyNumbers(o.rendered.Document.Answers...))
	c.Body = links
	return c
}

// preview returns what the cards of results and overviews have in common. The result of origin, which may be nil,
// provides the date and the labels.
func (e *entry) preview(scenario string, origin *entry) card {
	d := e.rendered.Document
	c := card{Card: page.Card{Title: d.Title, Href: e.page()}}
	kicker := []string{scenario}
	if origin != nil {
		c.started = origin.started()
		kicker = append(kicker, c.started.UTC().Format("2 January 2006, 15:04"), labelsOf(origin.result.Manifest.Labels))
	}

	c.Kicker = strings.Join(format.Distinct(append(kicker, e.rendered.Stamp)...), " · ")
	c.Caveats = page.Caveats{
		Texts: layout.ShownCaveats(d),
		More:  page.Link{Href: c.Href + d.MoreCautions.Href, Text: d.MoreCautions.Text},
	}
	return c
}

func firstFigure(blocks []page.Block) *plot.Figure {
	for _, b := range blocks {
		if f, ok := b.(page.Figure); ok {
			return &f.Figure
		}
	}
	return nil
}
