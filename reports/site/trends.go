package site

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/hosts"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// family holds the results of one scenario on one host, oldest first.
type family struct {
	scenario, host string
	// on has the hosts of the oldest result, whose round trips the others have too. If that result has only those to
	// the clients, on also has the first with all of them.
	on      []hosts.Hosts
	entries []*entry
}

// trends writes the trends page, if there is any trend, and returns the number of configurations on it.
func (s *pages) trends() (int, error) {
	dir := filepath.Join(s.stage.root, trendsDir)
	d := page.Document{
		Title:       "Trends",
		Kicker:      s.title,
		Question:    "How did a metric change from result to result, on the same host and under the same conditions?",
		VectorsOnly: true,
		Verdict: []string{
			"A line connects only results with the same scenario, host, storage, durability class and configuration. Use " +
				"`raftmark compare` to test whether a change is significant.",
		},
	}

	var figures []plot.Figure
	count := 0
	for at, f := range families(s.entries) {
		section, drawn, configurations := f.section(at + 1)
		if len(drawn) == 0 {
			continue
		}
		d.Sections, figures, count = append(d.Sections, section), append(figures, drawn...), count+configurations
	}

	if len(figures) == 0 {
		return 0, outdir.Remove(dir, markdownFile)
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
		return 0, outdir.Remove(dir, markdownFile)
	}

	return count, err
}

// families groups the readable results by scenario and host. The entries must be sorted newest first.
func families(entries []*entry) []family {
	var all []family
	for _, e := range slices.Backward(entries) {
		if e.Result == nil {
			continue
		}

		f := family{scenario: e.Result.Scenario, host: e.Result.Conditions}
		on := hosts.Of(&result.Manifest{Hosts: e.Result.Hosts})
		otherNetwork := func(other hosts.Hosts) bool { return len(hosts.NetworkDifferences(&other, &on)) > 0 }
		i := slices.IndexFunc(all, func(other family) bool {
			return other.scenario == f.scenario && other.host == f.host && !slices.ContainsFunc(other.on, otherNetwork)
		})
		if i < 0 {
			i = len(all)
			all = append(all, f)
		}
		all[i].entries = append(all[i].entries, e)
		if len(all[i].on) == 0 || (len(all[i].on) == 1 && all[i].on[0].Topology() == nil && on.Topology() != nil) {
			all[i].on = append(all[i].on, on)
		}
	}

	for i, f := range all {
		on := &f.on[len(f.on)-1]
		all[i].host = strings.Join(format.Distinct(f.host, on.RoundTripRange(), on.SlowLinks()), ", ")
	}

	slices.SortStableFunc(all, func(a, b family) int { return strings.Compare(a.scenario, b.scenario) })
	return all
}

// conditionsOf describes the host and its settings that affect the measurements.
func conditionsOf(r *result.Result) string {
	e := r.Manifest.Environment
	rest := "storage not calibrated"
	if verdict := r.Summary.Calibration.Storage.Verdict; verdict != "" {
		rest = "storage " + verdict
	}
	if e.CPUQuota > 0 && e.CPUQuota != float64(e.CPUs) {
		rest += fmt.Sprintf(", CPU quota %.2f", e.CPUQuota)
	}
	if on := hosts.Of(&r.Manifest); len(on.All) > 0 {
		rest += ", hosts of the nodes: " + on.Conditions()
	}
	return fmt.Sprintf("%s, GOMAXPROCS %d, placement %s, %s", hostOf(r), e.GOMAXPROCS, e.Placement, rest)
}

// section plots the trends of the family. It returns no charts if no two results are comparable.
func (f *family) section(number int) (page.Section, []plot.Figure, int) {
	section := page.Section{
		ID:     fmt.Sprintf("trend-%d", number),
		Title:  f.scenario,
		Blocks: []page.Block{page.Paragraph("Host: " + f.host + ".")},
	}

	quantities, lines := f.lines()
	points := f.points()
	for i := 1; i < len(f.entries); i++ {
		changes := format.DistinctOf(f.entries[i-1].Result.Method.Changes(f.entries[i].Result.Method),
			model.MethodChange.String)
		if len(changes) > 0 {
			section.Blocks = append(section.Blocks, page.Paragraph("The method changed with the result of "+points[i].date+
				": "+strings.Join(changes, "; ")+"."))
		}
	}

	var figures []plot.Figure
	joined := map[*configuration]bool{}
	for i, q := range quantities {
		own := slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return l.quantity != q })
		if !slices.ContainsFunc(own, func(l *line) bool { return l.count() > 1 }) {
			continue
		}

		var series []plot.TrendSeries
		names := map[string]string{}
		named := prominent(own)
		for _, l := range own {
			series = append(series, plot.TrendSeries{Label: l.label, Values: l.values, Minor: !slices.Contains(named, l)})
			names[l.label] = l.name
			if l.count() > 1 {
				joined[l.configuration] = true
			}
		}

		figure := plot.Trend(fmt.Sprintf("trend-%d-%d", number, i+1), fmt.Sprintf("%s: %s, %d results", f.scenario,
			q.Name, len(f.entries)), q.Unit, namesOf(points), series).Named(names)
		figures = append(figures, figure)
		section.Blocks = append(section.Blocks, q.captioned(figure), q.values(named, points))
	}

	section.Blocks = append(section.Blocks, f.table(points))
	return section, figures, len(joined)
}

// captioned explains the chart of a quantity.
func (q quantity) captioned(figure plot.Figure) page.Figure {
	return page.Figure{
		Figure: figure,
		Caption: fmt.Sprintf("The %s, in %s. %s is better.", q.Name, q.Unit,
			map[bool]string{false: "Lower", true: "Higher"}[q.HigherIsBetter]),
		How: "Each point is a result, and each line is one arm under fixed conditions. An arm that is overloaded or " +
			"invalid, or has too few samples, leaves a gap. The table marks a point that is only a bound with ≤ or ≥.",
		Not: "The chart does not show the time between results, their spread, or whether a change is significant.",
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
func (f *family) table(points []point) page.Block {
	caption := "The results, oldest first."
	if len(points) > printedMax {
		caption = fmt.Sprintf("The newest %d results, oldest first.", printedMax)
	}
	t := format.Table(caption, 6, "started (UTC)", "labels", "measured system", "verdict", "result", "raftmark commit")
	for i := max(0, len(points)-printedMax); i < len(points); i++ {
		e := f.entries[i]
		t.Add(table.Cell{Text: points[i].date, Href: "../" + e.page()}, table.Of(cmp.Or(labelsOf(e.Result.Labels), "–")),
			table.Of(points[i].system), e.verdict(), table.Of(e.name), table.Cell(e.Result.Commit))
	}
	return foldedIfLong("Results", t)
}
