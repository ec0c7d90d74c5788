package finding

import "slices"

// Send lag changes a number materially if it adds more than LagMinUs and more than LagShareMin of that number.
const (
	LagMinUs    = 1000
	LagShareMin = 0.10
)

// Material reports whether a lag changes a duration materially. Both are in microseconds.
func Material(lagUs, us float64) bool { return lagUs > max(LagMinUs, LagShareMin*us) }

// Inflates reports whether send lag that inflated the quantile from, such as "p90", has inflated a statistic too. It is
// false if from is empty.
func Inflates(from, statistic string) bool {
	order := []string{"min", "p50", "p90", "p95", "p99", "p999", "max"}
	return from != "" && slices.Index(order, statistic) >= slices.Index(order, from)
}

// QueueingMin is the multiple of its minimum that the median service time of a closed loop must reach. Below it,
// requests barely queue, so the number of clients may limit the throughput. Group commit alone doubles the time.
const QueueingMin = 3
