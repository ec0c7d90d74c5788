package plot

import (
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/drawing"
)

// PointOf returns a point at x with a value of a result's table, and the range of its runs. Y is NaN if the value is
// missing.
func PointOf(x float64, v result.Value) PanelPoint {
	p := PanelPoint{X: x, Y: math.NaN(), Low: math.NaN(), High: math.NaN(), YBound: v.Bound}
	if v.Value > 0 {
		p.Y = v.Value
	}
	if len(v.PerRun) > 0 {
		p.Low = slices.Min(v.PerRun)
		p.High = slices.Max(v.PerRun)
	}
	return p
}

// tick returns the mark of a value among the dots of its runs or trials.
func tick(at float64, bound result.Limit) drawing.Item {
	return drawing.Item{Style: drawing.Median(""), From: at, To: at, Bound: bound}
}

// valueMs converts a time of a result's table. It returns NaN if the value is missing.
func valueMs(v result.Value) float64 { return PointOf(0, v).Y / 1e3 }
