package site

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/setup"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// trend is a family with its lines.
type trend struct {
	*family
	id         string // of its section; empty if it has no chart
	quantities []quantity
	lines      []*line
	points     []point
	// unlike says how the hosts differ from those of the scenario's previous family.
	unlike []setup.Difference
}

// trendsOf returns the trend of each family, with its lasting changes. The entries must be sorted newest first.
func trendsOf(entries []*entry) (all []*trend) {
	for i, f := range families(entries) {
		t := &trend{family: f, points: f.points()}
		t.quantities, t.lines = f.lines()
		if slices.ContainsFunc(t.lines, func(l *line) bool { return l.count() > 1 }) {
			t.id = fmt.Sprintf("trend-%d", i+1)
		}
		if i > 0 && all[i-1].scenario == f.scenario {
			t.unlike = all[i-1].breaks(f.entries[0])
		}
		all = append(all, t)
	}

	findChanges(all)
	return all
}

// writeTrends writes the trends page, and returns the trends. It returns none if the site has no such page.
func (s *pages) writeTrends() ([]*trend, error) {
	dir := filepath.Join(s.stage.root, trendsDir)
	d := page.Document{
		Title:       "Trends",
		Kicker:      s.title,
		Question:    "How did a metric change from result to result, on the same host and under the same conditions?",
		VectorsOnly: true,
		Verdict: []string{
			"A line connects only results of one scenario that `raftmark compare` accepts, and that have the same " +
				"settings. A CUSUM test marks a lasting change of 10% or more. That takes three results in a quiet line, " +
				"and can take two weeks of nights in a noisy one, such as a p99.",
		},
	}

	var figures []plot.Figure
	trends := trendsOf(s.entries)
	for _, t := range trends {
		if t.id != "" {
			section, drawn := t.section()
			d.Sections, figures = append(d.Sections, section), append(figures, drawn...)
		}
	}

	if len(figures) == 0 {
		return nil, outdir.Remove(dir, markdownFile)
	}

	markdown := s.unlessForeign(filepath.Join(trendsDir, markdownFile), "the trends have no Markdown version")
	err := outdir.Update(dir, func(fresh string) error {
		if err := plot.WriteVectors(filepath.Join(fresh, figuresDir), figures); err != nil {
			return err
		}
		return writeDocument(fresh, markdown, "..", d)
	})
	if errors.Is(err, outdir.ErrForeign) {
		s.warnings = append(s.warnings, "the site has no trends: "+err.Error())
		return nil, outdir.Remove(dir, markdownFile)
	}

	return trends, err
}

// section plots the quantities that have a line of two points.
func (t *trend) section() (page.Section, []plot.Figure) {
	section := page.Section{ID: t.id, Title: t.scenario, Blocks: t.remarks()}
	if changes := changesOf([]*trend{t}); len(changes) > 0 {
		section.Blocks = append(section.Blocks, page.Table{Table: changeTable(changes, "../")})
	}

	var figures []plot.Figure
	for i, q := range t.quantities {
		own := slices.DeleteFunc(slices.Clone(t.lines), func(l *line) bool { return l.quantity != q })
		if !slices.ContainsFunc(own, func(l *line) bool { return l.count() > 1 }) {
			continue
		}

		var series []plot.TrendSeries
		names := map[string]string{}
		named := prominent(own)
		for _, l := range own {
			series = append(series, t.series(l, !slices.Contains(named, l)))
			names[l.label] = l.name
		}

		title := fmt.Sprintf("%s: %s, %d results", t.scenario, q.Name, len(t.entries))
		figure := plot.Trend(fmt.Sprintf("%s-%d", t.id, i+1), title, q.Unit, namesOf(t.points), series).Named(names)
		figures = append(figures, figure)
		section.Blocks = append(section.Blocks, q.captioned(figure), q.values(named, t.points))
	}

	section.Blocks = append(section.Blocks, t.table())
	return section, figures
}

