package show

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/quantity"
	"github.com/raftmark/raftmark/reports/table"
)

// Milliseconds formats a duration given in milliseconds.
func Milliseconds(ms float64) string { return table.Duration(ms * 1e3) }

// Rate formats a rate for a table.
func Rate(perS float64) string { return table.Significant(perS) + "/s" }

// Ops formats a throughput for a headline, with two significant digits.
func Ops(perS float64) string { return About(perS, math.Round) + " ops/s" }

// Offered formats a configured rate. It keeps all digits, so that the rate appears the same everywhere on a page.
func Offered(perS float64) string { return table.Count(int64(math.Round(perS))) + " ops/s" }

// About rounds a count to two significant digits with the given function. Pass math.Floor to avoid overstating it.
func About(x float64, round func(float64) float64) string {
	power := math.Pow(10, max(0, math.Floor(math.Log10(max(x, 1)))-1))
	return table.Count(int64(round(x/power+1e-9) * power))
}

// Time formats microseconds for a headline: "3.6 ms", "206 ms".
func Time(us float64) string {
	unit, digits := "µs", 0
	if us >= 999.5e3 {
		us, unit = us/1e6, "s"
	} else if us >= 999.5 {
		us, unit = us/1e3, "ms"
	}
	if us < 9.95 {
		digits = 1
	}
	return strconv.FormatFloat(us, 'f', digits, 64) + " " + unit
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
	x, unit := ms, "ms"
	if ms >= 99.5 {
		x, unit = ms/1000, "s"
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

// Bandwidth formats bytes per second with a decimal unit.
func Bandwidth(bytesPerS float64) string {
	switch {
	case bytesPerS >= 1e9:
		return table.Significant(bytesPerS/1e9) + " GB/s"
	case bytesPerS >= 1e6:
		return table.Significant(bytesPerS/1e6) + " MB/s"
	default:
		return table.Significant(bytesPerS/1e3) + " kB/s"
	}
}

// Millions formats a count. Counts of one million or more are rounded, as in "1.2 million".
func Millions(n int64) string {
	if n >= 1_000_000 {
		return fmt.Sprintf("%.1f million", float64(n)/1e6)
	}
	return fmt.Sprint(n)
}

// Number formats a non-negative value with three significant digits, without trailing zeros or an exponent.
func Number(v float64) string {
	if v >= 99.5 {
		return fmt.Sprintf("%.0f", v)
	}
	if v < 0.001 {
		return "0"
	}
	return fmt.Sprintf("%.3g", v)
}

// Percent formats a fraction as a percentage.
func Percent(share float64) string { return Number(100*share) + "%" }
