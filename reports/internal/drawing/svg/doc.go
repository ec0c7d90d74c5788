// Package svg provides gonum/plot canvases that write compact SVG.
//
//	Canvas   rounds coordinates to tenths, uses relative commands, and merges strokes of one style into one path
//	Elastic  draws a panel that stretches to any width, while text and marks keep their size
//
// Example:
//
//	c := svg.New(300, 200, nil)
//	p.Draw(draw.New(c))
//	elements := c.Markup()
//
// The SVG output of gonum/plot is ten times as large, and would dominate the size of a page with a hundred charts.
package svg
