// Package stat provides quantiles, their confidence intervals and empirical distributions for reports.
//
//	s := stat.Sorted(values)
//	p50, ok := s.Quantile(.5)       // ok is false for fewer than 6 values
//	low, high, ok := s.Interval(.5) // 95% confidence interval of the median
//
// The q-quantile of n values is the value of rank ⌈q·n⌉. The median of an even number of values is the midpoint of the
// middle two. Intervals are distribution-free, but require independent values: trials are independent, and the
// operations of one run are not.
package stat
