package series

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"
)

// A trend is judged on Blocks consecutive parts of a run, because neighboring intervals are not independent.
const (
	Blocks = 10
	// blockMin is the minimum number of intervals in a block.
	blockMin = 3
	// kendallMin is the Mann-Kendall statistic that ten independent values reach with a probability below 1%.
	kendallMin = 29
	// ChangeMin is the smallest change that counts as a trend, as a fraction of the median block.
	ChangeMin = 0.1
	// FillShare is the initial fraction of a period in which a step of memory is attributed to caches that fill.
	FillShare = 0.25
	// FillTimeMax limits that initial time in a long period.
	FillTimeMax = 15 * time.Minute
)

// Trend describes how a quantity changed during a run.
type Trend struct {
	Span
	First, Last float64 // the values of the first and the last block
	Direction   int     // 1 if it rose, -1 if it fell, 0 if no trend was detected
	Step        *Step   // nil unless the change is a step
}

// Trends are those of one run. A trend is absent if there are too few data to judge it.
type Trends struct {
	Latency map[float64]Trend // by quantile, outside of faults
	Memory  map[uint64]Trend  // by node, in its longest time without a restart or a change of role
}

// TrendsOf returns the trends of a run's memory use, and of the given quantiles of its response time.
func TrendsOf(run []Interval, quantiles ...float64) Trends {
	all := Trends{Latency: map[float64]Trend{}, Memory: map[uint64]Trend{}}
	faultFree := slices.DeleteFunc(slices.Clone(run), func(i Interval) bool { return i.Faulty() })
	for _, q := range quantiles {
		if t, ok := trendOf(faultFree, 0, func(block []Interval) float64 { return Merge(block).Quantile(q) }); ok {
			all.Latency[q] = t
		}
	}

	for _, id := range NodeIDs(run) {
		if t, ok := trendOf(longestInOneRole(run, id), FillShare, func(block []Interval) float64 {
			var bytes []float64
			for k := range block {
				bytes = append(bytes, float64(block[k].Node(id).MemoryBytes))
			}
			return median(bytes)
		}); ok {
			all.Memory[id] = t
		}
	}

	return all
}

// trendOf applies the Mann-Kendall test to the blocks, and estimates the change with the Theil-Sen slope. Neither
// reacts to a single unusual block, such as the first one, in which caches fill. That test misses most steps, which
// are therefore detected separately, without the initial fillShare of the period.
func trendOf(intervals []Interval, fillShare float64, value func([]Interval) float64) (t Trend, ok bool) {
	if len(intervals) < Blocks*blockMin {
		return t, false
	}

	var values []float64
	kendall := 0
	for _, block := range Split(intervals, Blocks) {
		v := value(block)
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return t, false
		}
		for _, earlier := range values {
			if v > earlier {
				kendall++
			} else if v < earlier {
				kendall--
			}
		}
		values = append(values, v)
	}

	t.Span = Span{intervals[0].FromUs, intervals[len(intervals)-1].ToUs}
	t.First, t.Last = values[0], values[Blocks-1]
	switch change := slopeOf(values) * (Blocks - 1) / median(values); {
	case kendall >= kendallMin && change >= ChangeMin:
		t.Direction = 1
	case kendall <= -kendallMin && change <= -ChangeMin:
		t.Direction = -1
	}

	filledUs := t.FromUs + min(int64(fillShare*float64(t.Us())), FillTimeMax.Microseconds())
	for len(intervals) > 0 && intervals[0].FromUs < filledUs {
		intervals = intervals[1:]
	}

	t.Step = stepOf(intervals, value, t.Direction != 0)
	if t.Step != nil {
		t.Direction = cmp.Compare(t.Step.After, t.Step.Before)
	}
	return t, true
}

// longestInOneRole returns the longest sequence of intervals in which a node had the same process and the same role.
// A leader needs more memory than a follower, so an election would look like a trend.
func longestInOneRole(run []Interval, id uint64) (longest []Interval) {
	from := 0
	leads := false
	for k := range run {
		pid := run[k].Node(id).PID
		led := leads
		for _, a := range run[k].Activities {
			if a.Kind == Election {
				leads = a.Node == id
			}
		}
		if pid != run[from].Node(id).PID || leads != led {
			from = k
		}
		if pid != 0 && k+1-from > len(longest) {
			longest = run[from : k+1]
		}
	}

	return longest
}

// Node returns the state of a node, or the zero value if it was not measured.
func (i *Interval) Node(id uint64) Node {
	if at := slices.IndexFunc(i.Nodes, func(n Node) bool { return n.ID == id }); at >= 0 {
		return i.Nodes[at]
	}
	return Node{}
}

// NodeIDs returns the nodes that were measured in any interval, in order.
func NodeIDs(intervals []Interval) []uint64 {
	ids := map[uint64]bool{}
	for k := range intervals {
		for _, n := range intervals[k].Nodes {
			ids[n.ID] = true
		}
	}
	return slices.Sorted(maps.Keys(ids))
}
