package versus

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// Document returns the comparison as a page, and its chart.
func (c *Comparison) Document() (page.Document, plot.Figure) {
	figure := c.figure()
	d := page.Document{
		Title:  c.title(),
		Kicker: "raftmark · comparison",
		Lead:   strings.Join(c.changes, " "),
		First:  c.tableBlocks(),
		Sections: []page.Section{{
			ID:    "method",
			Title: "Method",
			Blocks: []page.Block{page.Paragraph(cmp.Or(c.method,
				stats.Method+" Between separate results, the interval is widened by the drift of the host."))},
		}},
	}

	if c.Gate != nil && len(c.Gate.Checks) > 0 {
		limits := format.GateTable(c.Gate.Checks, func(arm string) string { return arm })
		limits.Caption = "The limits: " + string(c.Gate.Outcome) + "."
		d.First = slices.Insert(d.First, 0, page.Block(page.Table{Table: limits}))
	}
	if caveats := c.caveats(); len(caveats) > 0 {
		d.First = append(d.First, page.List{Items: caveats})
	}
	d.First = append(d.First, page.Figure{
		Figure:  figure,
		Finding: "Ratio of each metric, new to base",
		Caption: "Ratios of geometric means, on a logarithmic scale.",
		How:     "Lower is better, except for throughput. A point is colored if its interval excludes 1.",
		Not:     "The equivalence margin, which the outcomes in the table take into account.",
	})

	if len(c.methods) > 0 {
		d.Lead += " The method changed too, which can cause a difference. The section Method lists the changes."
		d.Sections[0].Blocks = append(d.Sections[0].Blocks, page.List{Items: c.methods})
	}
	if len(c.sides) > 0 {
		d.Sections = slices.Insert(d.Sections, 0, c.sides.Section(), c.cautions.Section())
		c.cautions.Show(&d)
	}

	switch {
	case len(c.Unsafe) > 0:
		d.Stamp = page.StampUnsafe
		d.Reasons = c.Warnings
	case !slices.ContainsFunc(c.Rows, func(r Row) bool { return r.status.Quotable() }):
		d.Stamp = page.StampInvalid
		d.Reasons = c.Warnings
	default:
		for _, w := range slices.Backward(c.Warnings) {
			d.Cautions = slices.Insert(d.Cautions, 0, "Warning: "+w+".")
		}
	}
	return d, figure
}

// tableBlocks returns one table for each arm or question. A column with their names would fill a narrow screen. For
// the same reason, the drift shares the column of the counts.
func (c *Comparison) tableBlocks() (blocks []page.Block) {
	all := c.Table()
	var t *table.Table
	for i, row := range all.Rows {
		if i == 0 || row[0] != all.Rows[i-1][0] {
			t = &table.Table{Caption: format.Arm(row[0].Text), Columns: all.Columns[metricColumn:driftColumn]}
			blocks = append(blocks, page.Stacked{Table: t})
		}
		if drift := row[driftColumn]; !drift.Blank {
			all.Columns[countColumn].Name = "n; drift"
			row[countColumn].Text += "; " + drift.Text
		}
		t.Add(row[metricColumn:driftColumn]...)
	}

	return append(blocks, page.Paragraph("The values are those of the reports: geometric means of n runs or trials. "+
		"A ratio is new ÷ base. Its confidence interval (CI) is not corrected for the other ratios."))
}

// figure plots the ratios.
func (c *Comparison) figure() plot.Figure {
	var panels []plot.RatioPanel
	armLabel := c.armLabels()
	for i := range c.Rows {
		r := &c.Rows[i]
		if name := format.Arm(armLabel(r)); len(panels) == 0 || panels[len(panels)-1].Title != name {
			panels = append(panels, plot.RatioPanel{Title: name})
		}

		last := &panels[len(panels)-1]
		row := plot.RatioRow{Label: r.caption(), HigherIsBetter: r.Key.HigherIsBetter()}
		row.Ratio = r.Ratio
		row.Low, row.High = ends(r.Comparison)
		last.Rows = append(last.Rows, row)
	}
	return plot.Ratios("ratios", "New divided by base, with 95% confidence intervals", panels, 1)
}

// DocumentIn is like [Comparison.Document] for a page in dir, and also links to the reports that exist. It omits a link
// that leads through the root directory, which would publish a local path.
func (c *Comparison) DocumentIn(dir string) (page.Document, plot.Figure) {
	var links page.Links
	from, _ := filepath.Abs(dir) // on error, Rel fails too
	for _, side := range format.Distinct(c.dirs...) {
		report, _ := filepath.Abs(filepath.Join(side, result.ReportDir, layout.PageFile))
		path, err := filepath.Rel(from, report)
		if _, missing := os.Stat(report); err == nil && missing == nil && !strings.HasSuffix(path, ".."+report) {
			href := url.URL{Path: filepath.ToSlash(path)}
			links = append(links, page.Link{Href: href.String(), Text: "Report of " + filepath.Base(side)})
		}
	}

	d, figure := c.Document()
	if len(links) > 0 {
		d.First = slices.Insert(d.First, 0, page.Block(links))
	}
	return d, figure
}

// WritePage writes the comparison into a new directory as HTML and Markdown. It returns the path of the HTML page.
func (c *Comparison) WritePage(dir string) (string, error) {
	d, figure := c.DocumentIn(dir)
	err := os.Mkdir(dir, 0o755)
	if err == nil {
		err = plot.Write(filepath.Join(dir, "figures"), []plot.Figure{figure})
	}
	if err == nil {
		err = page.Write(dir, "index.html", d)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "compare.md"), []byte(page.Markdown(d)), 0o644)
	}
	if err != nil {
		return "", fmt.Errorf("write comparison: %w", err)
	}
	return filepath.Join(dir, "index.html"), nil
}
