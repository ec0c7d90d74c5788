package site

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
)

// numbersMax is the number of key numbers on the card of a result.
const numbersMax = 2

// The index has cards for this many of the newest overviews, and of the newest other results.
const (
	overviewCardsMax = 5
	resultCardsMax   = 12
)

// preview is the part of a card that comes from the report. Its links are relative to the report.
type preview struct {
	Card       page.Card  `json:"card"`
	Stamp      string     `json:"stamp,omitempty"` // empty if it is the card's title
	Conditions conditions `json:"conditions,omitempty"`
}

// card is a preview in the index. Its conditions are filled in when those of all cards are known.
type card struct {
	page.Card
	conditions conditions
	parts      conditions // of an overview: what distinguishes its parts from those of other overviews
}

// resultPreview returns a short preview of a report. For an invalid or unsafe result, it shows the reason instead of
// the finding and the chart.
func resultPreview(r reports.Rendered) *preview {
	d := r.Document
	p := previewOf(r)
	p.Conditions = conditionsIn(d)
	switch {
	case d.Stamp != "":
		p.Card.Title = d.Stamp
		if p.Stamp == d.Stamp {
			p.Stamp = ""
		}
		if len(d.Reasons) > 0 {
			p.Card.Text = strings.TrimSuffix(d.Reasons[0], ".") + "."
		}
		return p
	case d.Arms != nil:
		p.Card.Arms = d.Arms
	default:
		p.Card.Numbers = d.Numbers[:min(len(d.Numbers), numbersMax)]
	}
	p.Card.Chart = firstChart(d.First)
	return p
}

// overviewPreview returns the key numbers and the first chart of an overview.
func overviewPreview(r reports.Rendered) *preview {
	blocks := slices.Clone(r.Document.First)
	for _, answer := range r.Document.Answers {
		for _, e := range answer.Findings {
			blocks = append(blocks, e.First...)
		}
	}

	p := previewOf(r)
	p.Card.Chart = firstChart(blocks)
	p.Card.Numbers = layout.KeyNumbers(r.Document.Answers...)
	return p
}

// previewOf returns what the previews of results and overviews have in common.
func previewOf(r reports.Rendered) *preview {
	d := r.Document
	caveats := page.Caveats{Texts: layout.ShownCaveats(d), More: d.MoreCautions}
	return &preview{Card: page.Card{Title: d.Title, Caveats: caveats}, Stamp: r.Stamp}
}

func firstChart(blocks []page.Block) *page.Chart {
	for _, b := range blocks {
		if f, ok := b.(page.Figure); ok {
			return page.ChartOf(f.Figure)
		}
	}
	return nil
}

// preview reads the stored preview of an entry.
func (e *entry) preview() (p preview, err error) {
	data, err := os.ReadFile(e.digestPath())
	if err == nil {
		_, data, err = decodeDigest(data, digestVersion)
	}
	if err == nil {
		err = json.Unmarshal(data, &p)
	}
	if err != nil {
		return p, fmt.Errorf("read %s: %w", e.digestPath(), err)
	}
	return p, nil
}

// cards returns the conditions that most cards share, and then the cards: first the overviews, then the results that
// belong to none.
func (s *pages) cards(shown []measurement) (blocks []page.Block, err error) {
	var all, results []card
	var parts []partConditions
	for _, m := range shown {
		c, err := m.card()
		if err != nil {
			return nil, err
		}
		addGate(&c.Card, s.gateOf(m))
		if !m.isOverview {
			results = append(results, c)
			continue
		}

		own, err := s.addParts(&c, m.entry)
		if err != nil {
			return nil, err
		}
		all, parts = append(all, c), append(parts, own)
	}
	for i := range all {
		all[i].conditions, all[i].parts = parts[i].split(parts)
	}
	all = append(all, results...)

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
		if c.Parts != nil { // some parts of an overview may have what not all of them share
			own = append(c.conditions.without(usual), c.parts...)
		}
		c.Conditions = own.String()
		cards = append(cards, c.Card)
	}
	return append(blocks, cards), nil
}

// withCards returns the measurements that get a card.
func withCards(all []measurement) (shown []measurement) {
	left := map[bool]int{true: overviewCardsMax, false: resultCardsMax}
	for _, m := range all {
		if left[m.isOverview] > 0 {
			left[m.isOverview]--
			shown = append(shown, m)
		}
	}
	return shown
}

func (m measurement) card() (card, error) {
	p, err := m.preview()
	c := card{Card: p.Card, conditions: p.Conditions}
	c.Href = m.page()
	c.Caveats.More.Href = c.Href + c.Caveats.More.Href
	c.Kicker = strings.Join(format.Distinct(m.kicker(), p.Stamp), " · ")
	return c, err
}

// addParts adds links to the readable parts of an overview to its card, and returns their conditions.
func (s *pages) addParts(c *card, o *entry) (partConditions, error) {
	all := partConditions{}
	c.Parts = page.Links{}
	for _, name := range overview.Parts() {
		e := s.part(o, name)
		if e == nil {
			continue
		}
		p, err := e.preview()
		if err != nil {
			return nil, err
		}
		all[name] = p.Conditions
		c.Parts = append(c.Parts, page.Link{Href: e.page(), Text: name})
	}
	return all, nil
}
