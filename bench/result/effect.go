package result

// Estimate is a ratio with its 95% confidence interval, corrected for multiple comparisons.
type Estimate struct {
	Ratio float64  `json:"ratio"`
	Low   *float64 `json:"low"` // null if the data do not bound the ratio, as with one run per arm
	High  *float64 `json:"high"`
	// Outcome is better, worse, equivalent (within 10%) or inconclusive.
	Outcome string `json:"outcome"`
	// MoreRuns estimates the additional runs (trials, for an outage) per arm that would decide an inconclusive outcome.
	MoreRuns int `json:"more_runs,omitempty"`
}

// Effect is the change of a metric when an axis goes from one value to another, averaged over the other axes. From and
// To are the two values that differ most, ordered so that the ratio is at least 1. The outcome describes To.
type Effect struct {
	Metric string `json:"metric"`       // throughput, response.p50, response.p99, outage, ...
	At     string `json:"at,omitempty"` // the fault kind or load point, if the metric has one
	Axis   string `json:"axis"`
	From   string `json:"from"`
	To     string `json:"to"`
	Estimate
	// Given holds the same change at each value of the axes that it interacts with.
	Given []ConditionalEffect `json:"given,omitempty"`
}

// ConditionalEffect is an effect at one value of another axis.
type ConditionalEffect struct {
	Axis  string `json:"axis"`
	Value string `json:"value"`
	Estimate
}

// Best names the best arm for a metric on which some axis has an effect.
type Best struct {
	Metric string `json:"metric"`
	At     string `json:"at,omitempty"`
	Arm    string `json:"arm"`
	// Indistinguishable lists the arms that were not shown to be worse, best first.
	Indistinguishable []string `json:"indistinguishable"`
}
