package stats

import "slices"

// MeanOfAll returns the mean of a value over the runs, or 0 if a run lacks it. A value of 0 counts as missing.
func MeanOfAll[R any](runs []R, of func(R) float64) (mean float64) {
	for _, run := range runs {
		if of(run) == 0 {
			return 0
		}
		mean += of(run) / float64(len(runs))
	}
	return mean
}

// MeanOfKnown is like [MeanOfAll], but skips the runs that lack the value.
func MeanOfKnown[R any](runs []R, of func(R) float64) float64 {
	return MeanOfAll(slices.DeleteFunc(slices.Clone(runs), func(run R) bool { return of(run) == 0 }), of)
}