// remarks describes the host, the changes of the method, and the interference that the results report.
func (t *trend) remarks() []page.Block {
	host := "Host: " + t.host() + "."
	if len(t.unlike) > 0 {
		host += " Unlike earlier results, these have " + t.unlikeText() + "."
	}
	blocks := []page.Block{page.Paragraph(host)}

	var disturbed []int
	for i, e := range t.entries {
		if e.Result.Interference != "" {
			disturbed = append(disturbed, i)
		}
		previous := t.entries[max(0, i-1)]
		changes := format.DistinctOf(previous.Result.Method.Changes(e.Result.Method), model.MethodChange.String)
		if len(changes) > 0 {
			blocks = append(blocks, page.Paragraph("The method changed with the result of "+t.points[i].date+": "+
				strings.Join(changes, "; ")+"."))
		}
	}

	if len(disturbed) > 0 {
		last := disturbed[len(disturbed)-1]
		text := fmt.Sprintf("The host was busy in %d of %d results, most recently on %s. %s", len(disturbed),
			len(t.entries), t.points[last].date, t.entries[last].Result.Interference)
		blocks = append(blocks, page.Caveats{Texts: []string{text}})
	}
	return blocks
}

func (t *trend) unlikeText() string {
	return strings.Join(format.DistinctOf(t.unlike, setup.Difference.String), "; ")
}

// series returns a line with its limits and its changes.
func (t *trend) series(l *line, minor bool) plot.TrendSeries {
	s := plot.TrendSeries{Label: l.label, Minor: minor, Points: make([]plot.TrendPoint, len(l.points))}
	for at, m := range l.points {
		s.Points[at].Value = l.value(at)
		if m != nil {
			s.Points[at].Bound, s.Points[at].Limits = m.Bound, m.Limits
		}
	}
	for _, c := range l.changes {
		s.Points[c.First].Change = percentChange(c)
	}
	return s
}

// captioned explains the chart of a quantity.
func (q quantity) captioned(figure plot.Figure) page.Figure {
	better := "Lower"
	if q.HigherIsBetter {
		better = "Higher"
	}
	return page.Figure{
		Figure:  figure,
		Caption: fmt.Sprintf("The %s, in %s. %s is better.", q.Name, q.Unit, better),
		How: "Each point is a result, and each line is one arm under fixed conditions. An arm that is overloaded or " +
			"invalid, or has too few samples, leaves a gap. A bound is not connected, and its arrow points towards the " +
			"true value. A dashed horizontal line is a limit, and a vertical line marks the first result of a lasting change.",
		Not: "The chart does not show the time between results, or their spread. A single run can fail a threshold " +
			"although the point meets it.",
	}
}

// printedMax is the number of results in a table of the trends. The CSV file of a chart has all of them.
const printedMax = 30

// values prints the newest points of a chart, newest first.
func (q quantity) values(lines []*line, points []point) page.Block {
	t := format.Table("The "+q.Name+", as in each result's report.", 1, "started (UTC)")
	for _, l := range lines {
		t.Columns = append(t.Columns, table.Column{Name: l.label})
	}
	for at, p := range slices.Backward(points) {
		if len(t.Rows) == printedMax {
			t.Caption += fmt.Sprintf(" These are the newest %d results, and the chart's data has all.", printedMax)
			break
		}
		row := []table.Cell{table.Of(p.date)}
		for _, l := range lines {
			row = append(row, l.cell(at))
		}
		t.Add(row...)
	}

	return foldedIfLong("Values", t)
}

func foldedIfLong(summary string, t *table.Table) page.Block {
	const unfoldedMax = 12
	if len(t.Rows) > unfoldedMax {
		return page.Details{Summary: summary, Blocks: []page.Block{page.Table{Table: t}}}
	}
	return page.Table{Table: t}
}

// table lists the source results of the newest points.
func (t *trend) table() page.Block {
	caption := "The results, oldest first."
	if len(t.points) > printedMax {
		caption = fmt.Sprintf("The newest %d results, oldest first.", printedMax)
	}
	results := format.Table(caption, 8,
		"started (UTC)", "labels", "measured system", "thresholds", "measurement", "host", "result", "raftmark commit")
	for i := max(0, len(t.points)-printedMax); i < len(t.points); i++ {
		e, p := t.entries[i], t.points[i]
		host := format.Missing()
		if e.Result.Interference != "" {
			host = table.Of("busy")
		}
		results.Add(table.Cell{Text: p.date, Href: "../" + e.page()}, table.Of(cmp.Or(labelsOf(e.Result.Labels), "–")),
			table.Of(p.system), e.thresholds(), e.validity(), host, table.Of(e.name), table.Cell(e.Result.Commit))
	}
	return foldedIfLong("Results", results)
}
