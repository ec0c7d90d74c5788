package steady

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
)

// heatColumnsMax is the maximum number of columns of a heat map.
const heatColumnsMax = 120

// heatCell identifies a cell of a heat map by its time interval and latency bucket.
type heatCell struct {
	from time.Duration
	step int
}

// heatMaps counts the operations of intervals.hlog by arm, time and latency.
func heatMaps(s *model.Study) ([]plot.HeatArm, error) {
	s.IntervalsRead = true
	end := time.Duration(0)
	width := time.Duration(0)
	counts := map[string]map[heatCell]int64{}
	without := map[string]map[time.Duration]int64{}
	for i, err := range s.Intervals() {
		if err != nil {
			return nil, err
		}

		end = max(end, i.To)
		width = max(width, i.To-i.From)
		if counts[i.Arm] == nil {
			counts[i.Arm], without[i.Arm] = map[heatCell]int64{}, map[time.Duration]int64{}
		}
		if i.Outcome != "ok" { // the file records failed operations at their deadline
			without[i.Arm][i.From] += i.Histogram.TotalCount()
			continue
		}

		for ns, count := range i.Histogram.ForEachBucket {
			us := max(1, float64(ns)/1e3)
			step := int(math.Floor(math.Log10(us)*plot.HeatStepsPerDecade + 1e-9))
			counts[i.Arm][heatCell{i.From, step}] += count
		}
	}

	if end == 0 || width == 0 {
		return nil, nil
	}

	column := width * time.Duration(math.Ceil(float64(end)/float64(width)/heatColumnsMax))
	var arms []plot.HeatArm
	for _, a := range s.Arms {
		if len(counts[a.Name]) > 0 {
			arms = append(arms, heatOf(a, counts[a.Name], without[a.Name], column))
		}
	}
	return arms, nil
}

// heatOf merges an arm's intervals into columns of the given width.
func heatOf(
	a *model.Arm, intervals map[heatCell]int64, without map[time.Duration]int64, column time.Duration,
) plot.HeatArm {
	counts := map[heatCell]int64{}
	heat := plot.HeatArm{Label: a.Label, Measured: seconds(a.Spans), Faults: faultMarks(a)}
	for at, count := range intervals {
		counts[heatCell{at.from.Truncate(column), at.step}] += count
		heat.N += count
	}

	gone := map[time.Duration]int64{}
	for from, count := range without {
		if count > 0 {
			gone[from.Truncate(column)] += count
			heat.N += count
		}
	}

	for _, from := range slices.Sorted(maps.Keys(gone)) {
		heat.Unanswered = append(heat.Unanswered, plot.HeatCell{
			FromS: from.Seconds(),
			ToS:   (from + column).Seconds(),
			Count: gone[from],
		})
	}

	for at, count := range counts {
		heat.Cells = append(heat.Cells, plot.HeatCell{
			FromS:  at.from.Seconds(),
			ToS:    (at.from + column).Seconds(),
			LowUs:  math.Pow(10, float64(at.step)/plot.HeatStepsPerDecade),
			HighUs: math.Pow(10, float64(at.step+1)/plot.HeatStepsPerDecade),
			Count:  count,
		})
	}

	slices.SortFunc(heat.Cells, func(x, y plot.HeatCell) int {
		return cmp.Or(cmp.Compare(x.FromS, y.FromS), cmp.Compare(x.LowUs, y.LowUs))
	})
	return heat
}

func heatFigure(s *model.Study) (page.Block, error) {
	arms, err := heatMaps(s)
	if len(arms) == 0 {
		return nil, err
	}
	return page.Figure{
		Figure: plot.LatencyHeatMap("latency-heat-map", arms),
		Apart:  s.HasManyArms(),
		Caption: "Response time of every operation by its intended start. The shade is the number of operations per cell, " +
			"on one log scale for all panels. Operations without a response are marked at the top.",
	}, nil
}
