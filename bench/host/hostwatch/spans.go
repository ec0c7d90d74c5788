package hostwatch

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// Spans are sorted and disjoint.
type Spans []Span

// Merge returns the union of any spans. It omits empty ones.
func Merge(spans []Span) (merged Spans) {
	byStart := func(a, b Span) int { return cmp.Compare(a.From, b.From) }
	for _, s := range slices.SortedFunc(slices.Values(spans), byStart) {
		if n := len(merged); n > 0 && s.From <= merged[n-1].To {
			merged[n-1].To = max(merged[n-1].To, s.To)
		} else if s.Length() > 0 {
			merged = append(merged, s)
		}
	}
	return merged
}

// Contain reports whether t lies in one of the spans.
func (all Spans) Contain(t time.Duration) bool {
	i := sort.Search(len(all), func(i int) bool { return all[i].To > t })
	return i < len(all) && all[i].From <= t
}

// Within returns the parts of the spans that lie in [from, to).
func (all Spans) Within(from, to time.Duration) (within Spans) {
	for _, s := range all {
		if part := (Span{max(s.From, from), min(s.To, to)}); part.Length() > 0 {
			within = append(within, part)
		}
	}
	return within
}

// Gaps returns the parts of [from, to) that the spans do not cover.
func (all Spans) Gaps(from, to time.Duration) Spans {
	var gaps []Span
	for _, s := range all.Within(from, to) {
		gaps = append(gaps, Span{from, s.From})
		from = s.To
	}
	return Merge(append(gaps, Span{from, to}))
}
