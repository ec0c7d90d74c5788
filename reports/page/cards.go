package page

import (
	"html"
	"path"
	"regexp"
	"strings"

	"github.com/raftmark/raftmark/reports/markdown"
	"github.com/raftmark/raftmark/reports/plot"
)

// Card is a preview of another page. The files of its chart are in the figures directory of that page.
type Card struct {
	Kicker, Title, Href string
	Figure              *plot.Figure // optional
	Conditions          string       // the setup of the experiment
	Body                Block        // optional; a card with a body spans the width of the page
	Lead                Block        // optional; directly below the title
	Caveats             Block        // optional; follows Body
}

// conditionsShownMax is the length in bytes above which a card collapses its conditions.
const conditionsShownMax = 400

// Cards is a list of cards.
type Cards []Card

// zoomed matches the data attributes that enable zooming, which works only on the chart's own page.
var zoomed = regexp.MustCompile(` data-[a-z]+="[^"]*"`)

// quoted renders a chart for embedding, with its links redirected to the page at href.
func quoted(f plot.Figure, href string) string {
	return strings.ReplaceAll(zoomed.ReplaceAllString(f.HTML(), ""), "href=\"#", "href=\""+html.EscapeString(href)+"#")
}

func (c Cards) html(w *writer) {
	w.printf("<ul class=\"cards\">\n")
	for _, card := range c {
		href := html.EscapeString(card.Href)
		w.printf("<li%s>\n<div>\n<p class=\"kicker\">%s</p>\n<h2><a href=\"%s\">%s</a></h2>\n",
			class(map[bool]string{true: "wide"}[card.Body != nil]), inline(card.Kicker), href, inline(card.Title))
		if card.Lead != nil {
			card.Lead.html(w)
		}
		if card.Body != nil {
			card.Body.html(w)
		}
		if card.Caveats != nil {
			card.Caveats.html(w)
		}

		w.printf("</div>\n")
		if card.Figure != nil {
			w.printf("<figure>\n<figcaption>%s</figcaption>\n%s</figure>\n", inline(card.Figure.Title),
				quoted(*card.Figure, card.Href))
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
		if card.Lead != nil {
			card.Lead.markdown(w)
		}
		if card.Body != nil {
			card.Body.markdown(w)
		}
		if card.Caveats != nil {
			card.Caveats.markdown(w)
		}
		if card.Figure != nil {
			w.printf("![%s](%s/figures/%s.svg)\n\n", plain(card.Figure.Title), path.Dir(card.Href), card.Figure.Name)
		}

		if card.Conditions != "" {
			Paragraph(card.Conditions).markdown(w)
		}
	}
}
