// Package versus compares results, or the arms of one result, metric by metric.
//
//	c, err := versus.Compare(base, []*result.Result{candidate}, versus.Options{})
//	fmt.Print(c.Text())
//
// A [Row] shows the values that the tables of the results have (see analysis.Tabulate). For the arms of one result, it
// also takes the ratio, the interval and the outcome from that table, so it agrees with the result's page. Between
// results, the ratio is the quotient of the values, and its interval is Welch's t interval on the logarithms.
// The outcome of a row is that of [stats.Rule], and follows from that interval. The title counts a difference only if
// it survives Bonferroni's correction for all ratios, and a limit fails only after that for the rows that limits cover.
//
// The host drifts between two results, and the runs of one result cannot reveal that. The interval is therefore widened
// by 50% (in a latency, of the part that is not injected delay), or by 5% for counts and the metrics of faults.
// Options.Floor, a repeat of the base (an A/A test), can lower or raise that allowance. A difference between the stored
// calibrations is only a warning. The arms of one result are interleaved, so they have no drift.
//
// [Comparison.Check] passes the rows to package gate. A regression limit applies to a secondary metric only if it
// names it.
//
// Results that were measured under different conditions are rejected with a [ConditionsError], unless Options.Anyway is
// set. The conditions are the hosts, the durability class and all scenario keys except the settings under test. The
// comparison lists the differences in those settings.
package versus
