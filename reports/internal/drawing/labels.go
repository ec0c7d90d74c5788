package drawing

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// endForLabels returns a maximum for the log axis x that leaves space for the series labels after the last point.
func endForLabels(x Axis, p Panel, width vg.Length) float64 {
	style := Text(Ink, TextSize-1, false)
	widest := vg.Length(0)
	for _, s := range p.Series {
		widest = max(widest, style.Width(s.Label))
	}
	const axis = vg.Length(52) // approximate width of the y axis labels
	share := min(.6, float64((widest+namesGap+4)/(width-axis)))
	return x.Min * math.Pow(x.Max/(1+x.Pad)*1.06/x.Min, 1/(1-share))
}

// namesGap is the distance between the last points and their labels.
const namesGap = vg.Length(16)

// endName is the label at the end of a line.
type endName struct {
	Style
	x, wanted, y vg.Length
}

// endNames labels the last point of each line, without overlaps.
func endNames(series []Series) Mark {
	return func(c *draw.Canvas, x, y func(float64) vg.Length) {
		var names []endName
		right := vg.Length(0)
		for _, s := range series {
			if points := slices.DeleteFunc(s.measured(), Point.undrawable); len(points) > 0 && s.hasLine() {
				end := points[len(points)-1]
				names, right = append(names, endName{s.Style, x(end.X), y(end.Y), y(end.Y)}), max(right, x(end.X))
			}
		}
		const size = TextSize - 1
		spread(names, size*1.15, c.Min.Y+size/2, c.Max.Y-size/2)
		for _, n := range names {
			c.StrokeLine2(n.Tint.Line(.75), n.x+4, n.wanted, right+namesGap-2, n.y)
			c.FillText(centred(n.Tint, size, false, draw.XLeft), vg.Point{X: right + namesGap, Y: n.y}, n.Label)
		}
	}
}

// spread moves overlapping labels apart vertically, keeping them between low and high.
func spread(names []endName, height, low, high vg.Length) {
	slices.SortStableFunc(names, func(a, b endName) int { return cmp.Compare(a.wanted, b.wanted) })
	for range 100 { // each iteration halves the remaining overlap
		moved := false
		for i := range names {
			names[i].y = min(max(names[i].y, low+height*vg.Length(i)), high-height*vg.Length(len(names)-1-i))
			if i > 0 && names[i].y-names[i-1].y < height-.01 {
				middle := (names[i].y + names[i-1].y) / 2
				names[i-1].y, names[i].y = middle-height/2, middle+height/2
				moved = true
			}
		}
		if !moved {
			return
		}
	}
}

// labelFar is the penalty per rank for using a less preferred label position, in units of overlap area.
const labelFar = 8

// pointLabels draws the label of each point at the position with the smallest overlap with other elements.
func pointLabels(series []Series, yAxis Axis) Mark {
	series = slices.DeleteFunc(slices.Clone(series), func(s Series) bool { return s.Names == nil })
	return func(c *draw.Canvas, x, unclamped func(float64) vg.Length) {
		y := func(value float64) vg.Length { return unclamped(yAxis.clamp(value)) } // like the dots

		var taken []vg.Rectangle
		for _, s := range series {
			for i, pt := range s.Points {
				at := vg.Point{X: x(pt.X), Y: y(pt.Y)}
				before := s.Points[max(0, i-1)]
				if pt.undrawable() {
					continue
				}
				taken = append(taken, Around(at.X, at.Y, 6, 6))
				if !before.undrawable() {
					taken = append(taken, alongLine(vg.Point{X: x(before.X), Y: y(before.Y)}, at)...)
				}
				if pt.High > pt.Low {
					taken = append(taken, Around(at.X, (y(pt.Low)+y(pt.High))/2, 2, (y(pt.High)-y(pt.Low))/2))
				}
			}
		}

		for _, s := range series {
			style := Text(s.Tint, TextSize-1, false)
			for i, name := range s.Names {
				if s.Points[i].undrawable() {
					continue
				}
				places := labelPlaces(x(s.Points[i].X), y(s.Points[i].Y), style.Width(name), style.Font.Size+1)
				best := leastCovering(places, taken, c.Rectangle)
				taken = append(taken, best)
				c.FillText(style, vg.Point{X: best.Min.X, Y: best.Max.Y}, name)
			}
		}
	}
}

// leastCovering returns the candidate position that best avoids the occupied areas and stays within the panel.
func leastCovering(places, taken []vg.Rectangle, panel vg.Rectangle) (best vg.Rectangle) {
	least := vg.Length(math.Inf(1))
	for i, place := range places {
		outside := place.Size().X*place.Size().Y - overlap(place, panel)
		covered := outside*4 + vg.Length(i)*labelFar
		for _, r := range taken {
			covered += overlap(place, r)
		}
		if covered < least {
			best = place
			least = covered
		}
	}
	return best
}

// alongLine approximates a line segment with small boxes, for overlap detection.
func alongLine(a, b vg.Point) []vg.Rectangle {
	const step, half = 4, 2.5
	count := int(math.Hypot(float64(b.X-a.X), float64(b.Y-a.Y))/step) + 1
	var boxes []vg.Rectangle
	for i := range count {
		part := vg.Length(i) / vg.Length(count)
		boxes = append(boxes, Around(a.X+(b.X-a.X)*part, a.Y+(b.Y-a.Y)*part, half, half))
	}
	return boxes
}

// labelPlaces returns the positions for a point's label in order of preference.
func labelPlaces(x, y, width, height vg.Length) []vg.Rectangle {
	var places []vg.Rectangle
	for _, far := range []vg.Length{0, 12, 24} {
		for _, dy := range []vg.Length{-height / 2, far, -height - far} {
			for _, left := range []vg.Length{x + 8, x - 8 - width} {
				places = append(places, vg.Rectangle{
					Min: vg.Point{X: left, Y: y + dy},
					Max: vg.Point{X: left + width, Y: y + dy + height},
				})
			}
		}
	}
	return places
}

// overlap returns the area of the intersection of two rectangles.
func overlap(a, b vg.Rectangle) vg.Length {
	width := min(a.Max.X, b.Max.X) - max(a.Min.X, b.Min.X)
	height := min(a.Max.Y, b.Max.Y) - max(a.Min.Y, b.Min.Y)
	if width <= 0 || height <= 0 {
		return 0
	}
	return width * height
}
