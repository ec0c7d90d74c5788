package finding

import "slices"

// Send lag is the delay between a request's scheduled and actual send time. It is material if it adds more than
// LagMinUs microseconds and more than the fraction LagShareMin to a latency.
const (
	LagMinUs    = 1000
	LagShareMin = 0.10
)

// Material reports whether the send lag lagUs is material relative to the latency us. Both are in microseconds.
func Material(lagUs, us float64) bool { return lagUs > max(LagMinUs, LagShareMin*us) }

// Inflates reports whether send lag or a late network lab inflated a statistic. The parameter from is the lowest
// inflated quantile, such as "p90", or empty if no quantile was inflated.
func Inflates(from, statistic string) bool {
	order := []string{"min", "p50", "p90", "p95", "p99", "p999", "max"}
	return from != "" && slices.Index(order, statistic) >= slices.Index(order, from)
}

// QueueingMin is the minimum ratio of median to minimum service time in a saturated closed loop. At a lower ratio,
// requests barely queue, so the number of clients may limit the throughput. Group commit alone causes a ratio of 2.
const QueueingMin = 3

// DriverShareMax is the fraction of a client driver's maximum rate above which the driver may be the bottleneck.
const DriverShareMax = 0.5
