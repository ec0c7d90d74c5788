package finding

// UndisturbedMin is the share of a measurement that must be undisturbed to represent all of it.
const UndisturbedMin = 0.25

// Diverge reports whether a number differs so much with and without the disturbed time that both must be shown.
func Diverge(whole, undisturbed float64) bool {
	const factor = 1.25
	return max(whole, undisturbed) > factor*min(whole, undisturbed)
}
