package analysis

import (
	"slices"

	"github.com/raftmark/raftmark/bench/result"
)

// InHeadline reports whether the comparison of a metric between two arms, in either order, belongs to the result's
// headline family. A level of a closed loop is the same comparison as the peak if every run has its peak there.
func InHeadline(r *result.Result, k Key, a, b string) bool {
	f := r.Summary.Families
	return f != nil && slices.ContainsFunc(f.Pairs, func(p result.HeadlinePair) bool {
		return p.Metric == k.Name && ((p.From == a && p.To == b) || (p.From == b && p.To == a)) &&
			(p.At == k.At || (p.At == BestLevel && alwaysPeaksAt(r, a, k.At) && alwaysPeaksAt(r, b, k.At)))
	})
}

// alwaysPeaksAt reports whether each run of the named arm had its highest throughput at a level.
func alwaysPeaksAt(r *result.Result, name, at string) bool {
	i := slices.IndexFunc(r.Summary.Arms, func(a result.Arm) bool { return a.Name == name })
	return i >= 0 && !slices.ContainsFunc(peaksOfRuns(&r.Summary.Arms[i]), func(p result.ClosedPoint) bool {
		return ClosedPoint(p) != at
	})
}

// Correct returns the number of comparisons for which the interval of a metric between two arms of a result is
// corrected. usual is that number for a result without families.
func Correct(r *result.Result, k Key, a, b string, usual int) int {
	if InHeadline(r, k, a, b) {
		return r.Summary.Families.Headline
	}
	return max(usual, otherFamily(r))
}

// otherFamily returns the size of the family of the ratios that are not in the headline, or 0 without families.
func otherFamily(r *result.Result) int {
	if f := r.Summary.Families; f != nil {
		return f.Other
	}
	return 0
}
