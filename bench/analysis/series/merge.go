package series

import (
	"math"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/internal/stats"
)

// Total sums up the operations of several intervals.
type Total struct {
	OK, NotOK int64
	Us        int64 // the measured time
	SlowestUs int64

	responses *hdrhistogram.Histogram
}

// Merge returns the total of intervals from [Read].
func Merge(intervals []Interval) Total {
	t := Total{responses: NewHistogram()}
	for k := range intervals {
		i := &intervals[k]
		i.responses.MergeInto(t.responses)
		t.NotOK, t.Us, t.SlowestUs = t.NotOK+i.NotOK, t.Us+i.Us(), max(t.SlowestUs, i.Slowest.Us())
	}
	t.OK = t.responses.TotalCount()
	return t
}

// Quantile returns a response time in microseconds. Unsuccessful operations rank above all others, so the result is
// +Inf if the quantile falls among them. It is NaN if there are too few operations.
func (t Total) Quantile(q float64) float64 {
	n := int(t.OK + t.NotOK)
	rank := stats.Rank(n, q)
	switch {
	case n < stats.MinSample(q):
		return math.NaN()
	case int64(rank) > t.OK:
		return math.Inf(1)
	}
	// The histogram rounds up, so a quantile could exceed the maximum.
	return float64(min(t.SlowestUs, t.responses.ValueAtQuantile(100*float64(rank)/float64(t.OK))))
}

// PerS converts a number of operations to a rate. It is NaN for less than a second, such as the last interval of a run.
func (t Total) PerS(n int64) float64 {
	if t.Us < 1e6 {
		return math.NaN()
	}
	return 1e6 * float64(n) / float64(t.Us)
}

// Split divides items into n consecutive parts whose lengths differ by at most one. It omits empty parts.
func Split[T any](items []T, n int) (parts [][]T) {
	n = min(n, len(items))
	for i := range n {
		parts = append(parts, items[i*len(items)/n:(i+1)*len(items)/n])
	}
	return parts
}

// Runs divides the intervals of an arm by run.
func Runs(intervals []Interval) (runs [][]Interval) {
	from := 0
	for i := range intervals {
		if i+1 == len(intervals) || intervals[i+1].Run != intervals[i].Run {
			runs = append(runs, intervals[from:i+1])
			from = i + 1
		}
	}
	return runs
}
