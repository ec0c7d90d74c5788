package plot

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"image/color"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"

	"github.com/raftmark/raftmark/reports/internal/svg"
)

// Figure is a chart that can be rendered in several formats.
type Figure struct {
	Name  string // base name of the chart's files
	Title string // what it shows, with units and n
	Alt   string // the alternative text

	linked  bool       // the marks are hyperlinks
	rows    [][]string // the data drawn, with a header
	compose func(*sheet)
}

// pngDPI makes a chart 1290 pixels wide.
const pngDPI = 108

// textSize is the default font size. svgFont lists Liberation Sans, which the layout assumes, and fonts with its
// metrics.
const (
	textSize = svg.TextSize
	svgFont  = "'Liberation Sans',Arial,Helvetica,sans-serif"
)

// SVG returns a standalone SVG file with a white background.
func (f Figure) SVG(Size) []byte {
	s := f.sheet()
	return fmt.Appendf(nil, "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%[1]s\" height=\"%[2]s\" "+
		"viewBox=\"0 0 %[1]s %[2]s\" role=\"img\" aria-label=\"%[3]s\" fill=\"none\" font-family=\"%[4]s\" "+
		"font-size=\"%[5]g\">\n<path fill=\"#FFFFFF\" d=\"M0 0h%[1]sv%[2]sh-%[1]sz\"/>\n%[6]s</svg>\n",
		svg.Number(s.width), svg.Number(s.height), html.EscapeString(f.Alt), svgFont, textSize.Points(),
		s.markup(nil))
}

// Inline returns an SVG element for an HTML page. It has no background, and takes its colours from [StyleSheet].
func (f Figure) Inline(Size) string {
	s := f.sheet()
	return s.element(f.Alt)
}

// HTML returns responsive elements for a page, without the title. Text keeps its size at any width, and colours come
// from [StyleSheet]. A chart that cannot shrink scrolls in its own box.
func (f Figure) HTML() string {
	s := newSheet()
	f.compose(s)
	parts, ok := s.elements()
	if !ok {
		return "<div class=\"plot scroll\" tabindex=\"0\">" + s.element(f.Alt) + "</div>\n"
	}
	role := "img"
	if f.linked {
		role = "group"
	}
	return fmt.Sprintf("<div class=\"plot\" role=\"%s\" aria-label=\"%s\">\n%s</div>\n", role, html.EscapeString(f.Alt),
		parts)
}

func (s *sheet) element(alt string) string {
	return fmt.Sprintf("<svg class=\"sheet\" role=\"img\" aria-label=\"%s\" viewBox=\"0 0 %s %s\">\n%s</svg>",
		html.EscapeString(alt), svg.Number(s.width), svg.Number(s.height), s.markup(classOf))
}

// PNG returns the chart as a PNG image.
func (f Figure) PNG() ([]byte, error) {
	s := f.sheet()
	c := vgimg.NewWith(vgimg.UseWH(s.width, s.height), vgimg.UseDPI(pngDPI), vgimg.UseBackgroundColor(color.White))
	s.draw(draw.New(c))
	var b bytes.Buffer
	if _, err := (vgimg.PngCanvas{Canvas: c}).WriteTo(&b); err != nil {
		return nil, fmt.Errorf("draw %s: %w", f.Name, err)
	}
	return b.Bytes(), nil
}

// CSV returns the plotted data.
func (f Figure) CSV() []byte {
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	_ = w.WriteAll(f.rows) // writes to a bytes.Buffer cannot fail
	return b.Bytes()
}

// Named returns the chart with arm names instead of display labels in its data, for programs that read the CSV.
func (f Figure) Named(names map[string]string) Figure {
	if len(f.rows) == 0 {
		return f
	}
	rows := [][]string{f.rows[0]}
	for _, row := range f.rows[1:] {
		row = slices.Clone(row)
		for i, head := range f.rows[0] {
			if name, ok := names[row[i]]; ok && slices.Contains([]string{"arm", "series", "system", "transport"}, head) {
				row[i] = name
			}
		}
		rows = append(rows, row)
	}
	f.rows = rows
	return f
}

func (f Figure) sheet() *sheet {
	s := newSheet()
	s.title(f.Title)
	f.compose(s)
	return s
}

// markup returns the elements of the drawing.
func (s *sheet) markup(classes svg.Classes) string {
	v := svg.New(s.width, s.height, classes)
	s.draw(draw.New(v))
	return v.Markup()
}

// StyleSheet returns the charts' CSS variables for a light and a dark page, and the rules that use them.
func StyleSheet() (light, dark, rules string) {
	var l, d, r strings.Builder
	fmt.Fprintf(&r, "figure svg{fill:none;font:%gpx %s}\n", textSize.Points(), svgFont)
	for _, t := range tints() {
		fmt.Fprintf(&l, "--fig-%s:#%02X%02X%02X;", t.name, t.light.R, t.light.G, t.light.B)
		fmt.Fprintf(&d, "--fig-%s:#%02X%02X%02X;", t.name, t.dark.R, t.dark.G, t.dark.B)
		fmt.Fprintf(&r, ".f-%[1]s{fill:var(--fig-%[1]s)}.s-%[1]s{stroke:var(--fig-%[1]s)}\n", t.name)
	}
	return l.String(), d.String(), r.String()
}

// number formats a value for a CSV file.
func number(x float64) string { return strconv.FormatFloat(x, 'g', 6, 64) }

// Write creates dir, and writes each chart into it as SVG, PNG and CSV.
func Write(dir string, figures []Figure) error { return write(dir, figures, true) }

// WriteVectors is [Write] without the PNG files, which take most of the space.
func WriteVectors(dir string, figures []Figure) error { return write(dir, figures, false) }

// write uses all cores, because a PNG takes about a hundred times as long as an SVG.
func write(dir string, figures []Figure, pixels bool) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, f := range figures {
		group.Go(func() error { return f.write(dir, pixels) })
	}
	return group.Wait()
}

func (f Figure) write(dir string, pixels bool) error {
	files := map[string][]byte{".svg": f.SVG(Wide), ".csv": f.CSV()}
	if pixels {
		png, err := f.PNG()
		if err != nil {
			return err
		}
		files[".png"] = png
	}
	for extension, data := range files {
		if err := os.WriteFile(filepath.Join(dir, f.Name+extension), data, 0o644); err != nil {
			return err
		}
	}
	return nil
}
