package result

// Estimate is a ratio with its own 95% confidence interval, which is not corrected for other ratios.
type Estimate struct {
	Ratio float64  `json:"ratio"`
	Low   *float64 `json:"low"` // null if the interval is unbounded, as with one run per arm
	High  *float64 `json:"high"`
	// Outcome is better, worse, equivalent (within 10%), inconclusive, or [NotRanked].
	Outcome string `json:"outcome"`
	// MoreRuns estimates how many more runs per arm (trials, for outages) would make the outcome conclusive.
	MoreRuns int `json:"more_runs,omitempty"`
	// NeedsLongRun is set if a tail latency is inconclusive only because no long runs, which can show a rare stall,
	// confirm that it is equivalent.
	NeedsLongRun bool `json:"needs_long_run,omitempty"`
	// StallsDiffer is set if a tail latency is inconclusive only because one side stalled more often.
	StallsDiffer bool `json:"stalls_differ,omitempty"`
}

// Effect is the change in a metric between two values of an axis, averaged over the other axes. From and To are the two
// values whose results differ most, ordered so that the ratio is at least 1. The outcome rates To relative to From.
// An average omits the overloaded arms. An effect that compares only two arms is their ratio in the [Table].
type Effect struct {
	Metric string `json:"metric"`       // throughput, response.p50, response.p99, outage, ...
	At     string `json:"at,omitempty"` // the fault kind or load point, if the metric has one
	Axis   string `json:"axis"`
	From   string `json:"from"`
	To     string `json:"to"`
	Estimate
	// Given breaks the effect down by the values of each axis that interacts with Axis.
	Given []ConditionalEffect `json:"given,omitempty"`
}

// ConditionalEffect is an effect measured with another axis held at one value.
type ConditionalEffect struct {
	Axis  string `json:"axis"`
	Value string `json:"value"`
	Estimate
}

// Best names the best arm for a metric that at least one axis affects, after a correction for all of its effects.
type Best struct {
	Metric string `json:"metric"`
	At     string `json:"at,omitempty"`
	Arm    string `json:"arm"`
	// Indistinguishable lists the arms that are equivalent to Arm within 10%, best first. In older results, it also
	// lists the inconclusive arms.
	Indistinguishable []string `json:"indistinguishable"`
	// Inconclusive lists the arms that are neither equivalent to Arm nor significantly worse, best first.
	Inconclusive []string `json:"inconclusive,omitempty"`
}

// Sequential describes an experiment with a time budget, which measures its arms in rounds until the pairs are decided.
// Run n of each arm belongs to round n.
type Sequential struct {
	// Final lists the arms that were still being measured when the budget ran out. It is empty if it did not.
	Final []string `json:"final,omitempty"`
	// Comparisons is the number of comparisons for which the stopping rule is corrected.
	Comparisons int    `json:"comparisons"`
	Pairs       []Pair `json:"pairs"` // the comparisons that had to be decided
	// Metrics lists the metrics that had to be decided. It is absent in older results, which decided the medians, the
	// throughput, the tail mean and the outage.
	Metrics []string `json:"metrics,omitempty"`
	// Precision is the relative half-width that the intervals had to reach, such as 0.05. It is absent in older results,
	// whose rounds ended as soon as the pairs were decided.
	Precision float64 `json:"precision,omitempty"`
	// Extensions is the number of times that rounds were added to the finished or interrupted result.
	Extensions int `json:"extensions,omitempty"`
}

// Pair compares one metric of two arms that have the same load and impairments. The outcome rates To relative to From.
type Pair struct {
	Metric string `json:"metric"`       // see Effect
	At     string `json:"at,omitempty"` // see Effect
	From   string `json:"from"`         // an arm
	To     string `json:"to"`           // a later arm
	Estimate
	// Imprecise is set if the stopping rule needs more rounds to reach the precision or to confirm the outcome. Its
	// interval is corrected for all pairs, and so is wider than this one.
	Imprecise bool `json:"imprecise,omitempty"`
}
