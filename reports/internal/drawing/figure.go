package drawing

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"

	"github.com/raftmark/raftmark/reports/internal/drawing/svg"
)

// Figure is a chart that can be rendered in several formats. Users name it plot.Figure.
type Figure struct {
	Name  string // base name of the chart's files
	Title string // describes the chart, including units and sample size
	Alt   string // alt text for screen readers
	// Interactive is an HTML page with an interactive version of the chart, or nil.
	Interactive []byte

	linked  bool       // the marks are hyperlinks
	rows    [][]string // the plotted data as CSV rows, header first
	compose func(*Sheet)
}

// Data collects the plotted data and the alternative text of a figure.
type Data struct {
	Alt    string
	Linked bool // the marks are hyperlinks
	rows   [][]string
}

// NewData returns a Data with the given initial alt text and CSV column names.
func NewData(alt string, columns ...string) *Data { return &Data{Alt: alt, rows: [][]string{columns}} }

// Row adds a line to the CSV file. A float64 is formatted by [Number].
func (d *Data) Row(cells ...any) {
	row := make([]string, len(cells))
	for i, cell := range cells {
		if x, ok := cell.(float64); ok {
			row[i] = Number(x)
		} else {
			row[i] = fmt.Sprint(cell)
		}
	}
	d.rows = append(d.rows, row)
}

// Sayf appends to the alternative text.
func (d *Data) Sayf(format string, args ...any) { d.Alt += fmt.Sprintf(format, args...) }

// Figure returns a figure that is drawn by calling compose, once per output format.
func (d *Data) Figure(name, title string, compose func(*Sheet)) Figure {
	return Figure{Name: name, Title: title, Alt: d.Alt, linked: d.Linked, rows: d.rows, compose: compose}
}

// pngDPI is the resolution of PNG output, which gives a width of 1290 pixels.
const pngDPI = 108

// TextSize is the default font size. svgFont lists Liberation Sans, which the layout assumes, followed by
// metric-compatible fallback fonts.
const (
	TextSize = svg.TextSize
	svgFont  = "'Liberation Sans',Arial,Helvetica,sans-serif"
)

// SVG returns a standalone SVG file with a white background.
func (f Figure) SVG() []byte {
	s := f.sheet()
	return fmt.Appendf(nil, "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%[1]s\" height=\"%[2]s\" "+
		"viewBox=\"0 0 %[1]s %[2]s\" role=\"img\" aria-label=\"%[3]s\" fill=\"none\" font-family=\"%[4]s\" "+
		"font-size=\"%[5]g\">\n<path fill=\"#FFFFFF\" d=\"M0 0h%[1]sv%[2]sh-%[1]sz\"/>\n%[6]s</svg>\n",
		svg.Number(s.Width), svg.Number(s.height), html.EscapeString(f.Alt), svgFont, TextSize.Points(),
		s.markup(nil))
}

// HTML renders the chart as responsive HTML, without the title. Text keeps its size at any width, and colors come from
// [StyleSheet]. A chart that cannot shrink is placed in a scrollable container.
func (f Figure) HTML() string {
	s := NewSheet()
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

func (s *Sheet) element(alt string) string {
	return fmt.Sprintf("<svg class=\"sheet\" role=\"img\" aria-label=\"%s\" viewBox=\"0 0 %s %s\">\n%s</svg>",
		html.EscapeString(alt), svg.Number(s.Width), svg.Number(s.height), s.markup(classOf))
}

// PNG returns the chart as a PNG image.
func (f Figure) PNG() ([]byte, error) {
	s := f.sheet()
	c := vgimg.NewWith(vgimg.UseWH(s.Width, s.height), vgimg.UseDPI(pngDPI), vgimg.UseBackgroundColor(color.White))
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

// Named returns a copy of the chart whose CSV data identifies each experiment arm by its full name instead of its
// display label, for use by scripts.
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

func (f Figure) sheet() *Sheet {
	s := NewSheet()
	s.title(f.Title)
	f.compose(s)
	return s
}

// markup returns the SVG elements of the sheet.
func (s *Sheet) markup(classes svg.Classes) string {
	v := svg.New(s.Width, s.height, classes)
	s.draw(draw.New(v))
	return v.Markup()
}

// StyleSheet returns the charts' CSS variables for a light and a dark page, and the rules that use them.
func StyleSheet() (light, dark, rules string) {
	var l, d, r strings.Builder
	fmt.Fprintf(&r, "figure svg{fill:none;font:%gpx %s}\n", TextSize.Points(), svgFont)
	for _, t := range tints() {
		fmt.Fprintf(&l, "--fig-%s:#%06X;", t.Name(), palette[t].light)
		fmt.Fprintf(&d, "--fig-%s:#%06X;", t.Name(), palette[t].dark)
		fmt.Fprintf(&r, ".f-%[1]s{fill:var(--fig-%[1]s)}.s-%[1]s{stroke:var(--fig-%[1]s)}\n", t.Name())
	}
	return l.String(), d.String(), r.String() + svg.HidingRules()
}
