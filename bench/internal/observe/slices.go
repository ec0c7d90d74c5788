package observe

import (
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// Stitch joins spans of time, which must be sorted and disjoint, by removing the gaps between them.
type Stitch struct {
	spans   []hostwatch.Span
	removed []time.Duration // before each span
}

// NewStitch returns the Stitch of at least one span. The first span keeps its place.
func NewStitch(spans []hostwatch.Span) Stitch {
	s := Stitch{spans: spans, removed: make([]time.Duration, len(spans))}
	for i := 1; i < len(spans); i++ {
		s.removed[i] = s.removed[i-1] + spans[i].From - spans[i-1].To
	}
	return s
}

// spanAt returns the index of the last span that starts at or before t, or else 0.
func spanAt(spans []hostwatch.Span, t time.Duration) int {
	return max(0, sort.Search(len(spans), func(i int) bool { return spans[i].From > t })-1)
}

// At converts a time. A time in a gap becomes the end of the previous span.
func (s Stitch) At(t time.Duration) time.Duration {
	i := spanAt(s.spans, t)
	return min(t, s.spans[i].To) - s.removed[i]
}

// spanAfter returns the index of the first span that starts after a stitched time.
func (s Stitch) spanAfter(stitched time.Duration) int {
	return sort.Search(len(s.spans), func(i int) bool { return s.spans[i].From-s.removed[i] > stitched })
}

// removedAt returns the length of the gaps up to a stitched time. The zero Stitch has none.
func (s Stitch) removedAt(stitched time.Duration) time.Duration {
	next := s.spanAfter(stitched)
	if next == 0 {
		return 0
	}
	return s.removed[next-1]
}

// seamAfter returns the next stitched time at which a gap was removed, if there is one.
func (s Stitch) seamAfter(stitched time.Duration) (seam time.Duration, ok bool) {
	next := s.spanAfter(stitched)
	if next == len(s.spans) {
		return 0, false
	}
	return s.spans[next].From - s.removed[next], true
}

// Ops returns the operations that were due in the spans. Each moves as a whole, and so keeps its latency. The result
// is a view that copies nothing: each query reads ops again.
func (s Stitch) Ops(ops Ops) Ops {
	var longest time.Duration
	for e := range ops.All() {
		longest = max(longest, e.Done-e.Intended)
	}

	end := s.At(loadgen.Forever)
	return func(from, to time.Duration) iter.Seq[*loadgen.Entry] {
		earliest, latest := min(max(from, 0), end)-longest, min(to, end)
		return func(yield func(*loadgen.Entry) bool) {
			var e loadgen.Entry
			for original := range ops.InFlight(earliest+s.removedAt(earliest), latest+s.removedAt(latest)) {
				e = *original
				i := spanAt(s.spans, e.Intended)
				if e.Intended >= s.spans[i].To {
					continue
				}
				for _, t := range []*time.Duration{&e.Intended, &e.Dispatched, &e.Sent, &e.Done, &e.Deadline} {
					if *t >= 0 {
						*t -= s.removed[i]
					}
				}
				if inFlight(&e, from, to) && !yield(&e) {
					return
				}
			}
		}
	}
}

// Trends returns, for each slice, the median latency of its last third divided by that of its first third. A rising
// latency indicates a queue that the pauses empty, and a falling one a lasting effect of the pause. A single slice has
// no pause to blame.
func Trends(ops Ops, slices []hostwatch.Span) (ratios []float64) {
	if len(slices) < 2 {
		return nil
	}
	for _, s := range slices {
		if m := Thirds(ops, s); m[0] > 0 && m[2] > 0 {
			ratios = append(ratios, float64(m[2])/float64(m[0]))
		}
	}
	return ratios
}

// Thirds returns the median latency of each third of a span, or 0 for a third without operations.
func Thirds(ops Ops, s hostwatch.Span) (medians [3]time.Duration) {
	var thirds [3][]time.Duration
	for e := range ops.Due(s.From, s.To) {
		third := 3 * (e.Intended - s.From) / s.Length()
		thirds[third] = append(thirds[third], e.Response())
	}
	for i, responses := range thirds {
		if len(responses) > 0 {
			slices.Sort(responses)
			medians[i] = stats.Median(responses)
		}
	}
	return medians
}
