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
//   - [Better], [Worse]: the interval excludes 1, and the uncorrected interval lies beyond Options.Threshold.
//   - [Inconclusive]: anything else. It does not mean that there is no difference.
//
// The host drifts between two results, and the runs of one result cannot reveal that. The interval is therefore widened
// by 50% (in a latency, of the part that is not injected delay), or by 5% for counts and the metrics of faults.
// Options.Floor, a repeat of the base (an A/A test), can lower or raise that allowance. A difference between the stored
// calibrations is only a warning. The arms of one result are interleaved, so they have no drift.
//
// Results that were measured under different conditions are rejected with a [ConditionsError], unless Options.Anyway is
// set. The conditions are the hosts, the durability class and all scenario keys except the settings under test. The
// comparison lists the differences in those settings.
package versus
