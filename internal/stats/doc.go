// Package stats provides the project's statistical methods: quantiles, confidence intervals and the comparison rule.
//
// # Quantiles
//
// The median of an even number of values is the midpoint of the middle two. Every other quantile is an observed value,
// chosen by [Rank]. [QuantileInterval] is distribution-free, and needs [MinSample] independent values.
//
// # The comparison rule
//
// Every statement that one configuration, build or system differs from another comes from [Rule]:
//
//	c := stats.Rule{}.Compare(stats.Group{Values: base}, stats.Group{Values: candidate})
//	fmt.Println(c.Ratio, c.Low, c.High, c.Outcome)
//
// The sampling unit is one run, or one fault trial. The operations of one run are not independent and must not be
// passed as values. The estimate is the ratio of the geometric means. Its interval is Welch's t interval on the
// logarithms. A lower bound among the values, such as a latency under overload, leaves one end of the interval open.
//
// A printed interval has no correction, and contains its true ratio with a probability of 95%. A title, a gate or a
// stopping rule decides from several comparisons. It sets [Rule.Comparisons] to their number, and Bonferroni's
// correction then limits the probability of any false difference to 5%. [Comparison.Claim] combines the two.
//
// The interval assumes roughly log-normal values. A rank test assumes less, but cannot give a 95% interval for three
// runs per side, however large the difference. An outlier widens the interval, so it tends to make the outcome
// inconclusive. The tests measure coverage and false positives on skewed, unequal and contaminated samples. With
// three runs and very unequal spreads, coverage is a few percent below the nominal level.
//
// [Comparison.MoreRuns] assumes that the ratio and the variance stay as measured, so the suggested number of runs is
// sufficient about half of the time. [Rule.Regression] is the one-sided form for gates.
//
// # Paired rounds
//
// Groups with rounds are compared by the log ratio in each round that they share; [Shared] returns those values.
// [Stopping] says what ends the rounds. With a precision, that is the width of the interval, which for normal values is
// independent of the estimate, so a t interval at half the error rate keeps its coverage. At the end of a budget, and
// for a fixed number of rounds, the interval is the plain paired t interval. Otherwise it is that of a [Sequence]. The
// tests measure coverage and power with heavy-tailed, skewed and unequally noisy rounds, and with arms that leave
// early:
//
//	go test ./internal/stats -run 'Stopping|Bounded' -v -attempts 3000
//
// Near a ratio of 1, the interval must be narrower than the precision, so that a true difference of that size is found
// 9 times in 10. With a precision above 5% or none, the outcome ends the rounds: the interval is then that of a
// [Sequence], or at the budget's end paired t at half the error rate. The kth extension of a result divides the error
// rate of a t interval by 2k(k+1). The stopping rule divides its error rate among the pairs. A median response time or
// a throughput gets three times the share of any other metric, because only they can reveal a few percent in minutes.
// The numbers of stalls are compared by a sign test over the rounds.
//
// If groups have different rounds, [AdjustedMeans] gives each one value, and [Rule.Around] makes the quotient of two
// such values the estimate of their comparison. That can widen an interval, and never narrows one.
//
// # Sequential comparison
//
// Without rounds, [Rule] needs a sample size that is fixed in advance. [Sequence] is for an experiment that stops as
// soon as the result is conclusive. Its sampling unit is the [Block], and its interval inverts the anytime-valid t test
// (the right-Haar mixture of Lai, 1976). That test is exact for normally distributed blocks. Trimming within a block
// makes heavy-tailed rounds approximately normal, and the tests measure the error rates with skewed, contaminated and
// unequally noisy blocks. If the candidate is much noisier than the baseline, the error rates are up to three times
// their bounds.
//
// # Matrices
//
// [Matrix] applies the same rule to a factorial experiment. It estimates the effect of each factor (axis) and the
// interactions between two factors, and finds the best configurations. [Matrix.Know] makes it quote a comparison of
// two cells that was estimated elsewhere.
package stats
