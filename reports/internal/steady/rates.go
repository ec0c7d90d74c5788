package steady

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/lookup"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// RateMetrics lists the response times at each rate of a load with steps, beginning with the highest rate.
func RateMetrics(s *model.Study) (keys []analysis.Key) {
	var rates []float64
	for _, a := range s.Arms {
		rates = append(rates, analysis.StepRates(&a.Arm)...)
	}
	slices.Sort(rates)

	for _, rate := range slices.Backward(slices.Compact(rates)) {
		at := analysis.AtRate(rate)
		keys = append(keys, analysis.Key{Name: metric.ResponseP50, At: at}, analysis.Key{Name: metric.ResponseP99, At: at})
	}
	return keys
}

// RateHeadline is [Headline] for each rate of a load with steps.
func RateHeadline(s *model.Study) *table.Table {
	t := s.Table("Steady state at each rate. The steps of a rate are pooled within each run, and the values are "+
		"geometric means of the runs.", 0, "offered", "p50", "p99", "errors")
	for _, a := range s.Arms {
		for _, rate := range analysis.StepRates(&a.Arm) {
			var errors int64
			for i := range a.SteadyRates {
				if a.SteadyRates[i].RatePerS == rate {
					errors += a.SteadyRates[i].NotOK
				}
			}

			at := func(name string) table.Cell {
				return lookup.Cell(lookup.Value(s, a, analysis.Key{Name: name, At: analysis.AtRate(rate)}))
			}
			a.Row(t, format.RateCell(rate), at(metric.ResponseP50), at(metric.ResponseP99), format.Bad(errors))
		}
	}
	return t
}
