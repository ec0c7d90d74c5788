package svg

import (
	"fmt"
	"math"

	"gonum.org/v1/plot/vg"
)

// labelGap is the minimum space between two labels on a line.
const labelGap = vg.Length(5)

// MinScales takes n centred labels on a line, from left to right. For each one, it returns the minimum factor on the
// line's length at which the label can be shown. As the line shrinks, every second label disappears, then every second
// one of the rest, so evenly spaced ticks stay evenly spaced.
func MinScales(n int, label func(i int) (at, width vg.Length)) []vg.Length {
	scales := make([]vg.Length, n)
	for step := 1; step < n; step *= 2 {
		var scale vg.Length
		for i := step; i < n; i += step {
			left, leftWidth := label(i - step)
			right, rightWidth := label(i)
			scale = max(scale, ((leftWidth+rightWidth)/2+labelGap)/(right-left))
		}
		for i := step; i < n; i += 2 * step {
			scales[i] = scale
		}
	}
	return scales
}

// The container widths at which labels appear. A page's charts are between widthMin and widthMax pixels wide.
const widthMin, widthStep, widthMax = 200, 50, 1100

// hiddenBelow returns the CSS class that hides an element if its container is narrower than width.
func hiddenBelow(width vg.Length) string {
	if width <= widthMin {
		return ""
	}
	return fmt.Sprintf(" o%.0f", min(widthStep*math.Ceil(float64(width)/widthStep), widthMax))
}

// HidingRules returns the CSS rules that hide overlapping labels. The parent of each panel must be a query container.
func HidingRules() (rules string) {
	for width := widthMin + widthStep; width <= widthMax; width += widthStep {
		rules += fmt.Sprintf("@container(width<%[1]dpx){.o%[1]d{display:none}}\n", width)
	}
	return rules
}
