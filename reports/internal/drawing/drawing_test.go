package drawing

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"

	"github.com/raftmark/raftmark/bench/result"
)

// Fit chooses an axis range that covers the values. It ignores the values that the axis cannot show: NaN, infinity, and
// zero on a logarithmic axis.
func TestFitCoversTheValuesThatAnAxisCanShow(t *testing.T) {
	nan := math.NaN()
	inf := math.Inf(1)
	for name, c := range map[string]struct {
		axis             Axis
		values           []float64
		wantMin, wantMax float64
	}{
		"linear axis":                           {Axis{}, []float64{30, 77, nan, inf}, 0, 80},
		"tight range with padding":              {Axis{Ends: Tight, Pad: .1}, []float64{100, 200}, 90, 210},
		"negative values":                       {Axis{Ends: Tight}, []float64{-500, 1000}, -500, 1000},
		"logarithmic axis":                      {Axis{Log: true}, []float64{0, 30, 400, inf}, 20, 500},
		"logarithmic axis over several decades": {Axis{Log: true}, []float64{30, 40_000}, 10, 100_000},
		"range ends at 1-2-5 steps":             {Axis{Log: true, Ends: Steps}, []float64{30, 40_000}, 20, 50_000},
		"upper limit":                           {Axis{Log: true, Limit: 100}, []float64{30, 40_000}, 20, 100},
		"one value":                             {Axis{Log: true, Ends: Tight}, []float64{10}, 10, 100},
		"fixed range":                           {Axis{Min: 1, Max: 2}, []float64{30}, 1, 2},
		"no values":                             {Axis{}, nil, 0, 1},
		"only zeros":                            {Axis{Log: true}, []float64{0}, 100, 10_000},
	} {
		if got := c.axis.Fit(c.values...); got.Min != c.wantMin || got.Max != c.wantMax {
			t.Errorf("%s: got the axis range %g to %g, want %g to %g", name, got.Min, got.Max, c.wantMin, c.wantMax)
		}
	}
}

func TestTickLabels(t *testing.T) {
	for want, a := range map[string]Axis{
		"64 B,1 KiB,16 KiB,1 MiB": {Unit: Bytes, Log: true, Min: 50, Max: 2e6},
		"500 µs,1 ms,2 ms":        {Unit: Milliseconds, Log: true, Min: .5, Max: 2},
		"0.1,1,10,100,1000":       {Unit: Plain, Log: true, Min: .1, Max: 1000},
		"0,50,100 ms":             {Unit: Milliseconds, Max: 100, Count: 2, Suffix: " ms"},
		"0%,50%,100%":             {Unit: Share, Max: 1, Count: 2},
	} {
		var labels []string
		for _, tick := range a.ticks(a.Min, a.Max) {
			if tick.Label != "" {
				labels = append(labels, tick.Label)
			}
		}
		if got := strings.Join(labels, ","); got != want {
			t.Errorf("got tick labels %s, want %s", got, want)
		}
	}
}

// A series of measurements can be empty, or can include zeros, NaN and infinite latencies (operations without a reply).
func TestChartsDrawEmptyAndNonFiniteValues(t *testing.T) {
	for _, values := range [][]float64{nil, {0}, {5}, {0, 5, math.NaN(), math.Inf(1), 7}, {5, math.Inf(1)}} {
		for _, logarithmic := range []bool{false, true} {
			axis := Axis{Log: logarithmic}
			style := Style{Label: "arm", Tint: Blue, Width: 1, Glyph: draw.CircleGlyph{}}
			series := Series{Style: style, Band: .1}
			lane := Lane{Text: "text"}
			for i, v := range values {
				series.AddInterval(float64(i), v, v/2, v*2)
				lane.AddRange(Style{Tint: Blue, Box: true}, 0, v)
			}
			if len(values) > 1 {
				series.Add(math.NaN(), 5)
			}

			lane.Add(style, values...)
			f := NewData("alt").Figure("name", "title", func(s *Sheet) {
				Lines{}.Draw(s)
				Rows{}.Draw(s)
				Lines{X: axis, Y: axis, Panels: []Panel{{Series: []Series{series, series}}}}.Draw(s)
				Rows{X: axis, Lane: 10, Panels: []RowPanel{{Rows: []Row{{Lanes: []Lane{lane}}}}, {}}}.Draw(s)
			})

			for _, markup := range []string{string(f.SVG()), f.HTML()} {
				// 922337 is the beginning of the minimum int64, which results from converting NaN to an integer.
				if strings.Contains(markup, "NaN") || strings.Contains(markup, "Inf") || strings.Contains(markup, "922337") {
					t.Errorf("values %v, logarithmic=%t: got invalid coordinates in\n%s", values, logarithmic, markup)
				}
				if n := strings.Count(markup, ">arm<"); n != 1+min(1, len(values)) {
					t.Errorf("values %v, logarithmic=%t: got %d legend entries, want one for each chart that has data", values,
						logarithmic, n)
				}
			}
		}
	}
}

