package observe

import (
	"iter"
	"sort"
	"time"

	"github.com/raftmark/raftmark/internal/harness/hostwatch"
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

// Ops returns the operations that were due in the spans. Each moves as a whole, and so keeps its latency.
func (s Stitch) Ops(ops Ops) Ops {
	return func(from, to time.Duration) iter.Seq[*loadgen.Entry] {
		return func(yield func(*loadgen.Entry) bool) {
			var e loadgen.Entry
			for original := range ops.All() {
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

// A trend within slices is material if the median latency changes by a factor of trendMin, in the same direction in at
// least the fraction trendAgreement of the slices.
const trendMin, trendAgreement = 1.25, 0.75

// TrendWithin compares the last third of the slices with their first third, and returns the ratio of the median
// latencies if it is material, or else 0. A rising latency indicates a queue that the pauses empty, and a falling one
// a lasting effect of the pause. A single slice has no pause to blame.
func TrendWithin(ops Ops, slices []hostwatch.Span) float64 {
	if len(slices) < 2 {
		return 0
	}
	var first, last distribution
	var rising, falling float64
	for _, s := range slices {
		var t [3][]time.Duration
		for e := range ops.Due(s.From, s.To) {
			third := 3 * (e.Intended - s.From) / s.Length()
			t[third] = append(t[third], responseOf(e))
		}
		if len(t[0]) == 0 || len(t[2]) == 0 {
			continue
		}
		first.add(t[0]...)
		if last.add(t[2]...); middle(t[2]) > middle(t[0]) {
			rising++
		} else {
			falling++
		}
	}
	if first.n == 0 {
		return 0
	}
	ratio, enough := float64(last.quantile(0.5))/float64(first.quantile(0.5)), trendAgreement*(rising+falling)
	if ratio >= trendMin && rising >= enough || ratio <= 1/trendMin && falling >= enough {
		return ratio
	}
	return 0
}
