package format

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/quantity"
)

// Significant formats x with three significant digits. It keeps all integer digits, grouped as by [Grouped].
func Significant(x float64) string {
	switch abs := math.Abs(x); {
	case abs == 0:
		return "0"
	case abs >= 1e15: // may not fit an int64
		return strconv.FormatFloat(x, 'g', 3, 64)
	case abs >= 99.95:
		return Grouped(int64(math.Round(x)))
	case abs >= 9.995:
		return strconv.FormatFloat(x, 'f', 1, 64)
	case abs >= .9995:
		return strconv.FormatFloat(x, 'f', 2, 64)
	default:
		return strconv.FormatFloat(x, 'g', 3, 64)
	}
}

// Grouped formats an integer with thousands separators: "1,234,567".
func Grouped(n int64) string {
	digits := strconv.FormatInt(n, 10)
	sign := ""
	if digits[0] == '-' {
		sign = "-"
		digits = digits[1:]
	}
	var groups []string
	for len(digits) > 3 {
		groups = append([]string{digits[len(digits)-3:]}, groups...)
		digits = digits[:len(digits)-3]
	}
	return sign + strings.Join(append([]string{digits}, groups...), ",")
}

// scaled formats x in the largest unit in which it rounds to at least 1. Each unit is base times the previous one.
func scaled(x, base float64, number func(float64) string, units ...string) string {
	size := 1.0
	for len(units) > 1 && math.Abs(x) >= size*(base-.5) {
		size *= base
		units = units[1:]
	}
	return number(x/size) + units[0]
}

// Duration formats microseconds for a table, with three significant digits: "812 µs", "2.31 ms", "1.20 s".
func Duration(us float64) string { return DurationWith(us, Significant) }

// DurationWith selects the unit of a duration in microseconds, and formats the value with the given function.
func DurationWith(us float64, number func(float64) string) string {
	return scaled(us, 1e3, number, " µs", " ms", " s")
}

// ShortDuration is like [Duration], but omits trailing zeros: "200 µs", "5 ms".
func ShortDuration(us float64) string { return DurationWith(us, Number) }

// ShortCount formats a count with three significant digits: "950", "12.5k", "2M".
func ShortCount(n float64) string { return scaled(n, 1e3, Number, "", "k", "M") }

// Milliseconds formats a duration given in milliseconds.
func Milliseconds(ms float64) string { return Duration(ms * 1e3) }

// Rate formats a rate for a table.
func Rate(perS float64) string { return Significant(perS) + "/s" }

// Ops formats a throughput for a headline, with two significant digits.
func Ops(perS float64) string { return About(perS, math.Round) + " ops/s" }

// Offered formats a configured rate. It keeps all digits, so that the rate appears the same everywhere on a page.
func Offered(perS float64) string { return Grouped(int64(math.Round(perS))) + " ops/s" }

// About rounds a count to two significant digits with the given function. Pass math.Floor to avoid overstating it.
func About(x float64, round func(float64) float64) string {
	power := math.Pow(10, max(0, math.Floor(math.Log10(max(x, 1)))-1))
	return Grouped(int64(round(x/power+1e-9) * power))
}

// Time formats microseconds for a headline: "3.6 ms", "206 ms".
func Time(us float64) string {
	return DurationWith(us, func(x float64) string {
		if x < 9.95 {
			return fmt.Sprintf("%.1f", x)
		}
		return fmt.Sprintf("%.0f", x)
	})
}

// AtLeast formats a lower bound in microseconds, rounded down to two significant digits: "≥ 5 s".
func AtLeast(us float64) string {
	power := math.Pow(10, math.Floor(math.Log10(max(us, 10)))-1)
	return "≥ " + strings.Replace(Time(math.Floor(us/power+1e-9)*power), ".0 ", " ", 1)
}

// TimeMs is like [Time], but takes milliseconds.
func TimeMs(ms float64) string { return Time(1e3 * ms) }

// Outage formats milliseconds with two significant digits, in seconds from 0.1 s upward: "31 ms", "0.15 s".
func Outage(ms float64) string {
	x := ms
	unit := "ms"
	if ms >= 99.5 {
		x = ms / 1000
		unit = "s"
	} else if ms <= 0 {
		return "0 ms"
	}
	return fmt.Sprintf("%.*f %s", max(0, 1-int(math.Floor(math.Log10(x*1.005)))), x, unit)
}

// Timeout formats a configured timeout: "150 ms", "1.5 s".
func Timeout(d time.Duration) string {
	if d < time.Second {
		return fmt.Sprintf("%d ms", d.Milliseconds())
	}
	return fmt.Sprintf("%g s", d.Seconds())
}

// Size formats a number of bytes without rounding.
func Size(n int) string { return quantity.FormatBytes(n) }

// Bytes formats a measured number of bytes with three significant digits: "1.46 KiB".
func Bytes(n float64) string { return scaled(n, 1<<10, Number, " B", " KiB", " MiB", " GiB") }

// Bandwidth formats bytes per second for a table, with a decimal unit.
func Bandwidth(bytesPerS float64) string {
	return scaled(bytesPerS/1e3, 1e3, Significant, " kB/s", " MB/s", " GB/s")
}

// ShortBandwidth is like [Bandwidth], but omits trailing zeros.
func ShortBandwidth(bytesPerS float64) string {
	return scaled(bytesPerS, 1e3, Number, " B/s", " kB/s", " MB/s", " GB/s")
}

// Millions formats a count. Counts of one million or more are rounded, as in "1.2 million".
func Millions(n int64) string {
	if n >= 1_000_000 {
		return fmt.Sprintf("%.1f million", float64(n)/1e6)
	}
	return fmt.Sprint(n)
}

// Number formats a value with three significant digits, without trailing zeros or an exponent.
func Number(v float64) string {
	if math.Abs(v) >= 99.5 {
		return fmt.Sprintf("%.0f", v)
	}
	if math.Abs(v) < 0.001 {
		return "0"
	}
	return fmt.Sprintf("%.3g", v)
}

// Percent formats a fraction as a percentage.
func Percent(share float64) string { return Number(100*share) + "%" }
