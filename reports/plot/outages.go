package plot

import (
	"fmt"
	"slices"
	"strconv"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/internal/svg"
	"github.com/raftmark/raftmark/reports/stat"
)

// WaitRow holds the outage of each trial of an arm.
type WaitRow struct {
	Label string
	Waits []Wait
}

// Link is the hyperlink of a mark.
type Link = svg.Link

// Wait is the outage of one trial.
type Wait struct {
	Ms float64
	Link
}

func (r WaitRow) sample() stat.Sample {
	ms := make([]float64, len(r.Waits))
	for i, w := range r.Waits {
		ms[i] = w.Ms
	}
	return stat.Sorted(ms)
}

// Band is a labelled range of the axis, in milliseconds. It is omitted if High is 0.
type Band struct {
	Low, High float64
	Label     string
}

// WaitDots draws one row per arm, with a dot per trial and the median. The median of a small sample is labelled with n.
func WaitDots(name, title string, band Band, rows []WaitRow) Figure {
	f := Figure{
		Name: name, Title: title, Alt: "One dot per trial, in milliseconds. ", linked: true,
		rows: [][]string{{"arm", "wait_ms"}},
	}
	high := band.High
	var all []float64
	for _, r := range rows {
		sample := r.sample()
		for _, ms := range sample {
			f.rows = append(f.rows, []string{r.Label, number(ms)})
			high, all = max(high, ms), append(all, ms)
		}
		if most, ok := sample.Max(); ok {
			f.Alt += fmt.Sprintf("%s: %d trials from %.0f to %.0f ms. ", r.Label, len(sample), sample[0], most)
		}
	}
	wide := needsLog([]CDFArm{{Outages: stat.Sorted(all)}})
	f.compose = func(s *sheet) { composeWaits(s, band, rows, high, wide) }
	return f
}

const waitLane = vg.Length(54)

func composeWaits(s *sheet, band Band, rows []WaitRow, high float64, wide bool) {
	p := newPlot()
	p.X.Min, p.X.Max = 0, niceCeil(high, 6)
	p.X.Tick.Marker = plot.TickerFunc(func(low, high float64) []plot.Tick {
		ticks := linear(6, plain)(low, high)
		ticks[len(ticks)-1].Label += " ms"
		return ticks
	})
	if wide {
		low := band.Low
		for _, r := range rows {
			if sample := r.sample(); len(sample) > 0 && (low == 0 || sample[0] < low) {
				low = max(sample[0], .1)
			}
		}
		p.X.Scale = plot.LogScale{}
		p.X.Min, p.X.Max = logBounds(low, high)
		p.X.Tick.Marker = plot.TickerFunc(milliTicks)
	}
	p.Y.Min, p.Y.Max = -.5, float64(len(rows))-.5
	if band.High > 0 {
		p.Y.Max += .35
		p.Add(rectangle(band.Low, band.High, p.Y.Min, p.Y.Max, shade.light))
	}
	addGrid(p, false, true)
	var names plot.ConstantTicks
	for i, r := range rows {
		at := float64(len(rows) - 1 - i)
		names = append(names, plot.Tick{Value: at + .12, Label: show.Arm(r.Label)})
		p.Add(waitRow(r, i, at))
	}
	p.Y.Tick.Marker = names
	p.Y.Tick.Label.Color = ink.light
	if band.High > 0 {
		p.Add(mark(func(c *draw.Canvas, x, _ func(float64) vg.Length) {
			c.FillText(textStyle(muted, textSize-1, false), vg.Point{X: x(band.Low) + 5, Y: c.Max.Y - 3}, band.Label)
		}))
	}
	s.panel(p, waitLane*vg.Length(p.Y.Max-p.Y.Min)+24)
}

// waitRow draws the dots of an arm, and its median as a labelled tick.
func waitRow(r WaitRow, series int, at float64) mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		middle := y(at + .12)
		style := draw.GlyphStyle{Color: armTint(series, r.Label).alpha(.75), Radius: 5, Shape: draw.CircleGlyph{}}
		waits := slices.Clone(r.Waits)
		slices.SortStableFunc(waits, func(a, b Wait) int { return int(1e3*a.Ms) - int(1e3*b.Ms) })
		for _, w := range waits {
			svg.Linked(c, w.Link, func() { c.DrawGlyphNoClip(style, vg.Point{X: x(w.Ms), Y: middle}) })
		}
		if sample := r.sample(); len(sample) > 0 {
			p50, n := sample.OrderStatistic(.5), ""
			if len(sample) < stat.MinSample(.5) {
				n = fmt.Sprintf(" (n = %d)", len(sample))
			}
			c.StrokeLine2(ink.line(2.25), x(p50), middle-10, x(p50), middle+10)
			text := textStyle(ink, textSize-1, true)
			text.XAlign = draw.XCenter
			c.FillText(text, vg.Point{X: x(p50), Y: middle - 11}, fmt.Sprintf("median %.0f ms%s", p50, n))
		}
	}
}

// milliTicks returns the ticks for a log axis in milliseconds.
func milliTicks(low, high float64) []plot.Tick {
	ticks := logDuration(1e3*low, 1e3*high)
	for i := range ticks {
		ticks[i].Value /= 1e3
	}
	return ticks
}

