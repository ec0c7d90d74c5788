package drawing

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/drawing/svg"
)

// Axis describes the scale of a chart. If Max <= Min, the range is computed from the data and the reference lines.
type Axis struct {
	Label    string
	Unit     Unit
	Symbol   string // the unit in a CSV file, if Unit does not imply it
	Log      bool
	Min, Max float64
	Ends     Ends
	Pad      float64     // padding around the data, as a fraction of the value (log axis) or of the range (linear axis)
	Limit    float64     // if positive, the maximum value that the axis extends to cover
	Count    int         // approximate number of ticks on a linear axis; 0 means the default
	Ticks    plot.Ticker // if set, overrides the default ticks for Unit
	Suffix   string      // appended to the last tick label
	NoGrid   bool
	Hidden   bool // draw only the grid lines
}

// Ends selects how the range of an axis is rounded.
type Ends int

// Values of Ends.
const (
	// Rounded extends a linear axis from zero to the next tick, and a log axis to the nearest labeled ticks outside
	// the data.
	Rounded Ends = iota
	// Steps extends a log axis to 1, 2 or 5 times a power of ten, even if the tick there has no label.
	Steps
	// Tight does not round.
	Tight
)

// Fit returns the axis with a range that covers the values. It ignores values that the axis cannot show.
func (a Axis) Fit(values ...float64) Axis {
	if a.Max > a.Min {
		return a
	}

	low := math.Inf(1)
	high := math.Inf(-1)
	for _, v := range values {
		if !math.IsNaN(v) && !math.IsInf(v, 0) && (v > 0 || !a.Log) {
			low = min(low, v)
			high = max(high, v)
		}
	}

	switch {
	case low > high && a.Log:
		low = 100
		high = 10_000
	case low > high:
		low = 0
		high = 1
	case a.Log:
		low /= 1 + a.Pad
		high *= 1 + a.Pad
	case a.Ends == Tight:
		room := a.Pad * max(high-low, high/4)
		low = max(low-room, min(low, 0))
		high += room
	default:
		high *= 1 + a.Pad
	}

	if a.Limit > 0 {
		low = min(low, a.Limit)
		high = min(high, a.Limit)
	}

	switch {
	case a.Ends == Tight && high > low:
		a.Min = low
		a.Max = high
	case !a.Log:
		a.Min, a.Max = 0, NiceCeil(high, a.count())
	case a.Ends == Steps:
		a.Min, a.Max = stepBounds(low, high)
	default:
		a.Min, a.Max = logBounds(low, high)
	}

	return a
}

func (a Axis) count() int { return cmp.Or(a.Count, 8) }

// clamp moves a value that is outside the range to the nearer end. NaN stays NaN.
func (a Axis) clamp(v float64) float64 { return min(max(v, a.Min), a.Max) }

// mappable returns v, or a.Min if the axis is logarithmic and v is not positive.
func (a Axis) mappable(v float64) float64 {
	if a.Log && v <= 0 {
		return a.Min
	}
	return v
}

func (a Axis) ticks(low, high float64) (ticks []plot.Tick) {
	switch {
	case a.Ticks != nil:
		ticks = slices.DeleteFunc(slices.Clone(a.Ticks.Ticks(low, high)), func(t plot.Tick) bool {
			return t.Value < low || t.Value > high+1e-9
		})
	case a.Log && a.Unit == Bytes:
		ticks = powersOfTwo(low, high)
	case a.Log:
		ticks = logTicks(low, high, a.Unit)
	case a.Unit == Count || a.Unit == PerSecond:
		ticks = LinearTicks(a.count(), Grouped)(low, high)
	case a.Unit == Milliseconds || a.Unit == Plain:
		ticks = LinearTicks(a.count(), Decimal)(low, high)
	case a.Unit == Microseconds: // three digits may not distinguish the ticks of a narrow range
		ticks = LinearTicks(a.count(), func(x, _ float64) string { return format.DurationWith(x, Number) })(low, high)
	default:
		ticks = LinearTicks(a.count(), func(x, _ float64) string { return Format(a.Unit, x) })(low, high)
	}

	for i := range ticks {
		if a.Hidden {
			ticks[i].Label = " " // a tick without a label has no grid line
		} else if i == len(ticks)-1 && !a.Log {
			ticks[i].Label += a.Suffix
		}
	}
	return ticks
}

// newFrame returns an empty plot with the given axes, whose ranges must already be set.
func newFrame(x, y Axis) *plot.Plot {
	p := newPlot()
	for on, a := range map[*plot.Axis]Axis{&p.X: x, &p.Y: y} {
		on.Min, on.Max, on.Tick.Marker = a.Min, a.Max, plot.TickerFunc(a.ticks)
		if a.Log {
			on.Scale = plot.LogScale{}
		}
		if a.Hidden {
			on.Tick.Label.Font.Size, on.Tick.Length, on.LineStyle.Width, on.Tick.LineStyle.Width, on.Padding = .1, 0, 0, 0, 0
		}
	}
	p.X.Label.Text = x.Label
	return p
}

