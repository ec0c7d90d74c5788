package page

import (
	"html"
	"path"
	"regexp"
	"strings"

	"github.com/raftmark/raftmark/reports/markdown"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Card is a preview of another page. It is plain data, so that it can be stored.
type Card struct {
	Kicker, Title, Href string
	// Arms, Numbers and Text are optional, and follow the title.
	Arms       *table.Table
	Numbers    Numbers
	Text       string
	Parts      Links // if not nil, the card spans the width of the page
	Caveats    Caveats
	Chart      *Chart // optional
	Conditions string // the setup of the experiment
}

// Chart is the rendered chart of a card. Its files are in the figures directory of the card's page.
type Chart struct{ Name, Title, HTML string }

// blocks returns the content below the title.
func (c Card) blocks() (all []Block) {
	if c.Arms != nil {
		all = append(all, Stacked{c.Arms})
	}
	all = append(all, c.Numbers)
	if c.Text != "" {
		all = append(all, Paragraph(c.Text))
	}
	if c.Parts != nil {
		all = append(all, c.Parts)
	}
	return append(all, c.Caveats)
}

// conditionsShownMax is the length in bytes above which a card collapses its conditions.
const conditionsShownMax = 400

// Cards is a list of cards.
type Cards []Card

// zoomed matches the data attributes that enable zooming, which works only on the chart's own page.
var zoomed = regexp.MustCompile(` data-[a-z]+="[^"]*"`)

// ChartOf renders a chart for a card.
func ChartOf(f plot.Figure) *Chart {
	return &Chart{Name: f.Name, Title: f.Title, HTML: zoomed.ReplaceAllString(f.HTML(), "")}
}

func (c Cards) html(w *writer) {
	w.printf("<ul class=\"cards\">\n")
	for _, card := range c {
		href := html.EscapeString(card.Href)
		w.printf("<li%s>\n<div>\n<p class=\"kicker\">%s</p>\n<h2><a href=\"%s\">%s</a></h2>\n",
			class(map[bool]string{true: "wide"}[card.Parts != nil]), inline(card.Kicker), href, inline(card.Title))
		for _, b := range card.blocks() {
			b.html(w)
		}

		w.printf("</div>\n")
		if card.Chart != nil {
			w.printf("<figure>\n<figcaption>%s</figcaption>\n%s</figure>\n", inline(card.Chart.Title),
				strings.ReplaceAll(card.Chart.HTML, "href=\"#", "href=\""+href+"#"))
		}
		if len(card.Conditions) > conditionsShownMax {
			Details{Summary: "Conditions", Blocks: []Block{Paragraph(card.Conditions)}}.html(w)
		} else if card.Conditions != "" {
			w.printf("<p class=\"trust\">%s</p>\n", inline(card.Conditions))
		}

		w.printf("</li>\n")
	}

	w.printf("</ul>\n")
}

func (c Cards) markdown(w *writer) {
	for _, card := range c {
		w.printf("## [%s](%s)\n\n%s\n\n", plain(card.Title), markdown.Target(card.Href), plain(card.Kicker))
		for _, b := range card.blocks() {
			b.markdown(w)
		}
		if card.Chart != nil {
			w.printf("![%s](%s/figures/%s.svg)\n\n", plain(card.Chart.Title), path.Dir(card.Href), card.Chart.Name)
		}

		if card.Conditions != "" {
			Paragraph(card.Conditions).markdown(w)
		}
	}
}
