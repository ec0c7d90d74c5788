// Package flamegraph draws the difference between two CPU profiles as a self-contained HTML page without scripts.
//
//	base, err := flamegraph.Merge(profilesOfTheNodes)
//	diff := flamegraph.Compare(flamegraph.Side{Profile: base, Operations: n}, candidate)
//	page, err := diff.HTML("main", "HEAD")
//
// All times are per operation, so the two sides may have served different numbers of them. A frame is coloured only if
// its change exceeds the sampling error, which treats sample counts as Poisson variables.
package flamegraph
