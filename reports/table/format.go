package table

import (
	"math"
	"strconv"
	"strings"
)

// Time returns the cell for a duration in microseconds. In HTML output, a tooltip shows it with nanosecond precision.
func Time(us float64) Cell { return Cell{Text: Duration(us), Exact: exact(us, 3), Unit: "µs"} }

// PerSecond returns the cell for a rate.
func PerSecond(rate float64) Cell {
	return Cell{Text: Significant(rate) + "/s", Exact: exact(rate, 3), Unit: "/s"}
}

// exact formats x with at most the given number of decimals, without trailing zeros.
func exact(x float64, digits int) string {
	scale := math.Pow(10, float64(digits))
	return strconv.FormatFloat(math.Round(x*scale)/scale, 'f', -1, 64)
}

// Duration formats microseconds with a suitable unit and three significant digits: "812 µs", "2.31 ms", "1.20 s".
func Duration(us float64) string {
	switch abs := math.Abs(us); {
	case abs < 999.5:
		return Significant(us) + " µs"
	case abs < 999.5e3:
		return Significant(us/1e3) + " ms"
	default:
		return Significant(us/1e6) + " s"
	}
}

// Significant formats x with three significant digits. It keeps all integer digits, grouped as by [Count].
func Significant(x float64) string {
	switch abs := math.Abs(x); {
	case abs == 0:
		return "0"
	case abs >= 1e15: // may not fit an int64
		return strconv.FormatFloat(x, 'g', 3, 64)
	case abs >= 99.95:
		return Count(int64(math.Round(x)))
	case abs >= 9.995:
		return strconv.FormatFloat(x, 'f', 1, 64)
	case abs >= .9995:
		return strconv.FormatFloat(x, 'f', 2, 64)
	default:
		return strconv.FormatFloat(x, 'g', 3, 64)
	}
}

// Count formats an integer in groups of three digits with no-break spaces: "1 234 567". Four digits are not grouped.
func Count(n int64) string {
	digits := strconv.FormatInt(n, 10)
	sign := ""
	if digits[0] == '-' {
		sign, digits = "-", digits[1:]
	}
	if len(digits) <= 4 {
		return sign + digits
	}
	var groups []string
	for len(digits) > 3 {
		groups = append([]string{digits[len(digits)-3:]}, groups...)
		digits = digits[:len(digits)-3]
	}
	return sign + strings.Join(append([]string{digits}, groups...), "\u00a0")
}
