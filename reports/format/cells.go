package format

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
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

// Absent returns a cell that explains why a value is missing. A column of such cells stays visible, whereas a column of
// [Missing] cells is hidden.
func Absent(why string) table.Cell { return table.Cell{Text: why, Tone: table.Missing} }

// TooFew returns the placeholder cell for an unavailable quantile q. If the sample size n is too small, the cell states
// the required size.
func TooFew(n int, q float64) table.Cell {
	if least := stats.MinSample(q); n < least {
		return table.Cell{Text: fmt.Sprintf("too few (%d of %d)", n, least), Tone: table.Missing, Blank: true}
	}
	return Missing()
}

// Exact returns the cell for a rounded value. In HTML output, a tooltip shows the value with three decimals.
func Exact(x float64, unit string, format func(float64) string) table.Cell {
	return table.Cell{Text: format(x), Exact: strconv.FormatFloat(math.Round(x*1e3)/1e3, 'f', -1, 64), Unit: unit}
}

// TimeCell returns the cell for a duration in microseconds.
func TimeCell(us float64) table.Cell { return Exact(us, "µs", Duration) }

// RateCell returns the cell for a rate per second.
func RateCell(perS float64) table.Cell { return Exact(perS, "/s", Rate) }

// Us returns the cell for a duration in microseconds that is the q-quantile of a sample of size n.
func Us(v *float64, n int, q float64) table.Cell {
	if v == nil {
		return TooFew(n, q)
	}
	return Exact(*v, "µs", Duration)
}

// P50 returns the cell for the median.
func P50(q result.Quantiles) table.Cell { return Us(q.P50, q.N, .5) }

// P99 returns the cell for p99.
func P99(q result.Quantiles) table.Cell { return Us(q.P99, q.N, .99) }

// Quantiles returns the cells for n, p50, p90, p99, p99.9 and the maximum.
func Quantiles(q result.Quantiles) []table.Cell {
	return []table.Cell{
		Count(q.N), P50(q), Us(q.P90, q.N, .9), P99(q), Us(q.P999, q.N, .999), Maybe(q.Max, Duration),
	}
}

// Maybe returns the cell for a value that may be missing.
func Maybe(v *float64, format func(float64) string) table.Cell {
	if v == nil {
		return Missing()
	}
	return table.Cell{Text: format(*v)}
}

// Median returns the cell for a median over runs, with its confidence interval if it has one.
func Median(m result.Median, format func(float64) string) table.Cell {
	cell := Maybe(m.Median, format)
	if m.Median != nil && m.Low != nil && m.High != nil {
		cell.Text += fmt.Sprintf(" [%s, %s]", format(*m.Low), format(*m.High))
	}
	return cell
}

// Observed returns the cell for the median of a sorted sample in milliseconds. The cell includes the confidence
// interval, or the sample size if the sample is too small for an interval.
func Observed(s []float64) table.Cell {
	if len(s) == 0 {
		return Missing()
	}
	cell := Ms(stats.Quantile(s, .5))
	if low, high, ok := stats.QuantileInterval(s, .5); ok {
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
	low := format(slices.Min(values))
	high := format(slices.Max(values))
	return table.Cell{Text: strings.Join(Distinct(low, high), " – ")}
}

// Count returns the cell for a count.
func Count[N int | int64](n N) table.Cell { return table.Cell{Text: Grouped(int64(n))} }

// Bad returns the cell for a count, highlighted as an error if the count is not zero.
func Bad(n int64) table.Cell { return BadIf(n != 0, Grouped(n)) }

// BadIf returns a cell with the text, highlighted as an error if bad is true.
func BadIf(bad bool, text string) table.Cell {
	if bad {
		return table.Cell{Text: text, Tone: table.Bad}
	}
	return table.Cell{Text: text}
}

// Ms returns the cell for a duration in milliseconds.
func Ms(ms float64) table.Cell { return Exact(ms*1e3, "µs", Duration) }

// Spread returns a suffix with the range of a latency over runs, such as " (runs: 2.3 to 30 ms)", given in
// microseconds. It returns "" if all runs are within a factor of 2, so that one number represents them.
func Spread(us []float64) string {
	if len(us) == 0 || slices.Max(us) <= 2*slices.Min(us) {
		return ""
	}
	return " (runs: " + Span(Time(slices.Min(us)), " to ", Time(slices.Max(us))) + ")"
}
