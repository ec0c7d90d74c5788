package analysis

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// AllPoints is the [Key.At] value for a metric's geometric mean across the load levels that all arms (benchmark
// configurations) measured.
const AllPoints = "all"

// acrossPoints returns a series of geometric means for each metric that has several load levels. Load levels in the
// same run use the same processes and are not independent, so each run contributes one value.
func acrossPoints(all []*series) (pooled []*series) {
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
		for i := range arms {
			mean.cells = append(mean.cells, meanOfLevels(points, i))
		}

		pooled = append(pooled, mean)
	}

	return pooled
}

// meanOfLevels returns the geometric mean over the load levels for each run of one arm. It averages the deviations from
// each level's mean, so that a run that lacks a level stays comparable.
func meanOfLevels(levels []*series, arm int) stats.Cell {
	center := 1.0
	deviations := map[int][]float64{} // factors, by run
	for _, s := range levels {
		v := s.values[arm]
		typical := v.Sample.Mean()
		center *= math.Pow(typical, 1/float64(len(levels)))
		for i, run := range v.Runs {
			deviations[run] = append(deviations[run], v.PerRun[i]/typical)
		}
	}

	first := levels[0].cells[arm]
	cell := stats.Cell{Levels: first.Levels}
	for _, run := range slices.Sorted(maps.Keys(deviations)) {
		cell.Values = append(cell.Values, center*stats.Group{Values: deviations[run]}.Mean())
		if first.Rounds != nil {
			cell.Rounds = append(cell.Rounds, run)
			cell.Final = first.Final
			cell.Stopping = first.Stopping
		}
	}
	return cell
}

// among returns a copy of the series with only the arms for which keep returns true.
func (s *series) among(keep func(arm string) bool) *series {
	kept := &series{Key: s.Key}
	for i, arm := range s.arms {
		if keep(arm) {
			kept.arms, kept.cells = append(kept.arms, arm), append(kept.cells, s.cells[i])
			if s.values != nil {
				kept.values = append(kept.values, s.values[i])
			}
		}
	}
	return kept
}
