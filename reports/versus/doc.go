// Package versus compares results, or the arms of one result, metric by metric.
//
//	c, err := versus.Compare(base, []*result.Result{candidate}, versus.Options{})
//	fmt.Print(c.Text())
//
// Each run, or each trial of a fault, contributes one value. A [Row] has the ratio of the geometric means and its 95%
// confidence interval: Welch's t interval on the logarithms, with Bonferroni's correction for the number of rows.
// The secondary metrics (cpu, allocations and latency_debt) are not counted when correcting the other rows, and a
// [Limit] applies to them only if it names them. The verdict of a row is one of:
//
//   - [Same]: the interval lies within the equivalence margin, 10% by default.
//   - [Better], [Worse]: the interval excludes 1, and the uncorrected interval lies beyond the noise floor and
//     Options.Threshold.
//   - [CannotResolve]: anything else. It does not mean that there is no difference.
//
// The noise floor is the difference between the base and Options.Floor, a repeat of the base (an A/A test). Without a
// repeat, it is assumed to be 5%. The arms of one result are interleaved, so comparing them needs no noise floor.
//
// Results that were measured under different conditions are rejected with a [ConditionsError], unless Options.Anyway is
// set. The conditions are the hosts, the durability class and all scenario keys except the settings under test. The
// comparison lists the differences in those settings.
package versus
