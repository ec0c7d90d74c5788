package site

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/changepoint"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// evidence returns the value of a result in the search for changes, or NaN if it does not tell the system's level.
func (l *line) evidence(at int) float64 {
	const errorsMin = 0.01 // in percent; a lower rate has no meaningful ratio

	switch m := l.points[at]; {
	case m == nil || m.Bound != result.Exact || m.Doubtful:
		return math.NaN()
	case l.quantity.Unit == percent:
		return max(l.value(at), errorsMin)
	default:
		return l.value(at)
	}
}

// series returns the evidence of all results, or nil if there is too little for a change.
func (l *line) series() (values []float64) {
	usable := 0
	for at := range l.points {
		values = append(values, l.evidence(at))
		if changepoint.Usable(values[at]) {
			usable++
		}
	}
	if usable < changepoint.ValuesMin {
		return nil
	}
	return values
}

// findChanges sets the changes of all lines of a site. The lines share one rate of false marks.
func findChanges(trends []*trend) {
	searched := map[*line][]float64{}
	for _, t := range trends {
		for _, l := range t.lines {
			if values := l.series(); values != nil {
				searched[l] = values
			}
		}
	}
	for l, values := range searched {
		l.changes = changepoint.Find(values, len(searched))
	}
}

// change is a lasting change of a line.
type change struct {
	changepoint.Change
	trend *trend
	line  *line
}

func (c change) worse() bool { return (c.After > c.Before) != c.line.quantity.HigherIsBetter }

func percentChange(c changepoint.Change) string {
	if ratio := c.After / c.Before; ratio >= 2 {
		return "×" + format.Factor(ratio)
	}
	return strings.Replace(fmt.Sprintf("%+.0f%%", 100*(c.After/c.Before-1)), "-", "−", 1)
}

// changesOf returns the changes of some trends, newest first.
func changesOf(trends []*trend) (all []change) {
	for _, t := range trends {
		for _, l := range t.lines {
			for _, c := range l.changes {
				all = append(all, change{c, t, l})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b change) int {
		return b.trend.entries[b.First].started().Compare(a.trend.entries[a.First].started())
	})
	return all
}

// changeTable lists changes. root is the path from the page to the site's root, with a final slash unless it is empty.
func changeTable(changes []change, root string) *table.Table {
	t := format.Table("Lasting changes, newest first. The levels are medians of the results on either side.", 7,
		"first result", "change", "metric", "arm", "level", "first build", "build before")
	for _, c := range changes {
		outcome := table.Cell{Text: "better: " + percentChange(c.Change), Tone: table.Good}
		if c.worse() {
			outcome = table.Cell{Text: "worse: " + percentChange(c.Change), Tone: table.Bad}
		}

		q, first := c.line.quantity, c.trend.points[c.First]
		t.Add(table.Cell{Text: first.date, Href: root + c.trend.entries[c.First].page()}, outcome,
			table.Of(c.trend.scenario+": "+q.Name), table.Of(c.line.label),
			table.Of(format.Significant(c.Before)+" to "+format.Significant(c.After)+" "+q.Unit),
			table.Of(first.build()), table.Of(c.trend.points[c.Last].build()))
	}
	return t
}

// changesMax is the number of changes in the index.
const changesMax = 8

// trendsState says whether the scenarios that are still measured have changed, and lists their newest changes.
func (s *pages) trendsState(trends []*trend) []page.Block {
	if len(trends) == 0 {
		return nil
	}

	var current []*trend
	var links page.Links
	for _, t := range trends {
		if !s.isCurrent(t.newest().started()) {
			continue
		}
		current = append(current, t)

		// A scenario can alternate between hosts. Only its newest result must be accounted for.
		isNewer := func(other *trend) bool {
			return other.scenario == t.scenario && other.newest().started().After(t.newest().started())
		}
		if !slices.ContainsFunc(trends, isNewer) && (t.id != "" || len(t.unlike) > 0) {
			href := strings.TrimSuffix(trendsDir+"/"+pageFile+"#"+t.id, "#")
			links = append(links, page.Link{Href: href, Text: "Trends of " + t.scenario, Note: t.state()})
		}
	}
	if len(links) == 0 {
		links = page.Links{{Href: trendsDir + "/" + pageFile, Text: "Trends", Note: "of earlier results"}}
	}

	blocks := []page.Block{links}
	if changes := changesOf(current); len(changes) > 0 {
		t := changeTable(changes[:min(len(changes), changesMax)], "")
		if len(changes) > changesMax {
			t.Caption += fmt.Sprintf(" These are %d of %d, and the trends list all.", changesMax, len(changes))
		}
		blocks = append(blocks, page.Table{Table: t})
	}
	return blocks
}

// state says what the search for changes found in the lines of the newest result, and what it could not see.
func (t *trend) state() string {
	if t.id == "" {
		return "the newest result is comparable with no earlier one, because it has " + t.unlikeText()
	}

	var lines, short, blind int
	newest := len(t.entries) - 1
	for _, l := range t.lines {
		if l.last() != newest {
			continue
		}
		lines++
		if l.series() == nil {
			short++
		} else if math.IsNaN(l.evidence(newest)) {
			blind++
		}
	}

	results := format.Plural(len(t.entries), "result")
	changes := changesOf([]*trend{t})
	parts := []string{"no lasting change in " + results}
	switch {
	case len(changes) > 0:
		parts[0] = format.Plural(len(changes), "lasting change") + " in " + results
		if i := slices.IndexFunc(changes, change.worse); i >= 0 {
			parts[0] += ", the latest for the worse on " + t.points[changes[i].First].date
		}
	case short == lines:
		return fmt.Sprintf("%s; a line needs %d exact values to show a lasting change", results, changepoint.ValuesMin)
	}

	if short > 0 {
		parts = append(parts, fmt.Sprintf("too few exact values in %d of %d lines", short, lines))
	}
	if blind > 0 {
		parts = append(parts, fmt.Sprintf("no exact, undisturbed newest value in %d of %d lines", blind, lines))
	}
	return strings.Join(parts, "; ")
}
