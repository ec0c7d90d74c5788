package site

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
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
	entries        []*entry
}

// line is the trend of one metric for one arm, over results that were measured under the same conditions.
type line struct {
	label      string // display label
	name       string // name in CSV files
	arm        string
	durability result.Durability
	metric     string
	class      string // identifies the measurement conditions; see classOf
	values     []float64
	bounds     []int // the indexes of the values that are only bounds
}

// trends writes the trends page, if there is any trend, and returns the number of configurations on it.
func (s *pages) trends() (int, error) {
	dir := filepath.Join(s.dir, trendsDir)
	d := page.Document{
		Title:       "Trends",
		Kicker:      cmp.Or(s.options.Title, defaultTitle),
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
		s.kept = append(s.kept, "the site has no trends: "+err.Error())
		return 0, outdir.Remove(dir, markdownFile)
	}

	return count, err
}

// families groups the readable results by scenario and host. The entries must be sorted newest first.
func families(entries []*entry) []family {
	var all []family
	byKey := map[string]int{}
	for _, e := range slices.Backward(entries) {
		if e.result == nil {
			continue
		}
		f := family{scenario: e.result.Manifest.Name, host: conditionsOf(e.result)}
		key := f.scenario + "\x00" + f.host
		if _, ok := byKey[key]; !ok {
			byKey[key] = len(all)
			all = append(all, f)
		}
		all[byKey[key]].entries = append(all[byKey[key]].entries, e)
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

// classOf identifies the conditions of an arm: its durability, client driver, effective settings and use of slices. It
// leaves out the seed, the amount of measurement, and the measurements without a trend: no-op trials and the in-process
// open loop.
func classOf(r *result.Result, arm *result.Arm) string {
	settings := model.Settings(arm.Config)
	maps.DeleteFunc(settings, func(key, _ string) bool {
		return model.RoleOf(key) == model.Amount || model.RoleOf(key) == model.Bookkeeping
	})
	driver := analysis.SystemOf(&r.Manifest, arm).Driver
	class := fmt.Sprint(arm.Durability, driver, analysis.NextToIdleClusters(r), settings) // sorts the keys
	plans, _ := arm.Config["faults"].([]any)
	for _, plan := range plans {
		config, _ := plan.(map[string]any)
		fault := model.Settings(config)
		delete(fault, "trials")
		if fault["kind"] != faultkind.NoOp {
			class += fmt.Sprint(fault)
		}
	}

	return class
}

// ambiguous returns the classes that several arms of one result share. Only their names distinguish such arms.
func (f *family) ambiguous() map[string]bool {
	shared := map[string]bool{}
	for _, e := range f.entries {
		seen := map[string]bool{}
		for i := range e.result.Summary.Arms {
			class := classOf(e.result, &e.result.Summary.Arms[i])
			shared[class] = shared[class] || seen[class]
			seen[class] = true
		}
	}
	return shared
}

// section plots the trends of the family. It returns no charts if no two results are comparable.
func (f *family) section(number int) (page.Section, []plot.Figure, int) {
	section := page.Section{
		ID:     fmt.Sprintf("trend-%d", number),
		Title:  f.scenario,
		Blocks: []page.Block{page.Paragraph("Host: " + f.host + ".")},
	}

	metrics, lines := f.lines()
	points := f.points()
	for i := 1; i < len(f.entries); i++ {
		changes := format.DistinctOf(model.MethodChanges(f.entries[i-1].result, f.entries[i].result),
			model.MethodChange.String)
		if len(changes) > 0 {
			section.Blocks = append(section.Blocks, page.Paragraph("The method changed with the result of "+points[i].date+
				": "+strings.Join(changes, "; ")+"."))
		}
	}

	var figures []plot.Figure
	joined := map[string]bool{}
	names := map[string]string{}
	for i, metric := range metrics {
		var series []plot.TrendSeries
		var bounds []string
		worth := false
		for _, c := range lines {
			if c.metric != metric.name {
				continue
			}
			series, names[c.label] = append(series, plot.TrendSeries{Label: c.label, Values: c.values}), c.name
			for _, at := range c.bounds {
				bounds = append(bounds, c.label+" on "+points[at].date)
			}
			if c.count() > 1 {
				worth, joined[c.class+c.label] = true, true
			}
		}

		if !worth {
			continue
		}

		figure := plot.Trend(fmt.Sprintf("trend-%d-%d", number, i+1), fmt.Sprintf("%s: %s, %d results", f.scenario,
			metric.name, len(f.entries)), metric.unit, namesOf(points), series).Named(names)
		figures = append(figures, figure)
		section.Blocks = append(section.Blocks, metric.captioned(figure, bounds))
	}

	section.Blocks = append(section.Blocks, page.Table{Table: f.table(points)})
	return section, figures, len(joined)
}

// captioned explains the chart of a metric. bounds names the points that are only bounds.
func (m metric) captioned(figure plot.Figure, bounds []string) page.Figure {
	caption := fmt.Sprintf("%s, in %s. %s is better.", format.Titled(m.name), m.unit,
		map[bool]string{false: "Lower", true: "Higher"}[m.higherIsBetter])
	if len(bounds) > 0 {
		side := map[bool]string{false: "upper", true: "lower"}[m.higherIsBetter]
		figure.Title += ", with " + side + " bounds"
		caption += " These points are only " + side + " bounds: " + strings.Join(bounds, "; ") + "."
	}
	return page.Figure{
		Figure:  figure,
		Caption: caption,
		How: "Each point is a result, and each line is one arm under fixed conditions. An invalid result, or one with " +
			"too few samples, leaves a gap.",
		Not: "The chart does not show the time between results, their spread, or whether a change is significant.",
	}
}

// nameOf returns the label of a trend line: the arm and its durability class. The second and later configurations of an
// arm also get a number.
func nameOf(called string, arm *result.Arm, configuration int) string {
	text := called
	if arm.Durability != "" {
		text += ", " + string(arm.Durability)
	}
	if configuration > 1 {
		text += fmt.Sprintf(", configuration %d", configuration)
	}
	return text
}

func (c *line) count() int {
	n := 0
	for _, value := range c.values {
		if !math.IsNaN(value) {
			n++
		}
	}
	return n
}

// table lists the source result of each data point.
func (f *family) table(points []point) *table.Table {
	t := format.Table("The results, oldest first. Only valid results are plotted.", 6,
		"started (UTC)", "labels", "measured system", "validity", "result", "raftmark commit")
	for i, e := range f.entries {
		m := &e.result.Manifest
		t.Add(table.Cell{Text: points[i].date, Href: "../" + e.page()}, table.Of(cmp.Or(labelsOf(m.Labels), "–")),
			table.Of(points[i].system), e.validity(), table.Of(e.name), e.commit())
	}
	return t
}
