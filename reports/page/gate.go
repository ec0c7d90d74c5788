package page

import (
	"html"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// Gate is the outcome of a result's thresholds, as the first screen shows it.
type Gate struct {
	Outcome result.GateOutcome
	Counts  string       // such as "1 failed and 4 passed"
	Checks  *table.Table // the most important checks
	More    Link         // counts the other checks; omitted if its Text is empty
}

// unmet reports whether there are thresholds, and not all of them passed.
func (g *Gate) unmet() bool { return g != nil && g.Outcome != result.GatePassed }

// remark follows the status of the result, and may be empty.
func (g *Gate) remark() string {
	if g == nil {
		return ""
	}
	return format.GateRemark(&result.Gate{Outcome: g.Outcome})
}

func (g *Gate) label() string { return strings.ToUpper(string(g.Outcome)) }

func (g *Gate) tone() string {
	if g.unmet() {
		return "bad"
	}
	return "good"
}

func (w *writer) gate(g *Gate) {
	if g == nil {
		return
	}

	w.printf("<section class=\"gate %s\" aria-label=\"Outcome of the thresholds\">\n<p>Thresholds: <b>%s</b> · %s</p>\n",
		g.tone(), g.label(), inline(g.Counts))
	Table{g.Checks}.html(w)
	if g.More.Text != "" {
		w.printf("<p class=\"caveats\"><a href=\"%s\">%s</a></p>\n", html.EscapeString(g.More.Href), inline(g.More.Text))
	}
	w.printf("</section>\n")
}

func (w *writer) gateMarkdown(g *Gate) {
	if g == nil {
		return
	}

	if g.unmet() {
		w.printf("> [!CAUTION]\n> ")
	}
	w.printf("Thresholds: **%s** · %s\n\n", g.label(), plain(g.Counts))
	Table{g.Checks}.markdown(w)
	w.cautionsMarkdown(nil, g.More)
}
