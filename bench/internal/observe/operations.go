package observe

import (
	"iter"
	"maps"
	"math/bits"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// Ops streams the operations of a run that were in flight in [from, to), like [loadgen.Trace.Between]. A nil Ops has
// none.
type Ops func(from, to time.Duration) iter.Seq[*loadgen.Entry]

// OpsOf returns the Ops of entries, which must be sorted by intended start.
func OpsOf(entries []loadgen.Entry) Ops {
	return func(from, to time.Duration) iter.Seq[*loadgen.Entry] {
		return func(yield func(*loadgen.Entry) bool) {
			for i := range entries {
				if e := &entries[i]; inFlight(e, from, to) && !yield(e) {
					return
				}
			}
		}
	}
}

func inFlight(e *loadgen.Entry, from, to time.Duration) bool {
	return e.Intended < to && max(e.Intended, e.Done) >= from
}

// Concat joins the operations of consecutive loads.
func Concat(loads ...Ops) Ops {
	return func(from, to time.Duration) iter.Seq[*loadgen.Entry] {
		return func(yield func(*loadgen.Entry) bool) {
			for _, ops := range loads {
				for e := range ops.InFlight(from, to) {
					if !yield(e) {
						return
					}
				}
			}
		}
	}
}

// Where returns the operations that keep accepts.
func (ops Ops) Where(keep func(*loadgen.Entry) bool) Ops {
	return func(from, to time.Duration) iter.Seq[*loadgen.Entry] {
		return func(yield func(*loadgen.Entry) bool) {
			for e := range ops.InFlight(from, to) {
				if keep(e) && !yield(e) {
					return
				}
			}
		}
	}
}

// WithoutPreload returns the operations that are not writes of a preload.
func (ops Ops) WithoutPreload() Ops {
	return ops.Where(func(e *loadgen.Entry) bool { return e.Seq < loadgen.PreloadSeq })
}

// InFlight yields the operations that were in flight in [from, to).
func (ops Ops) InFlight(from, to time.Duration) iter.Seq[*loadgen.Entry] {
	if ops == nil {
		ops = OpsOf(nil)
	}
	return ops(from, to)
}

// All yields every operation.
func (ops Ops) All() iter.Seq[*loadgen.Entry] { return ops.InFlight(-loadgen.Forever, loadgen.Forever) }

// Due yields the operations that were scheduled in [from, to).
func (ops Ops) Due(from, to time.Duration) iter.Seq[*loadgen.Entry] {
	return ops.Where(func(e *loadgen.Entry) bool { return e.Intended >= from })(from, to)
}

// AnsweredShare returns the acknowledgements that arrived in [from, to), per operation that was due then.
func (ops Ops) AnsweredShare(from, to time.Duration) float64 {
	var due, answered float64
	for e := range ops.InFlight(from, to) {
		if e.Intended >= from && e.Intended < to {
			due++
		}
		if e.Outcome == loadgen.OK && e.Done >= from && e.Done < to {
			answered++
		}
	}
	if due == 0 {
		return 1
	}
	return answered / due
}

// Stats summarizes the window [from, to).
func (ops Ops) Stats(from, to time.Duration) loadgen.Stats { return ops.histograms(from, to).Stats() }

func (ops Ops) histograms(from, to time.Duration) *loadgen.Histograms {
	h := loadgen.NewHistograms()
	h.SetWindow(from, to)
	for e := range ops.InFlight(from, to) {
		h.Add(e)
	}
	return h
}

// distribution counts durations by value, so that its size does not depend on their number. It keeps whole
// microseconds, to distributionBits significant bits: a duration below 131 ms is exact to the microsecond.
type distribution struct {
	n      int
	counts map[int64]int

	sorted []int64 // the distinct values; nil after a change
	ranks  []int   // the highest rank of each of them
}

const distributionBits = 17

func (d *distribution) add(values ...time.Duration) {
	if d.counts == nil {
		d.counts = map[int64]int{}
	}
	for _, value := range values {
		us := max(0, value.Microseconds())
		cut := max(0, bits.Len64(uint64(us))-distributionBits)
		d.counts[us>>cut<<cut]++
	}
	d.n += len(values)
	d.sorted = nil
}

// quantile is like [stats.Quantile], in microseconds. d must not be empty.
func (d *distribution) quantile(q float64) int64 {
	if q == 0.5 {
		return stats.Median([]int64{d.at((d.n + 1) / 2), d.at(d.n/2 + 1)})
	}
	return d.at(stats.Rank(d.n, q))
}

// at returns the value with the given rank, counted from 1.
func (d *distribution) at(rank int) (us int64) {
	if d.n == 0 {
		return 0
	}
	if d.sorted == nil {
		d.sorted = slices.Sorted(maps.Keys(d.counts))
		d.ranks = make([]int, len(d.sorted))
		below := 0
		for i, us := range d.sorted {
			below += d.counts[us]
			d.ranks[i] = below
		}
	}
	i, _ := slices.BinarySearch(d.ranks, min(rank, d.n))
	return d.sorted[i]
}

// meanOfLargest returns the mean of the n largest values, in microseconds.
func (d *distribution) meanOfLargest(n int) float64 {
	sum := int64(0)
	left := n
	for _, us := range slices.Backward(slices.Sorted(maps.Keys(d.counts))) {
		taken := min(left, d.counts[us])
		sum += us * int64(taken)
		left -= taken
	}
	return float64(sum) / float64(n)
}
