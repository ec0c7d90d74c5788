package series

import (
	"cmp"
	"slices"
)

// Stall is an interval, and the activities that coincided with its slowest operation.
type Stall struct {
	Interval
	// During has one entry per kind and node, longest first. Its BusyUs is the time shared with the operation.
	During []Activity
}

// Worst returns up to n intervals with the slowest operations, slowest first. It considers only the intervals whose
// slowest operation overlaps a fault, or only the others. A stall that reaches into several intervals counts once.
func Worst(intervals []Interval, n int, faults bool) (worst []Stall) {
	sorted := slices.SortedStableFunc(slices.Values(intervals), func(a, b Interval) int {
		return cmp.Compare(b.Slowest.Us(), a.Slowest.Us())
	})
	var trials []Span
	for k := range intervals {
		for _, a := range intervals[k].Activities {
			if a.Kind == Fault {
				trials = append(trials, a.Spans...)
			}
		}
	}

	for _, i := range sorted {
		if len(worst) == n || i.Slowest.Us() <= 0 {
			break
		}
		inFault := slices.ContainsFunc(trials, func(s Span) bool { return s.Overlap(i.Slowest) > 0 })
		listed := slices.ContainsFunc(worst, func(s Stall) bool { return s.Slowest.Overlap(i.Slowest) > 0 })
		if inFault == faults && !listed {
			worst = append(worst, Stall{i, during(intervals, i.Slowest)})
		}
	}

	return worst
}

// during searches all intervals, because an activity is recorded only when it ends.
func during(intervals []Interval, op Span) (found []Activity) {
	for k := range intervals {
		for _, a := range intervals[k].Activities {
			shared := int64(0)
			for _, s := range a.Spans {
				shared += s.Overlap(op)
			}
			if shared == 0 {
				continue
			}
			at := slices.IndexFunc(found, func(f Activity) bool {
				return f.Kind == a.Kind && f.Node == a.Node && f.Name == a.Name
			})
			if at < 0 {
				at, found = len(found), append(found, Activity{Kind: a.Kind, Node: a.Node, Name: a.Name})
			}
			found[at].BusyUs = min(found[at].BusyUs+shared, op.Us()) // compactions can run concurrently
		}
	}

	slices.SortStableFunc(found, func(a, b Activity) int { return cmp.Compare(b.BusyUs, a.BusyUs) })
	return found
}
