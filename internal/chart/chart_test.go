package chart

import (
	"math"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg/draw"
)

func TestFitCoversTheValuesThatAnAxisCanShow(t *testing.T) {
	nan, inf := math.NaN(), math.Inf(1)
	for name, c := range map[string]struct {
		axis      Axis
		values    []float64
		low, high float64
	}{
		"linear":     {Axis{}, []float64{30, 77, nan, inf}, 0, 80},
		"tight":      {Axis{Ends: Tight, Pad: .1}, []float64{100, 200}, 90, 210},
		"negative":   {Axis{Ends: Tight}, []float64{-500, 1000}, -500, 1000},
		"log":        {Axis{Log: true}, []float64{0, 30, 400, inf}, 20, 500},
		"wide log":   {Axis{Log: true}, []float64{30, 40_000}, 10, 100_000},
		"steps":      {Axis{Log: true, Ends: Steps}, []float64{30, 40_000}, 20, 50_000},
		"limit":      {Axis{Log: true, Limit: 100}, []float64{30, 40_000}, 20, 100},
		"one value":  {Axis{Log: true, Ends: Tight}, []float64{10}, 10, 100},
		"fixed":      {Axis{Min: 1, Max: 2}, []float64{30}, 1, 2},
		"empty":      {Axis{}, nil, 0, 1},
		"only zeros": {Axis{Log: true}, []float64{0}, 100, 10_000},
	} {
		if got := c.axis.Fit(c.values...); got.Min != c.low || got.Max != c.high {
			t.Errorf("%s: got %g to %g, want %g to %g", name, got.Min, got.Max, c.low, c.high)
		}
	}
}

func TestTickLabels(t *testing.T) {
	wide := Axis{Unit: Milliseconds, Log: true, Min: 10, Max: 50_000}
	for want, a := range map[string]Axis{
		"64 B,1 KiB,16 KiB,1 MiB": {Unit: Bytes, Log: true, Min: 50, Max: 2e6},
		"500 µs,1 ms,2 ms":        {Unit: Milliseconds, Log: true, Min: .5, Max: 2},
		"0.1,1,10,100,1000":       {Unit: Plain, Log: true, Min: .1, Max: 1000},
		"0,50,100 ms":             {Unit: Milliseconds, Max: 100, Count: 2, Suffix: " ms"},
		"0 %,50 %,100 %":          {Unit: Share, Max: 1, Count: 2},
		"100 ms,10 s":             {Min: wide.Min, Max: wide.Max, Ticks: sparse(wide)},
	} {
		var labels []string
		for _, tick := range a.ticks(a.Min, a.Max) {
			if tick.Label != "" {
				labels = append(labels, tick.Label)
			}
		}
		if got := strings.Join(labels, ","); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// Measurements include zeros, gaps and operations without a reply, and a result may have none at all.
func TestPrimitivesDrawAnyValues(t *testing.T) {
	for _, values := range [][]float64{nil, {0}, {5}, {0, 5, math.NaN(), math.Inf(1), 7}, {5, math.Inf(1)}} {
		for _, log := range []bool{false, true} {
			axis, style := Axis{Log: log}, Style{Label: "arm", Tint: Blue, Width: 1, Glyph: draw.CircleGlyph{}}
			series, lane := Series{Style: style, Band: .1}, Lane{Text: "text"}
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
			for _, drawn := range []string{string(f.SVG(Wide)), f.HTML()} {
				if strings.Contains(drawn, "NaN") || strings.Contains(drawn, "Inf") || strings.Contains(drawn, "922337") {
					t.Errorf("%v, log %t: got invalid coordinates in\n%s", values, log, drawn)
				}
				if n := strings.Count(drawn, ">arm<"); n != 1+min(1, len(values)) {
					t.Errorf("%v, log %t: got %d legend entries, want one per primitive with data", values, log, n)
				}
			}
		}
	}
}

func TestLinesDeriveTheirData(t *testing.T) {
	s := Series{Style: Style{Label: "tcp"}}
	s.Add(1000, 420)
	s.Add(1500, math.NaN())
	s.AddInterval(2000, 1610, 1500, 1700)
	f := Lines{Panels: []Panel{{Series: []Series{s}}}}.Figure("p99", "title", "Lines.", "arm", "ops_per_s")
	want := "panel,arm,ops_per_s,y,low,high\n,tcp,1000,420,,\n,tcp,2000,1610,1500,1700\n"
	if got := string(f.CSV()); got != want {
		t.Errorf("got the data\n%swant\n%s", got, want)
	}
	if want := "Lines. tcp from 420 µs to 1.61 ms."; f.Alt != want {
		t.Errorf("got %q, want %q", f.Alt, want)
	}
}
