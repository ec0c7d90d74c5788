package result

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
)

// ClosedMedians returns the median of each metric over the runs, for each number of proposers and payload size. It
// omits disturbed runs. If less than a quarter would remain, it uses all, and sets Disturbed.
func ClosedMedians(runs [][]ClosedPoint) []ClosedPoint {
	medians := closedMedians(undisturbedClosed(runs))
	if tooFewUndisturbed(runs) {
		for i := range medians {
			medians[i].Disturbed = true
		}
	}
	return medians
}

func closedMedians(runs [][]ClosedPoint) (medians []ClosedPoint) {
	for _, level := range stats.ByLevel(runs) {
		medians = append(medians, closedMedian(level))
	}
	return medians
}

// closedMedian summarizes the runs of one level. The counts belong to the runs with the median throughput.
func closedMedian(level []ClosedPoint) ClosedPoint {
	slices.SortStableFunc(level, func(a, b ClosedPoint) int { return cmp.Compare(a.PerS, b.PerS) })
	p := level[(len(level)-1)/2]
	p.Regions = nil
	if p.PerS == 0 {
		return p // half of the runs committed nothing, so there are no latencies
	}

	if len(level)%2 == 0 {
		next := level[len(level)/2]
		p.Connections.Add(next.Connections)
		p.N = (p.N + next.N) / 2
		p.Failed = max(p.Failed, next.Failed)
		p.Failure = cmp.Or(p.Failure, next.Failure)
	}

	for _, f := range metric.Closed.Fields() {
		median := majorityMedian(level, func(run *ClosedPoint) (float64, bool) {
			v, ok := f.Value(run)
			return v, ok && (run.PerS > 0 || f.Name == metric.Throughput)
		})
		switch v := f.Pointer(&p).(type) {
		case *float64:
			*v = *cmp.Or(median, new(0.0))
		case **float64:
			*v = median
		}
	}

	for v, of := range map[*float64]func(*ClosedPoint) float64{
		&p.GeneratorCPUUsPerOp: func(run *ClosedPoint) float64 { return run.GeneratorCPUUsPerOp },
		&p.Unsent:              func(run *ClosedPoint) float64 { return run.Unsent },
		&p.Background:          func(run *ClosedPoint) float64 { return run.Background },
	} {
		*v = *majorityMedian(level, func(run *ClosedPoint) (float64, bool) { return of(run), true })
	}
	return p
}

// majorityMedian returns the median over the runs. A run without a value committed too little to have one, so it
// ranks as the slowest. The median is nil unless most runs have a value.
func majorityMedian(level []ClosedPoint, of func(*ClosedPoint) (v float64, known bool)) *float64 {
	var values []float64
	for i := range level {
		if v, known := of(&level[i]); known {
			values = append(values, v)
		}
	}
	if 2*len(values) <= len(level) {
		return nil
	}

	slices.Sort(values)
	return new(stats.Median(values[(len(level)-1)/2 : len(level)/2+1]))
}

// OpenMedians returns the median of each latency over the runs, for each rate. Runs that did not sustain the rate rank
// as the slowest, because queueing dominates their latency. Omitting them would reward a system for its failures.
func OpenMedians(runs [][]OpenPoint) (medians []OpenPoint) {
	for _, level := range stats.ByLevel(runs) {
		medians = append(medians, openMedian(level))
	}
	return medians
}

// openMedian summarizes the runs of one rate. The counts belong to the run with the median p99.
func openMedian(level []OpenPoint) OpenPoint {
	p, _ := middleRuns(level, func(run OpenPoint) float64 { return run.P99Us })
	median := func(of func(OpenPoint) float64) float64 {
		low, high := middleRuns(level, of)
		p.Disturbed = p.Disturbed || low.Disturbed || high.Disturbed
		return stats.Between(of(low), of(high))
	}

	p.P50Us = median(func(run OpenPoint) float64 { return run.P50Us })
	p.P99Us = median(func(run OpenPoint) float64 { return run.P99Us })
	low, high := middleRuns(level, func(run OpenPoint) float64 { return -run.AchievedPerS })
	p.AchievedPerS = stats.Between(low.AchievedPerS, high.AchievedPerS)

	if slices.ContainsFunc(level, func(run OpenPoint) bool { return run.Held >= p.Held && run.P999Us == nil }) {
		p.P999Us = nil
	} else {
		p.P999Us = new(median(func(run OpenPoint) float64 { return *cmp.Or(run.P999Us, new(0.0)) }))
	}

	p.Runs = len(level)
	p.Held = 0
	p.Why = ""
	for _, run := range level {
		p.Held += run.Held
		p.Why = cmp.Or(p.Why, run.Why)
	}
	return p
}

// middleRuns returns the runs in the middle of the order by a value. They are the same run if the number of runs is
// odd, or if only the first sustained the rate.
func middleRuns(level []OpenPoint, of func(OpenPoint) float64) (low, high OpenPoint) {
	sorted := slices.SortedStableFunc(slices.Values(level), func(a, b OpenPoint) int {
		return cmp.Or(cmp.Compare(b.Held, a.Held), cmp.Compare(of(a), of(b)))
	})

	low = sorted[(len(sorted)-1)/2]
	high = sorted[len(sorted)/2]
	if low.Held != high.Held {
		return low, low
	}
	return low, high
}
