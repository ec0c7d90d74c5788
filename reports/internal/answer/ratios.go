package answer

import (
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// ratioCell marks a ratio that is only a bound, and has no interval that would say so.
func ratioCell(s *model.Study, r result.Ratio) table.Cell {
	cell := format.RatioCell(r.Estimate)
	if r.Low == nil && r.High == nil {
		cell.Text = format.Mark(boundOf(valuesOf(s, r))) + cell.Text
	}
	return cell
}

// valuesOf returns the values that a ratio divides.
func valuesOf(s *model.Study, r result.Ratio) (from, to result.Value) {
	from, _ = valueOf(s.Results.Arm(r.From), analysis.Key{Name: r.Metric, At: r.At})
	to, _ = valueOf(s.Results.Arm(r.To), analysis.Key{Name: r.Metric, At: r.At})
	return from, to
}

// valueOf returns an arm's value of a metric that has ratios. The error rate is the only such detail.
func valueOf(arm result.TableArm, key analysis.Key) (result.Value, bool) {
	if key.Name == metric.Errors {
		return arm.ValueOrDetail(key.Name, key.At)
	}
	return arm.Value(key.Name, key.At)
}

// Directed returns a ratio of the result's table in the direction that the first screen has for it: that of a.Arms, or
// else the higher value divided by the lower one.
func (a Answer) Directed(r result.Ratio) result.Ratio {
	invert := r.Ratio < 1
	for _, shown := range a.shown {
		samePair := (shown.From == r.From && shown.To == r.To) || (shown.From == r.To && shown.To == r.From)
		if samePair && shown.Metric == r.Metric && shown.At == r.At {
			invert = shown.From != r.From
		}
	}

	if invert {
		return r.Inverse()
	}
	return r
}

// Ratios lists the ratios of the result's table for which keep returns true, by metric, with the values that they
// divide.
func (a Answer) Ratios(s *model.Study, caption string, keep func(result.Ratio) bool) *table.Table {
	var keys []analysis.Key
	var legend format.Legend
	byMetric := map[analysis.Key][]result.Ratio{}
	for _, r := range s.Results.Ratios {
		if key := (analysis.Key{Name: r.Metric, At: r.At}); keep(r) && !ofUnsustainedRate(s, r) {
			if byMetric[key] == nil {
				keys = append(keys, key)
			}
			byMetric[key] = append(byMetric[key], a.Directed(r))

			from, to := valuesOf(s, r)
			from.Undisturbed, to.Undisturbed = 0, 0 // this table omits them
			legend.Add(MetricLabel(s, key), from)
			legend.Add(MetricLabel(s, key), to)
		}
	}

	t := format.Table(caption+definitions(keys), 3,
		"metric", "A", "B", "value of A", "value of B", "B ÷ A", "outcome for B")
	t.Columns[len(t.Columns)-1].Text = true
	legend.AddTo(t)
	for _, key := range keys {
		for _, r := range byMetric[key] {
			t.Add(pairCells(s, key, r)...)
		}
	}
	return t
}

// ofUnsustainedRate reports whether a ratio belongs to a point of a load curve that an arm did not carry. Its latency
// there measures only the length of a queue.
func ofUnsustainedRate(s *model.Study, r result.Ratio) bool {
	unsustained := func(v result.Value) bool { return v.Cause == result.ByOverload && v.Series.Supplement }
	from, to := valuesOf(s, r)
	return unsustained(from) || unsustained(to)
}

// pairCells returns a row of [Answer.Ratios].
func pairCells(s *model.Study, key analysis.Key, r result.Ratio) []table.Cell {
	from, to := valuesOf(s, r)
	outcome := stats.Rule{}.Describe(analysis.Comparison(r.Estimate), sampleNoun(key))
	if r.Unranked != "" {
		outcome += ": " + r.Unranked
	} else if r.Imprecise && stats.Outcome(r.Outcome) != stats.Inconclusive {
		outcome += ", but less precise than requested"
	}

	return []table.Cell{
		table.Of(MetricLabel(s, key)), table.Of(inWords(s.Calls.Of(r.From))), table.Of(inWords(s.Calls.Of(r.To))),
		table.Of(format.Value(from)), table.Of(format.Value(to)), ratioCell(s, r), table.Of(outcome),
	}
}