// CDFArm holds the outages of one arm, in milliseconds.
type CDFArm struct {
	Label   string
	Outages stat.Sample
	// Control marks fault-free trials; they are drawn grey.
	Control bool
}

// OutageCDF draws the cumulative distribution of outages. least is the shortest possible outage in milliseconds, or 0
// if it is not known.
func OutageCDF(name, kind string, arms []CDFArm, least float64) Figure {
	wide := needsLog(arms)
	scale := "ms"
	if wide {
		scale = "log scale"
	}
	f := Figure{
		Name:  name,
		Title: fmt.Sprintf("Outage after %s: distribution over trials (%s; %s)", kind, scale, countsOf(arms)),
		Alt:   "Cumulative distribution of the outage. " + describeCDF(arms),
		rows:  [][]string{{"arm", "control", "outage_ms", "share_of_trials"}},
	}
	high := least
	for _, arm := range arms {
		if most, ok := arm.Outages.Max(); ok {
			high = max(high, most)
		}
		for _, step := range arm.Outages.ECDF() {
			f.rows = append(f.rows, []string{arm.Label, strconv.FormatBool(arm.Control), number(step.X), number(step.P)})
		}
	}
	f.compose = func(s *sheet) { composeCDF(s, arms, least, high, wide) }
	return f
}

// linearSpread is the maximum ratio of the longest outage to the median for a linear axis.
const linearSpread = 8

// needsLog reports whether one outage is so long that a linear axis would compress all others.
func needsLog(arms []CDFArm) bool {
	var all []float64
	for _, arm := range arms {
		if !arm.Control {
			all = append(all, arm.Outages...)
		}
	}
	sample := stat.Sorted(all)
	most, ok := sample.Max()
	return ok && sample[0] > 0 && most > linearSpread*sample.OrderStatistic(.5)
}

// cdfAxis configures the outage axis and returns its minimum.
func cdfAxis(p *plot.Plot, arms []CDFArm, least, high float64, wide bool) float64 {
	p.X.Min, p.X.Max = 0, niceCeil(high*1.02, 8)
	p.X.Tick.Marker = linear(9, plain)
	p.X.Label.Text = "outage: longest time without an acknowledgement, ms"
	if !wide {
		return 0
	}
	low := high
	if least > 0 {
		low = least // keep the reference line visible, even if all outages are much longer
	}
	for _, arm := range arms {
		if shortest, ok := arm.Outages.Min(); ok && shortest > 0 {
			low = min(low, shortest)
		}
	}
	p.X.Scale = plot.LogScale{}
	p.X.Min, p.X.Max = logBounds(low, high)
	p.X.Tick.Marker = plot.TickerFunc(milliTicks)
	p.X.Label.Text = "outage: longest time without an acknowledgement (log)"
	return p.X.Min
}

func countsOf(arms []CDFArm) string {
	same, n := true, -1
	for _, arm := range arms {
		if arm.Control {
			continue
		}
		if n >= 0 && len(arm.Outages) != n {
			same = false
		}
		n = len(arm.Outages)
	}
	if same && n >= 0 {
		return fmt.Sprintf("%d trials each", n)
	}
	return "trial counts in the legend"
}

func describeCDF(arms []CDFArm) string {
	text := ""
	for _, arm := range arms {
		if low, ok := arm.Outages.Min(); ok {
			high, _ := arm.Outages.Max()
			text += fmt.Sprintf("%s: %d trials from %.0f to %.0f ms. ", arm.Label, len(arm.Outages), low, high)
		}
	}
	return text
}

func composeCDF(s *sheet, arms []CDFArm, least, high float64, wide bool) {
	p := newPlot()
	addGrid(p, true, true)
	begin := cdfAxis(p, arms, least, high, wide)
	p.Y.Min, p.Y.Max = 0, 1
	p.Y.Tick.Marker = linear(5, percent)
	var key []keyEntry
	series := 0
	for _, arm := range arms {
		look, dash := armTint(series, arm.Label), seriesDash(series)
		if arm.Control {
			look, dash = rule, nil
		} else {
			series++
		}
		points := []point{{begin, 0}}
		low, up := []point{}, []point{}
		before := 0.0
		band := stat.DKW(len(arm.Outages))
		for _, step := range arm.Outages.ECDF() {
			step.X = max(step.X, begin) // a log axis cannot show an outage of zero
			points = append(points, point{step.X, before}, point{step.X, step.P})
			low = append(low, point{step.X, max(0, before-band)}, point{step.X, max(0, step.P-band)})
			up = append(up, point{step.X, min(1, before+band)}, point{step.X, min(1, step.P+band)})
			before = step.P
		}
		points = append(points, point{p.X.Max, 1})
		if !arm.Control {
			p.Add(area(low, up, look.alpha(.10)))
		}
		p.Add(line(points, look.line(2.25, dash...)))
		key = append(key, keyEntry{label: fmt.Sprintf("%s (%d trials)", arm.Label, len(arm.Outages)), tint: look, dash: dash})
	}
	if least > 0 {
		label := textStyle(muted, textSize-1, false)
		p.Add(vertical(least, muted.line(1, 3, 3), "minimum election timeout", label))
	}
	s.key(key...)
	s.gap(4)
	s.label("cumulative share of trials")
	s.panel(p, 300)
}
