package show

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// Table returns an empty table. texts is the number of leading text columns; the other columns are numeric.
func Table(caption string, texts int, columns ...string) *table.Table {
	t := &table.Table{Caption: caption}
	for i, name := range columns {
		t.Columns = append(t.Columns, table.Column{Name: name, Text: i < texts})
	}
	return t
}

// Missing returns the cell for a value that was not observed.
func Missing() table.Cell { return table.Cell{Text: "n/a", Tone: table.Missing, Blank: true} }

// TooFew returns the placeholder cell for quantile q if a sample of n values lacks it.
func TooFew(n int, q float64) table.Cell {
	if least := stat.MinSample(q); n < least {
		return table.Cell{Text: fmt.Sprintf("too few (%d of %d)", n, least), Tone: table.Missing, Blank: true}
	}
	return Missing()
}

// Us returns the cell for quantile q of n values, in microseconds.
func Us(v *float64, n int, q float64) table.Cell {
	if v == nil {
		return TooFew(n, q)
	}
	return table.Time(*v)
}

// P50 returns the cell for the median.
func P50(q result.Quantiles) table.Cell { return Us(q.P50, q.N, .5) }

// P99 returns the cell for p99.
func P99(q result.Quantiles) table.Cell { return Us(q.P99, q.N, .99) }

// Quantiles returns the cells for n, p50, p90, p99, p99.9 and the maximum.
func Quantiles(q result.Quantiles) []table.Cell {
	return []table.Cell{
		Count(q.N), P50(q), Us(q.P90, q.N, .9), P99(q), Us(q.P999, q.N, .999), Maybe(q.Max, table.Duration),
	}
}

// Maybe returns the cell for a value that may be missing.
func Maybe(v *float64, format func(float64) string) table.Cell {
	if v == nil {
		return Missing()
	}
	return table.Of(format(*v))
}

// Median returns the cell for a median over runs, with its confidence interval if it has one.
func Median(m result.Median, format func(float64) string) table.Cell {
	cell := Maybe(m.Median, format)
	if m.Median != nil && m.Low != nil && m.High != nil {
		cell.Text += fmt.Sprintf(" [%s, %s]", format(*m.Low), format(*m.High))
	}
	return cell
}

// Observed returns the cell for the median of a sample in milliseconds: with its confidence interval, or with its n if
// the sample is too small for one.
func Observed(s stat.Sample) table.Cell {
	if len(s) == 0 {
		return Missing()
	}
	cell := Ms(s.OrderStatistic(.5))
	if low, high, ok := s.Interval(.5); ok {
		cell.Text += fmt.Sprintf(" [%s, %s]", Milliseconds(low), Milliseconds(high))
	} else {
		cell.Text += fmt.Sprintf(" (n = %d)", len(s))
	}
	return cell
}

// Over returns the cell for the range of values.
func Over(values []float64, format func(float64) string) table.Cell {
	if len(values) == 0 {
		return Missing()
	}
	low, high := format(slices.Min(values)), format(slices.Max(values))
	return table.Of(strings.Join(Distinct(low, high), " – "))
}

// Count returns the cell for a count.
func Count[N int | int64](n N) table.Cell { return table.Of(table.Count(int64(n))) }

// Bad returns the cell for a count that should be 0.
func Bad(n int64) table.Cell {
	if n == 0 {
		return table.Of("0")
	}
	return table.Cell{Text: table.Count(n), Tone: table.Bad}
}

// Ms returns the cell for a duration in milliseconds.
func Ms(ms float64) table.Cell { return table.Time(ms * 1e3) }

// Milliseconds formats a duration given in milliseconds.
func Milliseconds(ms float64) string { return table.Duration(ms * 1e3) }

// Rate formats a rate for a table.
func Rate(perS float64) string { return table.Significant(perS) + "/s" }

// Ops formats a throughput for a headline, with two significant digits.
func Ops(perS float64) string { return About(perS, math.Round) + " ops/s" }

// Offered formats a configured rate. It keeps all digits, so that the rate appears the same everywhere on a page.
func Offered(perS float64) string { return table.Count(int64(math.Round(perS))) + " ops/s" }

// About formats a count with two significant digits. With math.Floor it never overstates.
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

// Size formats a number of bytes.
func Size(n int) string {
	switch {
	case n >= 1<<20 && n%(1<<20) == 0:
		return fmt.Sprintf("%d MiB", n>>20)
	case n >= 1<<10 && n%(1<<10) == 0:
		return fmt.Sprintf("%d KiB", n>>10)
	default:
		return fmt.Sprintf("%d B", n)
	}
}
