package finding

// A few reads miss in any load, because they overtake the write of their key.
const (
	missShareMax = 0.1
	missesMin    = 20
)

// Misses returns the values of [ReadsMissed], and whether the finding applies.
func Misses(hits, misses int64, suggestPreload bool) (values Values, many bool) {
	values = Values{"misses": misses, "reads": hits + misses}
	if suggestPreload {
		values[Detail] = "--preload writes all keys first"
	}
	return values, misses >= missesMin && float64(misses) > missShareMax*float64(hits+misses)
}
