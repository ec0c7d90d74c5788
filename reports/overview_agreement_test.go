package reports_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
)

// overviewAgreement compares the first screen of an overview with the tables of its parts.
type overviewAgreement struct {
	agreement
	parts map[string]*result.Table
	cells int // the number of checked cells
}

func TestEveryOverviewAgreesWithItsTables(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*seeds, race.Pick(8, 2)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			a, dir, markdown := generateOverview(t, uint64(seed))
			charts, _ := checkCharts(t, dir)
			if problems := append(a.check(markdown), charts...); len(problems) > 0 {
				t.Errorf("%s\n\n%s", strings.Join(problems, "\n"), markdown)
			}
		})
	}
}

func TestOverviewAgreementFailsIfACellHasAnotherEstimate(t *testing.T) {
	t.Parallel()
	for seed := range uint64(2) {
		a, _, markdown := generateOverview(t, seed)
		a.check(markdown)
		if a.cells < 10 {
			t.Errorf("seed %d: checked %d cells, want at least 10:\n%s", seed, a.cells, markdown)
		}

		firstTime := regexp.MustCompile(`(?s)^(.*?\| +)(\d[\d.]* [µm]?s +\|)`)
		for _, prefix := range []string{"1", "≤ "} {
			if len(a.check(firstTime.ReplaceAllString(markdown, "${1}"+prefix+"${2}"))) == 0 {
				t.Errorf("seed %d: got no disagreement after putting %q before a value", seed, prefix)
			}
		}
	}
}

// generateOverview writes and renders a random overview. It returns its directory and its first screen.
func generateOverview(t *testing.T, seed uint64) (a *overviewAgreement, dir, markdown string) {
	t.Helper()
	random := reporttest.NewRandomOverview(seed)
	dir = reporttest.Write(t, random.Write)
	markdown = reporttest.Read(t, reporttest.Render(t, dir).Markdown)
	markdown, _, _ = strings.Cut(strings.NewReplacer("\\", "", "**", "", "\u00a0", " ").Replace(markdown), "\n## ")

	a = &overviewAgreement{parts: map[string]*result.Table{}}
	for name, part := range random.Parts {
		a.Random, a.table = part, analysis.Tabulate(openResult(t, partDir(t, dir, name)))
		a.parts[name] = a.table
		if a.checkTable(); len(a.problems) > 0 {
			t.Fatalf("%s: %v", name, a.problems)
		}
	}
	return a, dir, markdown
}

// check returns the disagreements of a first screen.
func (a *overviewAgreement) check(markdown string) []string {
	a.output, a.problems, a.cells = "overview", nil, 0
	for _, text := range captures(`\n((?:\|[^\n]*\n)+)`, markdown) {
		var cells [][]string
		for line := range strings.Lines(text) {
			row := strings.Split(strings.Trim(line, "|\n"), "|")
			for i := range row {
				row[i] = oneLine(row[i])
			}
			cells = append(cells, row)
		}

		for _, row := range cells[2:] {
			for i, column := range cells[0][1:] {
				if cells[0][0] == "metric" {
					a.checkTransportCell(row[0], column, row[i+1])
				} else {
					a.checkRegionCell(row[0], column, row[i+1])
				}
			}
		}
	}

	a.checkTitle(capture(`^# ([^\n]*)`, markdown))
	return a.problems
}

// source returns the table of the part that has the metric with a label, and the metric's key.
func (a *overviewAgreement) source(label string) (*result.Table, analysis.Key) {
	has := func(word string) bool { return strings.Contains(label, word) }
	statistic := capture(`(p\d\d)`, label)
	switch {
	case has("outage"):
		return a.parts[overview.Standard], analysis.Key{Name: metric.Outage, At: faultkind.LeaderKill}
	case has("throughput"):
		levels := a.parts[overview.Capacity].Arms[0].Values
		if _, ok := (result.TableArm{Values: levels}).Value(metric.Throughput, analysis.BestLevel); ok {
			return a.parts[overview.Capacity], analysis.Key{Name: metric.Throughput, At: analysis.BestLevel}
		}
		return a.parts[overview.Capacity], analysis.Key{Name: metric.Throughput, At: levels[0].At}
	case has("commit"):
		return a.parts[overview.Latency], analysis.Key{Name: "commit." + statistic}
	case has("write"):
		return a.parts[overview.Latency], analysis.Key{Name: "write_response." + statistic}
	default:
		return a.parts[overview.Latency], analysis.Key{Name: "response." + statistic}
	}
}

