package format

import (
	"fmt"
	"math"
	"strconv"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/table"
)

// Value formats a value of a result's table with three significant digits, and marks a bound: "812 µs", "≥ 1.50 s".
// A range has both of its ends: "49,400 to 90,500/s".
func Value(v result.Value) string {
	if v.UpTo > 0 {
		return Significant(v.Value) + " to " + Quantity(v.UpTo, v.Unit)
	}
	return Mark(v.Bound) + Quantity(v.Value, v.Unit)
}

// ValueCell returns the cell for a value of a result's table.
func ValueCell(v result.Value) table.Cell {
	unit := map[metric.Unit]string{metric.Micros: "µs", metric.PerSecond: "/s", metric.Bytes: "B"}[v.Unit]
	return Exact(v.Value, unit, func(float64) string { return Value(v) })
}

// Quantity formats a number in a unit of a result's table.
func Quantity(x float64, unit metric.Unit) string {
	switch unit {
	case metric.Micros:
		return Duration(x)
	case metric.PerSecond:
		return Rate(x)
	case metric.Bytes:
		return Bytes(x)
	case metric.Fraction:
		return result.AsLimit(x, unit)
	case metric.OpSeconds:
		return Significant(x) + " op·s"
	default:
		return Significant(x)
	}
}

// Factor formats a ratio with three significant digits, or with two decimals near 1: "0.0214", "0.82", "1.28", "46.3".
func Factor(ratio float64) string {
	if ratio >= 0.5 && ratio < 1 {
		return strconv.FormatFloat(ratio, 'f', 2, 64)
	}
	return Significant(ratio)
}

// Ratio formats a ratio with its confidence interval: "1.28 [1.16, 1.40]", "46.3 [at least 20.1]".
func Ratio(e result.Estimate) string {
	const spanMax = 100 // an interval this wide says nothing

	ratio := Factor(e.Ratio)
	switch {
	case e.Low != nil && e.High != nil && *e.High > spanMax**e.Low && stats.Outcome(e.Outcome) == stats.Inconclusive:
		return ratio + " [very wide]"
	case e.Low != nil && e.High != nil:
		return fmt.Sprintf("%s [%s, %s]", ratio, Factor(*e.Low), Factor(*e.High))
	case e.Low != nil && *e.Low < min(1, e.Ratio/spanMax), e.High != nil && *e.High > max(1, e.Ratio*spanMax):
		return ratio + " [very wide]"
	case e.Low != nil:
		return fmt.Sprintf("%s [at least %s]", ratio, Factor(*e.Low))
	case e.High != nil:
		return fmt.Sprintf("%s [at most %s]", ratio, Factor(*e.High))
	default:
		return ratio + " [no interval]"
	}
}

// RatioCell returns the cell for a ratio with its confidence interval.
func RatioCell(e result.Estimate) table.Cell {
	return table.Cell{Text: Ratio(e), Exact: strconv.FormatFloat(math.Round(e.Ratio*1e6)/1e6, 'f', -1, 64)}
}
