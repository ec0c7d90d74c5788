package stats

import "gonum.org/v1/gonum/stat"

// Autocorrelation returns the correlation between neighbors among at least three values. It is NaN if they are equal.
func Autocorrelation(values []float64) float64 {
	return stat.Correlation(values[:len(values)-1], values[1:], nil)
}