func TestLineChartGeneratesCSVAndAltText(t *testing.T) {
	s := Series{Label: "tcp"}
	s.Add(1000, 420)
	s.Add(1500, math.NaN())
	s.AddInterval(2000, 1610, 1500, 1700)
	s.Points[2].YBound = result.AtMost
	l := Lines{X: Axis{Unit: PerSecond}, Panels: []Panel{{Series: []Series{s}}}}
	f := l.Figure("p99", "title", "Lines.", "arm", "ops_per_s")
	want := "panel,arm,ops_per_s,y,low,high,x_unit,y_unit,x_bound,y_bound\n" +
		",tcp,1000,420,,,1/s,us,,\n,tcp,2000,1610,1500,1700,1/s,us,,upper\n"
	if got := string(f.CSV()); got != want {
		t.Errorf("got CSV\n%swant\n%s", got, want)
	}
	if want := "Lines. tcp from 420 µs to 1.61 ms."; f.Alt != want {
		t.Errorf("got alt text %q, want %q", f.Alt, want)
	}
}

// checkNoOverlap checks that adjacent labels do not overlap. positions has the center of each label, from left to
// right.
func checkNoOverlap(t *testing.T, caseName string, positions []float64, labels []string) {
	t.Helper()
	style := Text(Muted, TextSize, false)
	for i := 1; i < len(positions); i++ {
		if space := positions[i] - positions[i-1] - float64(style.Width(labels[i-1])+style.Width(labels[i]))/2; space < 3 {
			t.Errorf("%s: labels %q and %q are %.1f px apart, want at least 3 px", caseName, labels[i-1], labels[i], space)
		}
	}
}

func TestLabelsOfAHorizontalAxisNeverOverlap(t *testing.T) {
	parseFloat := func(text string) float64 {
		x, _ := strconv.ParseFloat(text, 64)
		return x
	}
	marginPattern := regexp.MustCompile(`--l:([\d.]+)px;--r:([\d.]+)px`)

	// labelPattern captures a label's position in percent, the minimum chart width at which it is shown, and its text.
	labelPattern := regexp.MustCompile(`<text x="([\d.]+)%"[^>]* class="m(?: o(\d+))? [^>]*>([^<]+)<`)
	for name, x := range map[string]Axis{
		"large counts":     {Unit: Count, Max: 160_000},
		"logarithmic axis": {Unit: Microseconds, Log: true, Min: 100, Max: 10_000},
		"many ticks":       {Unit: Count, Max: 400_000, Count: 40},
		"long unit suffix": {Unit: Milliseconds, Max: 8000, Suffix: " ms after the fault"},
	} {
		rows := Rows{X: x, Lane: 10, Panels: []RowPanel{{Rows: []Row{{Label: "pipelining"}}}}}
		page := NewData("").Figure("", "", rows.Draw).HTML()
		m := marginPattern.FindStringSubmatch(page)
		for width := 200.0; width <= 1080; width += 10 {
			var positions []float64
			var labels []string
			for _, l := range labelPattern.FindAllStringSubmatch(page, -1) {
				if width >= parseFloat(l[2]) {
					positions, labels = append(positions, parseFloat(l[1])/100*(width-parseFloat(m[1])-parseFloat(m[2]))),
						append(labels, l[3])
				}
			}
			checkNoOverlap(t, fmt.Sprintf("%s at %g px", name, width), positions, labels)
			if len(labels) == 0 || (width == 1080 && len(labels) < 7) {
				t.Errorf("%s at %g px: got the labels %q, want at least 1 label, and at least 7 at full width", name, width, labels)
			}
		}

		for rows.Columns = 1; rows.Columns <= 3; rows.Columns++ {
			var c recorder.Canvas
			s := NewSheet()
			rows.Draw(s)
			s.draw(draw.NewCanvas(&c, s.Width, s.height))
			var positions []float64
			var labels []string
			for _, action := range c.Actions {
				if l, ok := action.(*recorder.FillString); ok && strings.ContainsAny(l.String, "0123456789") {
					center := l.Point.X + Text(Muted, TextSize, false).Width(l.String)/2
					positions, labels = append(positions, float64(center)), append(labels, l.String)
				}
			}
			checkNoOverlap(t, fmt.Sprintf("%s in %d columns", name, rows.Columns), positions, labels)
			if len(labels) < 2 {
				t.Errorf("%s in %d columns: got the labels %q, want at least 2", name, rows.Columns, labels)
			}
			rows.Panels = append(rows.Panels, RowPanel{})
		}
	}

	if _, _, rules := StyleSheet(); !strings.Contains(rules, "@container(width<450px){.o450{display:none}}") {
		t.Errorf("the style sheet has no rule that hides labels in narrow charts:\n%s", rules)
	}
}