// checkTransportCell checks a cell of the table with a row per metric, and a column per transport or ratio.
func (a *overviewAgreement) checkTransportCell(label, column, cell string) {
	table, key := a.source(label)
	arm := func(name string) result.TableArm { return table.Arm("transport=" + strings.ToLower(name)) }

	dividend, divisor, isRatio := strings.Cut(column, " ÷ ")
	switch {
	case isRatio && cell == "":
	case isRatio && strings.Contains(label, "undisturbed"):
		a.want(cell == "n/a", "got the ratio %q of undisturbed values", cell)
	case isRatio:
		r, ok := table.Ratio(key.Name, key.At, arm(divisor).Name, arm(dividend).Name)
		if ratio, outcome, _ := strings.Cut(cell, "] "); a.want(ok, "got %q, but the table has no ratio of %s", cell, key) {
			a.wantRatio(ratio, r)
			a.want(outcome == "" || outcome == r.Outcome, "got %q, want the outcome %s", cell, r.Outcome)
		}
	case strings.Contains(label, "undisturbed"):
		a.wantUndisturbed(cell, arm(column), key)
	default:
		a.wantValueOrStatus(cell, arm(column), key)
	}
}

// checkRegionCell checks a cell of the table that has a row for each region. It skips that of the round trips.
func (a *overviewAgreement) checkRegionCell(label, column, cell string) {
	region := wordPattern.FindString(label)
	arm := a.parts[overview.Regions].Arm("leader=" + region)
	key := analysis.Key{Name: "write_response." + capture(`(p\d\d)`, column)}
	if strings.Contains(column, "outage") {
		arm = a.parts[overview.RegionLoss].Arm("lost_region=" + region)
		key = analysis.Key{Name: metric.Outage, At: faultkind.RegionLoss}
	} else if !strings.HasPrefix(column, "leader here") {
		return
	}

	if strings.Contains(label, "undisturbed") {
		a.wantUndisturbed(cell, arm, key)
	} else {
		a.wantValueOrStatus(cell, arm, key)
	}
}

func (a *overviewAgreement) wantValueOrStatus(cell string, arm result.TableArm, key analysis.Key) {
	a.cells++
	if _, ok := arm.Value(key.Name, key.At); ok && arm.Status.Quotable() || arm.Status == result.StatusOK {
		value, undisturbed, stated := strings.Cut(strings.TrimSuffix(cell, ")"), " (undisturbed: ")
		if stated {
			a.wantUndisturbed(undisturbed, arm, key)
		}
		a.wantValue(value, arm, key)
	} else {
		a.want(cell == string(arm.Status), "%s: got %q for %s, want %s", arm.Name, cell, key, arm.Status)
	}
}

// checkTitle checks that each time in a title is a value of a part, with its mark.
func (a *overviewAgreement) checkTitle(title string) {
	var values []result.Value
	for _, table := range a.parts {
		for _, arm := range table.Arms {
			if arm.Status.Quotable() {
				values = append(values, arm.Values...)
			}
		}
	}

	for _, text := range captures(`((?:[≥≤] )?\d[\d,.]* [µm]?s)\b`, title) {
		p := parsePrinted(text)
		shown := func(v result.Value) bool {
			return (p.rounds(v.Value) && p.bound == v.Bound) || (v.UndisturbedDiffers() && p.rounds(v.Undisturbed))
		}
		a.want(slices.ContainsFunc(values, shown), "%q in the title is not a value of a part", text)
	}
}
