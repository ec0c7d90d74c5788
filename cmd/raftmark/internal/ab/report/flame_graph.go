package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"maps"
	"math"
	"slices"
	"strings"
)

//go:embed flame_graph.html
var flameGraphTemplate string

// Dimensions, in SVG units.
const (
	graphWidth  = 1200
	rowHeight   = 17
	letterWidth = 6.7
	widthMin    = 0.5
)

type graph struct {
	Title   string
	Samples float64
	Height  int
	Boxes   []box
}

type box struct {
	X, Width         float64
	Y                int
	Fill, Label, Tip string
}

// HTML renders the flame graph page. It has one graph per build, because a function that was removed does not appear in
// the new profile.
func (d *profileDiff) HTML(baseName, newName string) ([]byte, error) {
	page, err := template.New("page").Parse(flameGraphTemplate)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = page.Execute(&out, map[string]any{
		"Base":    baseName,
		"New":     newName,
		"Changes": d.Changes(),
		"Sigmas":  sigmas,
		"Width":   graphWidth,
		"Graphs":  []graph{d.graph("New: "+newName, 1), d.graph("Base: "+baseName, 0)},
	})
	return out.Bytes(), err
}

// graph lays out the flame graph of one build. Both graphs use the same scale.
func (d *profileDiff) graph(title string, side int) graph {
	g := graph{Title: title, Samples: d.root.total[side], Height: rowHeight}
	all, _ := d.change("", d.root.total)
	scale := graphWidth / max(all.BaseUs, all.NewUs) * d.usPerSample[side]
	var draw func(f *frame, x float64, y int)
	draw = func(f *frame, x float64, y int) {
		if width := f.total[side] * scale; width >= widthMin {
			g.Boxes = append(g.Boxes, d.box(f, x, y, width))
			g.Height = max(g.Height, y+rowHeight)
			for _, name := range slices.Sorted(maps.Keys(f.children)) {
				draw(f.children[name], x, y+rowHeight)
				x += f.children[name].total[side] * scale
			}
		}
	}
	draw(d.root, 0, 0)
	return g
}

func (d *profileDiff) box(f *frame, x float64, y int, width float64) box {
	c, beyondError := d.change(f.name, f.total)
	b := box{
		X:     math.Round(x*10) / 10,
		Y:     y,
		Width: math.Round(width*10) / 10,
		Fill:  "#d9d9d9",
		Tip:   fmt.Sprintf("%s\nbase %.3g µs, new %.3g µs per operation", f.name, c.BaseUs, c.NewUs),
	}

	if beyondError {
		light := int(200 - 80*math.Abs(c.NewUs-c.BaseUs)/max(c.NewUs, c.BaseUs))
		b.Fill = fmt.Sprintf("#ff%02x%02x", light, light)
		if c.NewUs < c.BaseUs {
			b.Fill = fmt.Sprintf("#%02x%02xff", light, light+30)
		}
	}

	label := []rune(f.name[strings.LastIndex(f.name, "/")+1:])
	if fit := int((width - 4) / letterWidth); fit >= len(label) {
		b.Label = string(label)
	} else if fit >= 4 {
		b.Label = string(label[:fit-1]) + "…"
	}
	return b
}
