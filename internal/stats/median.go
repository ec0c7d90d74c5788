package stats

// Median returns the median of a sorted slice, which must not be empty.
func Median[T ~int64 | ~float64](sorted []T) T {
	low := sorted[(len(sorted)-1)/2]
	high := sorted[len(sorted)/2]
	if low == high { // avoids NaN if both are infinite
		return low
	}
	return low + (high-low)/2
}
