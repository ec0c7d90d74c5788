package stats

import "slices"

// MedianOfRuns returns the median result at each load level, across runs that measured the same levels. For an even
// number of runs, it combines the two middle values with the given callback.
func MedianOfRuns[P any](runs [][]P, order func(a, b P) int, between func(low, high P) P) []P {
	var points []P
	for at := 0; ; at++ {
		var same []P
		for _, run := range runs {
			if at < len(run) {
				same = append(same, run[at])
			}
		}

		if len(same) == 0 {
			return points
		}

		slices.SortFunc(same, order)
		middle := same[(len(same)-1)/2]
		if len(same)%2 == 0 {
			middle = between(middle, same[len(same)/2])
		}
		points = append(points, middle)
	}
}

// Between returns the midpoint of two values.
func Between(a, b float64) float64 { return a + (b-a)/2 }

// BetweenBoth is like Between for optional values. It returns nil if either value is nil.
func BetweenBoth(a, b *float64) *float64 {
	if a == nil || b == nil {
		return nil
	}
	middle := Between(*a, *b)
	return &middle
}
