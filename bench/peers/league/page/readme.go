package page

import (
	"fmt"
	"strings"

	show "github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/markdown"
)

// Fill regenerates the text between these pairs of markers in a Markdown document:
//
//	<!-- finding --> the headline, the chart and the overview <!-- /finding -->
//	<!-- probes -->  the critical paths                       <!-- /probes -->
//	<!-- rows -->    the tables                               <!-- /rows -->
func (l *League) Fill(readme []byte) []byte {
	text := string(readme)
	for mark, part := range map[string]string{
		"finding": l.markdownFinding(), "probes": l.markdownProbes(), "rows": l.markdownRows(),
	} {
		begin, end := "<!-- "+mark+" -->\n", "<!-- /"+mark+" -->"
		head, rest, begun := strings.Cut(text, begin)
		if _, tail, ended := strings.Cut(rest, end); begun && ended {
			text = head + begin + part + end + tail
		}
	}
	return []byte(text)
}

func (l *League) markdownFinding() string {
	var b strings.Builder
	title := l.Finding()
	if title == "" {
		fmt.Fprintf(&b, "**INVALID: no valid row has the outage %s.** The first reason: %s.\n",
			wordsOf(l.rows[0].Fault).when, markdown.Prose(l.rows[0].Void))
	} else {
		fmt.Fprintln(&b, strings.TrimSpace("**"+markdown.Prose(title)+".** "+markdown.Prose(l.lead())))
	}
	fmt.Fprintf(&b, "\n![%s](%s/%s.svg)\n", l.figure(figureName).Title, figuresDir, figureName)
	fmt.Fprintf(&b, "\n%s\n", markdown.Prose(l.durability()))
	if power := l.powerTable(); power != nil {
		fmt.Fprintf(&b, "\n%s", power.Markdown())
	}
	if title != "" {
		fmt.Fprintf(&b, "\n%s\n%s", l.overview(markdownPage).Markdown(), markdown.List(l.caveats(), markdown.Prose))
	}
	return b.String()
}

func markdownPage(server string) string { return server + ".md" }

func (l *League) markdownRows() string {
	var b strings.Builder
	b.WriteString(l.promises(markdownPage).Markdown())
	first := l.under(l.rows[0].Fault)
	b.WriteString("\n" + l.rowsTable(first).Markdown())
	if others := l.rows[len(first):]; len(others) > 0 {
		fmt.Fprintf(&b, "\n<details>\n<summary>The other faults</summary>\n\n%s\n</details>\n", l.rowsTable(others).Markdown())
	}
	for _, part := range []struct {
		head  string
		items []string
	}{{"Invalid rows", l.void()}, {"Not measured", l.absent()}, {"Measured on", l.machines()}} {
		if len(part.items) > 0 {
			fmt.Fprintf(&b, "\n%s:\n\n%s", part.head, markdown.List(part.items, markdown.Prose))
		}
	}
	if warned := len(l.warnings()); warned > 0 {
		fmt.Fprintf(&b, "\nThe benchmark's own validity checks, which are stricter than the league's, flagged %d of %s: "+
			"the [full report](index.html#odd) lists them.\n", warned, show.Plural(len(l.rows), "row"))
	}
	for e := l.earlier; e != nil; e = e.earlier {
		chart := e.earlierFigure()
		fmt.Fprintf(&b, "\n### %s\n\n%s\n\n<details>\n<summary>Chart and %s</summary>\n\n![%s](%s/%s.svg)\n\n%s\n</details>\n",
			e.earlierTitle(), markdown.Prose(e.earlierText()), show.Plural(len(e.rows), "row"), chart.Title, figuresDir,
			chart.Name, e.rowsTable(e.rows).Markdown())
	}
	return b.String()
}
