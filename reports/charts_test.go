package reports_test

// This file reads the files of each chart back, and compares them with the table of their result.

import (
	"encoding/csv"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// chartCheck is the check of the charts whose names match a pattern.
type chartCheck struct {
	pattern string
	check   func(*chart) // nil if the chart shows no number that the table has
	part    string       // the part whose table an overview's chart of this name shows
}

// chartChecks lists every chart of a result or an overview. The first match applies.
var chartChecks = []chartCheck{
	{"percentiles", (*chart).checkPercentiles, overview.Latency},
	{"percentiles-by-operation", (*chart).checkPercentiles, ""},
	{"commit-percentiles", (*chart).checkPercentiles, overview.Latency},
	{"run-to-run", (*chart).checkRunDots, ""},
	{"calibration", (*chart).checkCalibration, ""},
	{"effects", (*chart).checkRatios, ""},
	{"latency-throughput", (*chart).checkLatencyThroughput, ""},
	{"closed-throughput", (*chart).checkByClients, ""},
	{"closed-latency", (*chart).checkByClients, ""},
	{"load-curve", (*chart).checkLoadCurve, overview.Capacity},
	{"rates", (*chart).checkBars, overview.Batching},
	{"fixed-rate", (*chart).checkBars, overview.Batching},
	{"peak", (*chart).checkBars, overview.Capacity},
	{"outages", (*chart).checkBars, overview.Standard},
	{"region-outages", (*chart).checkBars, overview.RegionLoss},
	{"there-and-back", (*chart).checkBars, ""},
	{"round-trip", (*chart).checkBySize, ""},
	{"throughput", (*chart).checkBySize, ""},
	{"cpu", (*chart).checkBySize, ""},
	{"lane-isolation", (*chart).checkHeartbeats, ""},
	{"waits-*", (*chart).checkOutages, ""},
	{"outage-cdf-*", (*chart).checkOutages, ""},
	{"outages-by-fault", (*chart).checkOutages, ""},
	{"saturation", (*chart).checkKnee, ""},
	{"sustained-rate", (*chart).checkKnee, overview.Throughput},

	// These show single operations, events, attempts or intervals of time.
	{pattern: "slowest"}, {pattern: "*-timeline"}, {pattern: "latency-heat-map"}, {pattern: "long-run-*"},
	{pattern: "overlay-*"}, {pattern: "scatter-*"}, {pattern: "space-time-*"}, {pattern: "steps-*"},
	{pattern: "kill-*"}, {pattern: "course-*"}, {pattern: "restart-time"}, {pattern: "load"}, {pattern: "witness-*"},
	// These show the stages of a commit or of a failover.
	{pattern: "waterfall"}, {pattern: "commit-breakdown"}, {pattern: "phases-*"},
}

// chart holds the files of a chart, and the result that it shows.
type chart struct {
	name, svg string
	rows      []chartRow
	result    *result.Result
	table     *result.Table
	problems  []string
}

// chartRow is a row of a CSV file, by the names of the columns.
type chartRow map[string]string

// number returns the number in a column, or 0.
func (r chartRow) number(column string) float64 {
	x, _ := strconv.ParseFloat(r[column], 64)
	return x
}

func (c *chart) want(ok bool, format string, args ...any) bool {
	if !ok {
		c.problems = append(c.problems, "chart "+c.name+": "+fmt.Sprintf(format, args...))
	}
	return ok
}

// checkCharts checks each chart in the report of a result or an overview. It returns the disagreements, and the
// patterns that matched.
func checkCharts(t *testing.T, dir string) (problems, patterns []string) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, result.ReportDir, "figures", "*.csv")) // the pattern is valid
	sources := map[string]chart{}
	for _, file := range paths {
		// A chart with this suffix also has the invalid arms.
		name := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(file), ".csv"), "-all-arms")
		i := slices.IndexFunc(chartChecks, func(c chartCheck) bool { ok, _ := path.Match(c.pattern, name); return ok })
		if i < 0 {
			problems = append(problems, "chart "+name+" has no entry in chartChecks")
			continue
		}

		var c chart
		entry := chartChecks[i]
		if entry.check != nil {
			source := partDir(t, dir, entry.part)
			if sources[source].result == nil {
				r := openResult(t, source)
				sources[source] = chart{result: r, table: analysis.Tabulate(r)}
			}
			c = sources[source]
		}

		c.name = name
		c.rows = readRows(t, file)
		c.svg = reporttest.Read(t, strings.TrimSuffix(file, ".csv")+".svg")
		c.checkUnits()
		c.checkBoundsAreDrawn()
		if entry.check != nil {
			entry.check(&c)
		}
		problems = append(problems, c.problems...)
		patterns = append(patterns, entry.pattern)
	}
	return problems, patterns
}

// partDir returns the directory of a part if dir is an overview, and otherwise dir.
func partDir(t *testing.T, dir, part string) string {
	t.Helper()
	if !overview.Is(dir) {
		return dir
	}
	index, err := overview.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, index.Find(dir, part))
}

