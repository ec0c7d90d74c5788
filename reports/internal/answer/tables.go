package answer

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// armsTable has a row for each arm, with its values and its ratio to the best of its alternatives in the metric main.
func armsTable(s *model.Study, metrics []analysis.Key, main analysis.Key) *table.Table {
	t := format.Table(caption(s, main), 1, armColumn(s))
	for _, key := range metrics {
		t.Columns = append(t.Columns, table.Column{Name: MetricLabel(s, key)})
	}
	t.Columns = append(t.Columns, table.Column{Name: "ratio"}, table.Column{Name: "outcome", Text: true})

	for _, group := range alternatives(s) {
		r := rank(s, main, group)
		for _, name := range group {
			arm := s.Results.Arm(name)
			values, undisturbed := valueCells(arm, metrics)
			t.Add(slices.Concat([]table.Cell{table.Of(s.Calls.Of(name))}, values, ratioCells(r, arm))...)
			if undisturbed != nil {
				header := table.Of(s.Calls.Of(name) + ", undisturbed time only")
				t.Add(slices.Concat([]table.Cell{header}, undisturbed, []table.Cell{empty(), empty()})...)
			}
		}
	}
	return t
}

func empty() table.Cell { return table.Cell{Tone: table.Missing, Blank: true} }

func armColumn(s *model.Study) string {
	if s.Calls.Axis == "arm" {
		return "setting"
	}
	return s.Calls.Axis
}

// caption says what the values and the ratios are.
func caption(s *model.Study, main analysis.Key) string {
	var counts []int
	for _, arm := range s.Results.Arms {
		if v, ok := arm.Value(main.Name, main.At); ok && arm.Status.Quotable() {
			counts = append(counts, len(v.Runs))
		}
	}

	sample := format.Plural(slices.Max(counts), sampleNoun(main))
	if fewest := slices.Min(counts); fewest < slices.Max(counts) {
		sample = strconv.Itoa(fewest) + " to " + sample
	}
	if slices.Max(counts) > 1 {
		sample = "Geometric means of " + sample
	}
	return fmt.Sprintf("%s. The ratio is that of the %s, with its 95%% confidence interval.", sample, MetricLabel(s, main))
}

// valueCells returns an arm's values. undisturbed has those without the time in which the host was busy, and is nil
// unless one of them differs materially.
func valueCells(arm result.TableArm, metrics []analysis.Key) (values, undisturbed []table.Cell) {
	differs := false
	for _, key := range metrics {
		cell := format.Missing()
		quiet := empty()
		if v, ok := arm.Value(key.Name, key.At); ok && arm.Status.Quotable() {
			cell = format.ValueCell(v)
			if v.UndisturbedDiffers() {
				quiet = format.ValueCell(result.Value{Value: v.Undisturbed, Unit: v.Unit})
				differs = true
			}
		}
		values = append(values, cell)
		undisturbed = append(undisturbed, quiet)
	}

	if !differs {
		return values, nil
	}
	return values, undisturbed
}

// ratioCells returns the ratio of an arm to the best of a ranking, and the outcome. The status of an arm that is not ok
// replaces the outcome.
func ratioCells(r ranking, arm result.TableArm) []table.Cell {
	ratio := empty()
	outcome := empty()
	if len(r.arms) > 0 {
		if found, ok := r.ratio(arm.Name); ok {
			ratio = format.RatioCell(found.Estimate)
			outcome = table.Of(found.Outcome)
		} else if arm.Name == r.arms[0] {
			ratio = table.Of("1")
			outcome = table.Of("reference")
		}
	}

	if arm.Status != result.StatusOK {
		outcome = table.Cell{Text: string(arm.Status), Tone: table.Bad}
	}
	return []table.Cell{ratio, outcome}
}

// Ratios lists the ratios of the result's table for which keep returns true, with the values that they divide.
func Ratios(s *model.Study, caption string, keep func(result.Ratio) bool) *table.Table {
	t := format.Table(caption, 3, "metric", "A", "B", "value of A", "value of B", "B ÷ A", "outcome for B")
	for _, r := range s.Results.Ratios {
		if !keep(r) {
			continue
		}

		key := analysis.Key{Name: r.Metric, At: r.At}
		from, _ := s.Results.Arm(r.From).Value(r.Metric, r.At)
		to, _ := s.Results.Arm(r.To).Value(r.Metric, r.At)
		outcome := stats.Rule{}.Describe(analysis.Comparison(r.Estimate), sampleNoun(key))
		t.Add(table.Of(MetricLabel(s, key)), table.Of(s.Calls.Of(r.From)), table.Of(s.Calls.Of(r.To)),
			format.ValueCell(from), format.ValueCell(to), format.RatioCell(r.Estimate), table.Of(outcome))
	}
	return t
}
