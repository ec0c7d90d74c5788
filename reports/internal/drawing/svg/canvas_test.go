package svg

import (
	"image/color"
	"math"
	"strings"
	"testing"

	"gonum.org/v1/plot/vg"
)

func at(x, y vg.Length) vg.Point { return vg.Point{X: x, Y: y} }

func pathOf(points ...vg.Point) vg.Path {
	var path vg.Path
	path.Move(points[0])
	for _, pt := range points[1:] {
		path.Line(pt)
	}
	return path
}

// Each case draws on a canvas of 100 × 100 units. The canvas's y axis points up, and the SVG's y axis points down.
func TestCanvasWritesCompactPaths(t *testing.T) {
	box := pathOf(at(10, 10), at(20, 10), at(20, 15), at(10, 15))
	box.Close()
	var circle vg.Path
	circle.Move(at(53, 50))
	circle.Arc(at(50, 50), 3, 0, 2*math.Pi)

	for _, c := range []struct {
		name, want string
		draw       func(v *Canvas)
	}{
		{"collinear segments are merged", `<path class="s-blue" d="M0 100h30v-10l.5-.5.5 1"/>`, func(v *Canvas) {
			v.Stroke(pathOf(at(0, 0), at(10, 0), at(30, 0), at(30, 10), at(30.5, 10.5), at(31, 9.5)))
		}},
		{"a line that reverses direction is not merged", `<path class="s-blue" d="M0 100h30-10"/>`, func(v *Canvas) {
			v.Stroke(pathOf(at(0, 0), at(30, 0), at(20, 0)))
		}},
		{"rounding errors do not accumulate", `<path class="s-blue" d="M0 100l.3-.3.4-.4.3-.3"/>`, func(v *Canvas) {
			v.Stroke(pathOf(at(0, 0), at(.34, .34), at(.68, .68), at(1.02, 1.02)))
		}},
		{"lines of one style share a path", `<path class="s-blue" d="M0 100h10M0 90h10"/>`, func(v *Canvas) {
			v.Stroke(pathOf(at(0, 0), at(10, 0)))
			v.Stroke(pathOf(at(0, 10), at(10, 10)))
		}},
		{"translucent lines stay separate", `<path class="s-blue" stroke-opacity=".5" d="M0 100h10"/>
<path class="s-blue" stroke-opacity=".5" d="M0 90h10"/>`, func(v *Canvas) {
			v.SetColor(color.NRGBA{B: 0xFF, A: 0x80})
			v.Stroke(pathOf(at(0, 0), at(10, 0)))
			v.Stroke(pathOf(at(0, 10), at(10, 10)))
		}},
		{"box ends with closepath", `<path class="f-blue" d="M10 90h10v-5h-10z"/>`, func(v *Canvas) { v.Fill(box) }},
		{"circle uses two arcs", `<path class="f-blue" d="M53 50a3 3 0 0 0-6 0 3 3 0 0 0 6 0"/>`,
			func(v *Canvas) { v.Fill(circle) }},
		{"translation and rotation", `<path class="s-blue" d="M10 100v-5"/>`, func(v *Canvas) {
			v.Push()
			v.Translate(at(10, 0))
			v.Rotate(math.Pi / 2)
			v.Stroke(pathOf(at(0, 0), at(5, 0)))
			v.Pop()
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := New(100, 100, func(color.NRGBA) string { return "blue" })
			v.SetColor(color.NRGBA{B: 0xFF, A: 0xFF})
			v.SetLineWidth(1)
			c.draw(v)
			if got := strings.TrimSpace(v.Markup()); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
