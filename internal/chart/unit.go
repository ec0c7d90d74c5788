package chart

import (
	"math"
	"strconv"
	"strings"
)

// Unit selects the number format of an axis.
type Unit int

// Values of Unit. Package reports/plot exports the first four.
const (
	Microseconds Unit = iota
	Bytes
	BytesPerSecond
	Count
	Milliseconds // formatted as durations on a log axis, and as plain numbers on a linear axis
	Share        // a fraction, formatted as a percentage
	Plain
)

// Format formats a number in its unit, with three significant digits.
func Format(u Unit, x float64) string {
	switch x = Round3(x); u {
	case Microseconds:
		return Duration(x)
	case Milliseconds:
		return Duration(Round3(1e3 * x))
	case Bytes:
		return scaled(x, 1<<10, " B", " KiB", " MiB")
	case BytesPerSecond:
		return scaled(x, 1e3, " B/s", " kB/s", " MB/s", " GB/s")
	case Share:
		return strconv.Itoa(int(math.Round(x*100))) + " %"
	case Plain:
		return Number(x)
	default:
		return scaled(x, 1e3, "", "k", "M")
	}
}

// scaled formats x in the largest unit that does not exceed it. Each unit is base times the previous one.
func scaled(x, base float64, units ...string) string {
	size := 1.0
	for len(units) > 1 && x >= size*base {
		size, units = size*base, units[1:]
	}
	return strconv.FormatFloat(x/size, 'g', 3, 64) + units[0]
}

// Duration formats a rounded duration: 200 µs, 5 ms, 1 s.
func Duration(us float64) string {
	switch {
	case us >= 1e6:
		return strconv.FormatFloat(us/1e6, 'g', -1, 64) + " s"
	case us >= 1e3:
		return strconv.FormatFloat(us/1e3, 'g', -1, 64) + " ms"
	default:
		return strconv.FormatFloat(us, 'g', 3, 64) + " µs"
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
