package analysis

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// AllPoints is the [Key.At] value for a metric's geometric mean across the load levels that all arms (benchmark
// configurations) measured.
const AllPoints = "all"

// acrossPoints returns a series of geometric means for each metric that has several load levels. Load levels in the
// same run use the same processes and are not independent, so each run contributes one value.
func acrossPoints(r *result.Result, axes []string, all []*series) (pooled []*series) {
	for _, name := range []string{metric.Throughput, metric.ServiceP50} {
		points := slices.DeleteFunc(slices.Clone(all), func(s *series) bool {
			return s.Name != name || !strings.Contains(s.At, "=")
		})
		if len(points) == 0 {
			continue
		}

		arms := slices.MaxFunc(points, func(a, b *series) int { return len(a.arms) - len(b.arms) }).arms
		points = slices.DeleteFunc(points, func(s *series) bool { return !slices.Equal(s.arms, arms) })
		if len(points) < 2 {
			continue
		}

		mean := &series{Key: Key{name, AllPoints}, arms: arms}
		for i, arm := range arms {
			means := map[Key]float64{}
			center := 0.0
			for _, s := range points {
				means[s.Key] = math.Log(s.cells[i].Mean())
				center += means[s.Key] / float64(len(points))
			}

			cell := stats.Cell{Levels: points[0].cells[i].Levels}
			for round, run := range metricsByRun(r, arm) {
				// Average the deviations from each load level's mean, so that a run that lacks a level stays comparable.
				sum := 0.0
				n := 0.0
				for _, m := range run {
					if typical, ok := means[withoutAxes(m.Key, axes)]; ok {
						sum = sum + math.Log(m.Mean()) - typical
						n++
					}
				}

				if n == 0 {
					continue
				}

				cell.Values = append(cell.Values, math.Exp(center+sum/n))
				if first := points[0].cells[i]; first.Rounds != nil {
					cell.Rounds = append(cell.Rounds, round+1)
					cell.Final = first.Final
					cell.Stopping = first.Stopping
				}
			}

			mean.cells = append(mean.cells, cell)
		}

		pooled = append(pooled, mean)
	}

	return pooled
}

// metricsByRun returns the metrics of an arm's load levels, separately for each run.
func metricsByRun(r *result.Result, name string) (runs [][]Metric) {
	arm := &r.Summary.Arms[slices.IndexFunc(r.Summary.Arms, func(a result.Arm) bool { return a.Name == name })]
	closed := arm.ClosedRuns
	if len(closed) == 0 {
		closed = [][]result.ClosedPoint{arm.Closed}
	}

	for _, points := range closed {
		runs = append(runs, Metrics(&result.Result{}, &result.Arm{Closed: points}))
	}
	rows := map[int][]result.ExchangeRow{}
	for _, row := range rowsOf(r, name) {
		rows[row.Run] = append(rows[row.Run], row)
	}

	for _, run := range slices.Sorted(maps.Keys(rows)) {
		runs = append(runs, WholeMetrics(&result.Result{Exchange: rows[run]}, &result.Arm{Name: name}))
	}
	return runs
}

// among returns a copy of the series with only the arms for which keep returns true.
func (s *series) among(keep func(arm string) bool) *series {
	kept := &series{Key: s.Key}
	for i, arm := range s.arms {
		if keep(arm) {
			kept.arms, kept.cells = append(kept.arms, arm), append(kept.cells, s.cells[i])
		}
	}
	return kept
}
