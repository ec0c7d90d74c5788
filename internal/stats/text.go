package stats

import (
	"cmp"
	"fmt"
	"math"
)

// Describe formats the outcome of a comparison for reports, such as "equivalent within 10%" or "inconclusive, about 4
// more runs needed". unit is "run" or "trial".
func (r Rule) Describe(c Comparison, unit string) string {
	switch {
	case c.Outcome == Equivalent:
		return fmt.Sprintf("equivalent within %.3g%%", 100*cmp.Or(r.Margin, DefaultMargin))
	case c.NeedsLongRun:
		return "inconclusive, " + NeedsLongRun
	case c.StallsDiffer:
		return "inconclusive, " + StallsDiffer
	case c.MoreRuns >= MoreRunsMax:
		return fmt.Sprintf("inconclusive, %d or more %ss needed", MoreRunsMax, unit)
	case c.MoreRuns == 1:
		return "inconclusive, about 1 more " + unit + " needed"
	case c.MoreRuns > 1:
		return fmt.Sprintf("inconclusive, about %d more %ss needed", c.MoreRuns, unit)
	}

	return string(c.Outcome)
}

// NeedsLongRun is the reason that reports give for [Comparison.NeedsLongRun].
const NeedsLongRun = "no long run rules out rare stalls"

// StallsDiffer is the reason that reports give for [Comparison.StallsDiffer].
const StallsDiffer = "one side stalled more often"

// Wider returns a remark to follow a decided outcome whose interval is wider than the precision, and otherwise "". An
// interval that is unbounded, and a precision of 0, need no remark.
func (c Comparison) Wider(precision float64) string {
	half := math.Sqrt(c.High/c.Low) - 1
	if c.Outcome == Inconclusive || precision == 0 || !(half > precision) || math.IsInf(half, 1) {
		return ""
	}
	return fmt.Sprintf(", but wider than ±%.3g%%", 100*precision)
}

// Bounds returns the confidence interval as text, such as "[0.91, 1.24]".
func (c Comparison) Bounds() string {
	switch hasLow, hasHigh := c.Low > 0, c.High < math.Inf(1); {
	case hasLow && hasHigh:
		return fmt.Sprintf("[%.2f, %.2f]", c.Low, c.High)
	case hasLow:
		return fmt.Sprintf("[at least %.2f]", c.Low)
	case hasHigh:
		return fmt.Sprintf("[at most %.2f]", c.High)
	}
	return "[no interval]"
}

// Method is the description of [Rule] for the methodology section of a report.
const Method = "Each run, or each trial of a fault, contributes one value. The ratio is that of the geometric means. " +
	"Its 95% confidence interval is Welch's t interval on the logarithms. It assumes independent, roughly log-normal " +
	"values; an outlier widens it. An interval within the margin means equivalent. Otherwise, one that excludes 1 " +
	"means better or worse, and any other is inconclusive. " + uncorrected

const uncorrected = "The intervals are uncorrected. A title corrects for its own comparisons (Bonferroni)."

// Method describes the comparison of groups with rounds. It replaces the constant [Method].
func (st Stopping) Method() string {
	const ratio = "The ratio is the geometric mean of the ratios in the rounds that both arms share. "
	const rare = "It does not cover events that were too rare to occur. " + uncorrected
	if st.Fixed {
		return "The arms took turns within each round. " + ratio + "Its 95% confidence interval is the paired t interval " +
			"on the logarithms. " + rare
	}

	goal := "decided"
	interval := "a confidence sequence, which stays valid although the result was checked after every round"
	if st.Precision > 0 {
		goal = fmt.Sprintf("decided and within ±%.3g%%,", 100*st.Precision)
	}
	if st.byWidth() {
		interval = "a paired t interval on the logarithms, widened if the rounds ended early or were extended"
	}

	return "The arms were measured in rounds, with the same arrivals within a round, until the comparisons were " + goal +
		" or the budget was spent. " + ratio + "Its 95% confidence interval is " + interval + ". " + rare
}
