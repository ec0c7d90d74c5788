package svg

import (
	"math"
	"strings"

	"gonum.org/v1/plot/vg"
)

// gridPoint is a position in tenths of a unit, measured from the upper left corner of the canvas.
type gridPoint struct{ x, y int }

func (s gridPoint) from(t gridPoint) gridPoint { return gridPoint{s.x - t.x, s.y - t.y} }

// trace writes SVG path data. It rounds positions before it computes deltas, so that rounding errors do not accumulate.
func (v *Canvas) trace(path vg.Path) {
	t := pathWriter{out: &v.out}
	at := v.state().at
	on := func(pt vg.Point) gridPoint {
		pt = at.of(pt)
		return gridPoint{tenths(pt.X), tenths(v.height - pt.Y)}
	}
	for _, part := range path {
		switch part.Type {
		case vg.MoveComp:
			t.move(on(part.Pos))
		case vg.LineComp:
			t.line(on(part.Pos))
		case vg.ArcComp:
			t.arc(part, on, math.Hypot(at.a, at.b))
		case vg.CurveComp:
			t.curve(append(mapped(part.Control, on), on(part.Pos)))
		case vg.CloseComp:
			t.close()
		}
	}

	t.flush()
}

func mapped(points []vg.Point, on func(vg.Point) gridPoint) []gridPoint {
	spots := make([]gridPoint, 0, len(points)+1)
	for _, pt := range points {
		spots = append(spots, on(pt))
	}
	return spots
}

// pathWriter writes relative path commands. It buffers the last line segment, so that it can merge consecutive
// horizontal or vertical segments.
type pathWriter struct {
	out      *strings.Builder
	began    bool
	start    gridPoint // start of the current subpath
	at       gridPoint // start of the next command
	wait     gridPoint // the buffered segment, relative to at
	command  byte      // the last command, whose letter need not be repeated
	fraction bool      // the last number had a decimal point, so ".5" may follow without a separator
}

func (t *pathWriter) move(to gridPoint) {
	t.flush()
	if !t.began { // the first move is absolute, because the element may already contain another path
		t.write('M', to.x, to.y)
	} else {
		t.write('m', to.x-t.at.x, to.y-t.at.y)
	}
	t.began = true
	t.at = to
	t.start = to
	t.command = 'm'
}

func (t *pathWriter) line(to gridPoint) {
	step := to.from(gridPoint{t.at.x + t.wait.x, t.at.y + t.wait.y})
	flat := t.wait.y == 0 && step.y == 0 && t.wait.x*step.x >= 0
	upright := t.wait.x == 0 && step.x == 0 && t.wait.y*step.y >= 0
	if t.wait != (gridPoint{}) && !flat && !upright {
		t.flush()
	}
	t.wait = to.from(t.at)
}

func (t *pathWriter) flush() {
	step := t.wait
	switch {
	case step == gridPoint{}:
		return
	case step.y == 0:
		t.write('h', step.x)
	case step.x == 0:
		t.write('v', step.y)
	default:
		t.write('l', step.x, step.y)
	}
	t.at = gridPoint{t.at.x + step.x, t.at.y + step.y}
	t.wait = gridPoint{}
}

func (t *pathWriter) curve(points []gridPoint) {
	t.flush()
	var numbers []int
	for _, p := range points {
		numbers = append(numbers, p.x-t.at.x, p.y-t.at.y)
	}
	t.write(map[int]byte{2: 'q', 3: 'c'}[len(points)], numbers...)
	t.at = points[len(points)-1]
}

// arc writes an arc. It splits arcs over 180° in two, because an SVG arc cannot end at its start point.
func (t *pathWriter) arc(part vg.PathComp, on func(vg.Point) gridPoint, scale float64) {
	around := func(angle float64) gridPoint {
		sin, cos := math.Sincos(angle)
		return on(vg.Point{X: part.Pos.X + part.Radius*vg.Length(cos), Y: part.Pos.Y + part.Radius*vg.Length(sin)})
	}
	t.line(around(part.Start))
	t.flush()

	pieces := 1
	if math.Abs(part.Angle) > math.Pi {
		pieces = 2
	}

	sweep := 0 // SVG's y axis points down
	if part.Angle < 0 {
		sweep = 1
	}

	radius := tenths(part.Radius * vg.Length(scale))
	for i := range pieces {
		to := around(part.Start + part.Angle*float64(i+1)/float64(pieces))
		t.write('a', radius, radius, 0, 0, sweep*10, to.x-t.at.x, to.y-t.at.y)
		t.at = to
	}
}

func (t *pathWriter) close() {
	if t.start.from(t.at) == t.wait {
		t.wait = gridPoint{} // the close command draws this segment
	}
	t.flush()
	t.out.WriteByte('z')
	t.at = t.start
	t.command = 'z'
}

// write writes a command and its arguments, given in tenths, with as few separators as possible.
func (t *pathWriter) write(command byte, numbers ...int) {
	repeated := command == t.command && command != 'm' && command != 'M'
	if !repeated {
		t.out.WriteByte(command)
	}
	for i, n := range numbers {
		text := short(n)
		apart := repeated || i > 0
		if apart && text[0] != '-' && !(text[0] == '.' && t.fraction) {
			t.out.WriteByte(' ')
		}
		t.out.WriteString(text)
		t.fraction = strings.Contains(text, ".")
	}
	t.command = command
}
