package page

import (
	"html"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/markdown"
)

// Answer is a question together with the excerpts from other reports that answer it.
type Answer struct {
	Question string
	Findings []Excerpt
}

// Excerpt quotes the summary of another report: its title, introduction, leading blocks (First), numbers, cautions and
// validity. If the report is invalid or unsafe (Stamp is set), the excerpt shows only Stamp and Reasons.
type Excerpt struct {
	Document
	Link Link // link to the quoted page; omitted if Href is empty
	// Key is the number that stands for the excerpt in a preview of the page. Its Value may be empty.
	Key Number
}

// summary writes the blocks that sum up the answers of a page.
func (w *writer) summary(d Document) {
	if len(d.summary()) == 0 {
		return
	}
	w.printf("<div class=\"summary\">\n")
	for _, b := range d.summary() {
		b.html(w)
	}
	w.printf("</div>\n")
}

func (w *writer) answers(answers []Answer) {
	if len(answers) == 0 {
		return
	}
	w.printf("<div class=\"answers\">\n")
	for _, a := range answers {
		w.printf("<section>\n<h2>%s</h2>\n", inline(a.Question))
		for _, e := range a.Findings {
			w.excerpt(e)
		}
		w.printf("</section>\n")
	}
	w.printf("</div>\n")
}

func (w *writer) excerpt(e Excerpt) {
	w.printf("<div>\n")
	if e.Stamp != "" {
		w.printf("<p class=\"title bad\">%s</p>\n", inline(e.Stamp))
		w.reasons(e.Document)
	} else {
		w.printf("<p class=\"title\">%s</p>\n", inline(e.Title))
		if e.Lead != "" {
			w.printf("<p class=\"because\">%s</p>\n", inline(e.Lead))
		}
		w.blocks(e.First)
		w.numbers(e.Numbers)
		w.cautions(e.Cautions, e.MoreCautions)
		w.conditions(e.Document)
		w.trust(e.Document)
	}

	if e.Link.Href != "" {
		w.printf("<p class=\"trust\"><a href=\"%s\">%s</a></p>\n", html.EscapeString(e.Link.Href), inline(e.Link.Text))
	}
	w.printf("</div>\n")
}

// blocks writes charts and tables side by side, if the page is wide enough.
func (w *writer) blocks(blocks []Block) {
	if len(blocks) == 0 {
		return
	}
	w.printf("<div class=\"blocks\">\n")
	for _, b := range blocks {
		w.printf("<div>\n")
		b.html(w)
		w.printf("</div>\n")
	}
	w.printf("</div>\n")
}

func (w *writer) answersMarkdown(answers []Answer) {
	for _, a := range answers {
		w.printf("## %s\n\n", plain(a.Question))
		for _, e := range a.Findings {
			w.printf("**%s**\n\n", plain(titleOf(e.Document)))
			for _, b := range e.First {
				b.markdown(w)
			}
			List{Items: e.Lines()}.markdown(w)
			if e.Link.Href != "" {
				w.printf("[%s](%s)\n\n", plain(e.Link.Text), markdown.Target(e.Link.Href))
			}
		}
	}
}

// Lines returns the text of the excerpt without its title and its blocks.
func (e Excerpt) Lines() []string {
	if e.Stamp != "" {
		return e.Reasons
	}

	lines := []string{e.Lead}
	for _, n := range e.Numbers {
		lines = append(lines, n.Name+": "+strings.ReplaceAll(n.Value, "*", ""))
	}

	lines = slices.Concat(lines, []string{Legends(e.Numbers)}, e.Cautions)
	if len(e.Trust) > 0 {
		status, _ := e.status()
		lines = append(lines, status+e.Gate.remark()+" · "+strings.Join(e.Trust, " · "))
	}
	return format.Distinct(lines...)
}