func openResult(t *testing.T, dir string) *result.Result {
	t.Helper()
	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func readRows(t *testing.T, file string) (rows []chartRow) {
	t.Helper()
	lines, err := csv.NewReader(strings.NewReader(reporttest.Read(t, file))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range lines[1:] {
		row := chartRow{}
		for i, column := range lines[0] {
			row[column] = line[i]
		}
		rows = append(rows, row)
	}
	return rows
}

var (
	unitInName = regexp.MustCompile(`(^|_)(us|ms|s|per_s|per_hour)$`)
	// unitless lists the columns that hold counts, fractions, identifiers or names.
	unitless = strings.Fields("arm series system window panel metric run trial rank node peer term n operations " +
		"log_entries proposers quantile share_of_trials ratio")
	// unitColumns names, for each other column, the columns that may hold its unit.
	unitColumns = map[string][]string{
		"x": {"x_unit"}, "y": {"y_unit"}, "low": {"y_unit", "ratio"}, "high": {"y_unit", "ratio"},
		"time": {"x_unit", "time_unit"}, "value": {"unit"}, "from": {"unit"}, "to": {"unit"},
		"goodput_low": {"goodput_unit"}, "goodput_median": {"goodput_unit"}, "goodput_high": {"goodput_unit"},
	}
)

// checkUnits checks that the CSV file states the unit of each number.
func (c *chart) checkUnits() {
	lacking := map[string]bool{}
	for _, row := range c.rows {
		for column := range row {
			stated := slices.ContainsFunc(unitColumns[column], func(unit string) bool { return row[unit] != "" })
			if row.number(column) != 0 && !stated && !unitInName.MatchString(column) && !slices.Contains(unitless, column) {
				lacking[column] = true
			}
		}
	}
	c.want(len(lacking) == 0, "the columns %v have no unit", slices.Sorted(maps.Keys(lacking)))
}

// checkBoundsAreDrawn checks that the picture names each kind of bound that the CSV file has.
func (c *chart) checkBoundsAreDrawn() {
	picture := withoutTags(c.svg)
	for _, bound := range []result.Limit{result.AtLeast, result.AtMost} {
		listed := slices.ContainsFunc(c.rows, func(row chartRow) bool {
			return slices.ContainsFunc([]string{"bound", "x_bound", "y_bound", "p50_bound", "p99_bound"},
				func(column string) bool { return row[column] == string(bound) })
		})
		c.want(!listed || strings.Contains(picture, string(bound)+" bound"), "the picture has no %s bound", bound)
	}
}

// withoutFailover makes the first trial of the first arm end without a failover, and disturbs those of the second.
func withoutFailover(s *result.Summary, trials *[]result.Trial) {
	i := slices.IndexFunc(*trials, func(t result.Trial) bool { return t.Kind == faultkind.LeaderKill })
	(*trials)[i].NoFailoverMs = 7000
	s.Arms[1].Faults[0].Disturbed = true
}

// The generated results lack some charts. Together with these fixtures, they must use every check.
func TestEveryKindOfChartAgreesWithTheTable(t *testing.T) {
	t.Parallel()
	trials := func(more ...string) func(string) error {
		o := reporttest.Small()
		o.More = more
		o.Runs = 2
		o.Amend = withoutFailover
		return func(dir string) error { return resulttest.Write(dir, o) }
	}
	bounded := resulttest.SaturationOptions{LateGenerator: true}

	used := map[string]bool{}
	for name, write := range map[string]func(string) error{
		"one fault":  trials(),
		"two faults": trials(faultkind.LeaderPause),
		"closed":     func(dir string) error { return resulttest.WriteClosed(dir, resulttest.ClosedOptions{}) },
		"course":     func(dir string) error { return resulttest.WriteCourse(dir, resulttest.CourseOptions{}) },
		"exchange":   func(dir string) error { return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{Busy: true}) },
		"saturation": func(dir string) error { return resulttest.WriteSaturation(dir, bounded) },
		"overview":   reporttest.Overview{Search: bounded}.Write,
		"curves":     reporttest.NewRandomOverview(0).Write,
		"deployment": reporttest.NewRandomOverview(1).Write,
	} {
		dir := reporttest.Write(t, write)
		reporttest.Render(t, dir)
		withParts, _ := filepath.Glob(filepath.Join(dir, "..", "*"))
		for _, dir := range withParts {
			problems, patterns := checkCharts(t, dir)
			if len(problems) > 0 {
				t.Errorf("%s:\n%s", name, strings.Join(problems, "\n"))
			}
			for _, pattern := range patterns {
				used[pattern] = true
			}
		}
	}

	for _, c := range chartChecks {
		if c.check != nil && !used[c.pattern] {
			t.Errorf("no fixture has the chart %s", c.pattern)
		}
	}
}

func TestChartCheckFindsEachKindOfDisagreement(t *testing.T) {
	t.Parallel()
	dir := reporttest.Write(t, func(dir string) error {
		return resulttest.WriteExchange(dir, resulttest.ExchangeOptions{Busy: true})
	})
	reporttest.Render(t, dir)
	figures := filepath.Join(dir, result.ReportDir, "figures")

	for _, c := range []struct{ file, pattern, replacement, want string }{
		{"round-trip.csv", `,64,`, ",64,1", "chart round-trip: got"},
		{"round-trip.csv", `,us,`, ",,", "have no unit"},
		{"there-and-back.csv", `(?m)^.*,1,.*\n`, "", "want the runs"},
		{"lane-isolation.csv", `upper`, "", "chart lane-isolation: got"},
		{"lane-isolation.svg", `upper`, "", "the picture has no upper bound"},
		{"new.csv", `^$`, "arm\n", "no entry in chartChecks"},
	} {
		file := filepath.Join(figures, c.file)
		original, _ := os.ReadFile(file) // the last one does not exist
		edited := regexp.MustCompile(c.pattern).ReplaceAll(original, []byte(c.replacement))
		if err := os.WriteFile(file, edited, 0o600); err != nil {
			t.Fatal(err)
		}

		problems, _ := checkCharts(t, dir)
		reporttest.Contains(t, strings.Join(problems, "\n"), c.want)
		if err := os.WriteFile(file, original, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
