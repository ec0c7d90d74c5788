package drawing

import (
	"math"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/reports/format"
)

// Unit selects the number format of an axis.
type Unit int

// Values of Unit. Package reports/plot exports the first five.
const (
	Microseconds Unit = iota
	Bytes
	BytesPerSecond
	PerSecond
	Count
	Milliseconds // formatted as durations on a log axis, and as plain numbers on a linear axis
	Share        // a fraction, formatted as a percentage
	Plain
)

// Format formats a number in its unit, with three significant digits.
func Format(u Unit, x float64) string {
	switch u {
	case Microseconds:
		return format.ShortDuration(x)
	case Milliseconds:
		return format.ShortDuration(1e3 * x)
	case Bytes:
		return format.Bytes(x)
	case BytesPerSecond:
		return format.ShortBandwidth(x)
	case Share:
		return format.Percent(x)
	case Plain:
		return Number(Round3(x))
	default:
		return format.ShortCount(x)
	}
}

// symbol returns the unit of the axis in a CSV file, as in the table of results.
func (a Axis) symbol() string {
	switch a.Unit {
	case Microseconds:
		return "us"
	case Milliseconds:
		return "ms"
	case Bytes:
		return "B"
	case BytesPerSecond:
		return "B/s"
	case PerSecond:
		return "1/s"
	case Share:
		return "share"
	default:
		return a.Symbol
	}
}

// Round3 rounds x to three significant digits.
func Round3(x float64) float64 {
	if x <= 0 || math.IsNaN(x) || math.IsInf(x, 0) {
		return x
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-2)
	return math.Round(x/unit) * unit
}

// Number formats a value for a CSV file.
func Number(x float64) string { return strconv.FormatFloat(x, 'g', 6, 64) }

// NumberOrNone is like [Number], but returns "" for NaN.
func NumberOrNone(x float64) string {
	if math.IsNaN(x) {
		return ""
	}
	return Number(x)
}

// Decimal formats x with enough decimal places to represent step.
func Decimal(x, step float64) string {
	decimals := 0
	for s := step; decimals < 6 && math.Abs(s-math.Round(s)) > 1e-9; decimals++ {
		s *= 10
	}
	return strconv.FormatFloat(x, 'f', decimals, 64)
}

// Grouped abbreviates large numbers, as in 10k and 2M.
func Grouped(x, step float64) string {
	if math.Abs(x) >= 1e6 && step >= 1e5 {
		return strings.TrimSuffix(strconv.FormatFloat(x/1e6, 'f', 1, 64), ".0") + "M"
	}
	if math.Abs(x) >= 10_000 && step >= 100 {
		return strings.TrimSuffix(strconv.FormatFloat(x/1000, 'f', 1, 64), ".0") + "k"
	}
	return Decimal(x, step)
}