// drawPlot draws p at a fixed width, and omits the labels of the x axis that would overlap. [svg.Elastic] does the same
// for a panel that stretches.
func drawPlot(p *plot.Plot, c draw.Canvas) {
	data := p.DataCanvas(c)
	style := &p.X.Tick.Label
	ticks := slices.DeleteFunc(p.X.Tick.Marker.Ticks(p.X.Min, p.X.Max), plot.Tick.IsMinor)
	labels := omitting{style.Handler, map[string]bool{}}
	for i, scale := range svg.MinScales(len(ticks), func(i int) (at, width vg.Length) {
		return data.X(p.X.Norm(ticks[i].Value)), style.Width(ticks[i].Label)
	}) {
		labels.omit[ticks[i].Label] = scale > 1
	}
	style.Handler = labels
	p.Draw(c)
}

// omitting is a text handler that skips some labels. Removing them from the ticks would move the data area.
type omitting struct {
	text.Handler
	omit map[string]bool
}

// Draw implements text.Handler.
func (o omitting) Draw(c vg.Canvas, label string, style text.Style, at vg.Point) {
	if !o.omit[label] {
		o.Handler.Draw(c, label, style, at)
	}
}

// Bare returns a plot with invisible axes, the given x range, and a y range of 0 to 1.
func Bare(from, to float64) *plot.Plot {
	return newFrame(Axis{Min: from, Max: to, Hidden: true, Ticks: plot.ConstantTicks{{Value: to}}},
		Axis{Max: 1, Hidden: true, Ticks: plot.ConstantTicks{}})
}

// LinearTicks returns about count ticks at multiples of 1, 2 or 5 times a power of ten.
func LinearTicks(count int, label func(x, step float64) string) plot.TickerFunc {
	return func(low, high float64) []plot.Tick {
		step := NiceStep((high - low) / float64(count))
		var ticks []plot.Tick
		for i := math.Ceil(low/step - 1e-9); i*step <= high+step*1e-9; i++ {
			x := i*step + 0 // adding 0 avoids negative zero
			ticks = append(ticks, plot.Tick{Value: x, Label: label(x, step)})
		}
		return ticks
	}
}

// NiceStep rounds a step up to 1, 2 or 5 times a power of ten.
func NiceStep(raw float64) float64 {
	if raw <= 0 || math.IsNaN(raw) || math.IsInf(raw, 0) {
		return 1
	}
	power := math.Pow(10, math.Floor(math.Log10(raw)))
	for _, factor := range []float64{1, 2, 5} {
		if raw <= factor*power*1.0001 {
			return factor * power
		}
	}
	return 10 * power
}

// NiceCeil rounds x up to a multiple of the tick step for an axis with about count ticks.
func NiceCeil(x float64, count int) float64 {
	if x <= 0 {
		return 1
	}
	step := NiceStep(x / float64(count))
	return math.Ceil(x/step-1e-9) * step
}

// fewDecades is the axis span, in decades, below which a log axis also labels 2 and 5 times each power of ten.
const fewDecades = 2.3

// logTicks returns the ticks of a log axis. It labels the powers of ten. If the axis spans less than fewDecades, it
// also labels 2 and 5 times each power.
func logTicks(low, high float64, u Unit) (ticks []plot.Tick) {
	few := math.Log10(high/low) < fewDecades
	for exponent := math.Floor(math.Log10(low)); exponent <= math.Ceil(math.Log10(high)); exponent++ {
		for factor := 1.0; factor < 10; factor++ {
			tick := plot.Tick{Value: factor * math.Pow(10, exponent)}
			if factor == 1 || (few && (factor == 2 || factor == 5)) {
				tick.Label = Format(u, tick.Value)
			}
			if tick.Value >= low*.999 && tick.Value <= high*1.001 {
				ticks = append(ticks, tick)
			}
		}
	}
	return ticks
}

// powersOfTwo puts a tick at each power of two, and labels common message sizes.
func powersOfTwo(low, high float64) (ticks []plot.Tick) {
	labels := map[float64]string{64: "64 B", 1 << 10: "1 KiB", 16 << 10: "16 KiB", 1 << 20: "1 MiB", 16 << 20: "16 MiB"}
	for x := 1.0; x <= high; x *= 2 {
		if x >= low {
			ticks = append(ticks, plot.Tick{Value: x, Label: labels[x]})
		}
	}
	return ticks
}

// logBounds is like stepBounds, but widens a range of at least fewDecades to powers of ten, so that both ends have
// labels.
func logBounds(low, high float64) (float64, float64) {
	low, high = stepBounds(low, high)
	if math.Log10(high/low) >= fewDecades {
		low = math.Pow(10, math.Floor(math.Log10(low)+1e-9))
		high = math.Pow(10, math.Ceil(math.Log10(high)-1e-9))
	}
	return low, high
}

// stepBounds rounds a range of positive values outwards to 1, 2 or 5 times a power of ten.
func stepBounds(low, high float64) (float64, float64) {
	down := math.Pow(10, math.Floor(math.Log10(low)))
	for _, factor := range []float64{5, 2, 1} {
		if factor*down <= low {
			low = factor * down
			break
		}
	}

	up := math.Pow(10, math.Floor(math.Log10(high)))
	for _, factor := range []float64{1, 2, 5, 10} {
		if factor*up >= high {
			high = factor * up
			break
		}
	}

	if high <= low {
		high = 10 * low
	}
	return low, high
}
