package stats

import "slices"

// Order holds the order statistics of a sample. It converts to result.Quantiles.
type Order struct {
	N                                  int
	Min, P50, P90, P95, P99, P999, Max *float64
}

// OrderOf returns the order statistics of values. A quantile is nil if the sample is too small to estimate it.
func OrderOf(values []float64) Order {
	sorted := slices.Sorted(slices.Values(values))
	n := len(sorted)
	q := Order{N: n}
	if n == 0 {
		return q
	}

	at := func(quantile float64) *float64 {
		if n < MinSample(quantile) {
			return nil
		}
		value := Quantile(sorted, quantile)
		return &value
	}

	q.Min = &sorted[0]
	q.Max = &sorted[n-1]
	q.P50, q.P90, q.P95, q.P99, q.P999 = at(0.5), at(0.9), at(0.95), at(0.99), at(0.999)
	return q
}
