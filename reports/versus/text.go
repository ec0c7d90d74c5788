package versus

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/show"
	"github.com/raftmark/raftmark/reports/label"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/stat"
	"github.com/raftmark/raftmark/reports/table"
)

// Table returns the comparison as a table.
func (c *Comparison) Table() *table.Table {
	t := &table.Table{
		Columns: table.Columns("arm", "metric", "n", "base", "new", "new / base",
			"95 % interval", "noise", "p", "verdict"),
		Caption: "Medians of runs or trials, and their ratio. The interval is of the ratio, p of the rank sum test, " +
			"corrected after Holm. Less is better.",
	}
	t.Columns[1].Text, t.Columns[9].Text = true, true
	for i := range c.Rows {
		r := &c.Rows[i]
		base, fresh := middle(r.BaseValues), middle(r.NewValues)
		t.Add(table.Of(c.rowName(r)), table.Of(r.Metric), countCell(r),
			table.Time(r.unit.us(base)), table.Time(r.unit.us(fresh)), table.Ofn("%.3f", fresh/base), intervalCell(r),
			floorCell(r), table.Ofn("%.3f", r.P),
			table.Cell{Text: string(r.Verdict), Tone: toneOf(r.Verdict)})
	}
	return t
}

// rowName is what the arm is called, and with several results the result's name too.
func (c *Comparison) rowName(r *Row) string {
	var names []string
	for i := range c.Rows {
		if name := c.Rows[i].Arm; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	arm := label.Of(names).Of(r.Arm)
	if len(c.News) > 1 && r.New != c.Base && r.Arm != r.New && !c.within() {
		return r.New + ": " + arm
	}
	return arm
}

// within says whether arms of one result were compared.
func (c *Comparison) within() bool {
	for i := range c.Rows {
		for _, name := range c.News {
			if c.Rows[i].Arm == name {
				return true
			}
		}
	}
	return false
}

func middle(s stat.Sample) float64 { return s.OrderStatistic(.5) }

// countCell says how many values there are, and how many runs or trials have none.
func countCell(r *Row) table.Cell {
	text := fmt.Sprintf("%d, %d", len(r.BaseValues), len(r.NewValues))
	if r.BaseMissing+r.NewMissing == 0 {
		return table.Of(text)
	}
	return table.Cell{Text: fmt.Sprintf("%s (%d, %d none)", text, r.BaseMissing, r.NewMissing), Tone: table.Bad}
}

func intervalCell(r *Row) table.Cell {
	if math.IsNaN(r.Low) {
		return table.Cell{Text: "n too small", Tone: table.Missing}
	}
	return table.Ofn("%.3f to %.3f", r.Low, r.High)
}

func floorCell(r *Row) table.Cell {
	if math.IsNaN(r.Floor) {
		return table.Cell{Text: "n/a", Tone: table.Missing}
	}
	return table.Ofn("±%.1f %%", 100*r.Floor)
}

func toneOf(v Verdict) table.Tone {
	switch v {
	case Better:
		return table.Good
	case Worse:
		return table.Bad
	default:
		return table.Plain
	}
}

// Text returns the comparison for a terminal: what came out, warnings, the table, and what it means.
func (c *Comparison) Text() string {
	var b strings.Builder
	b.WriteString(c.title() + "\n\n")
	for _, w := range c.Warnings {
		fmt.Fprintf(&b, "WARNING: %s\n", w)
	}
	fmt.Fprintf(&b, "base: %s\nnew:  %s\n", c.Base, strings.Join(c.News, ", "))
	for _, line := range c.changeLines() {
		b.WriteString(line + "\n")
	}
	fmt.Fprintf(&b, "\n%s\n", c.Table().Text())
	for _, line := range c.Sentences() {
		b.WriteString(line + "\n")
	}
	return b.String()
}

// changeLines say what else than the figures differs between results.
func (c *Comparison) changeLines() []string {
	var lines []string
	for _, name := range c.News {
		if all := c.changed[name]; len(all) > 0 {
			lines = append(lines, fmt.Sprintf("%s has %s", name, strings.Join(changeTexts(all), "; ")))
		}
	}
	return lines
}

// Sentences say what the table means: each difference that is resolved, how many are not, and what it would take.
func (c *Comparison) Sentences() []string {
	var lines []string
	open, few, needed := 0, 0, 0
	for i := range c.Rows {
		r := &c.Rows[i]
		switch r.Verdict {
		case Better, Worse:
			lines = append(lines, fmt.Sprintf("%s, %s: %s, %s instead of %s; that is %.3g to %.3g times as much "+
				"(n = %d and %d).",
				show.Arm(c.rowName(r)), r.Metric, r.Verdict, table.Time(r.unit.us(middle(r.NewValues))).Text,
				table.Time(r.unit.us(middle(r.BaseValues))).Text, r.Low, r.High, len(r.NewValues), len(r.BaseValues)))
		case CannotResolve:
			if math.IsNaN(r.Low) {
				few++
				continue
			}
			open++
			needed = max(needed, r.Needed)
		case Same:
		}
	}
	if few > 0 {
		lines = append(lines, fmt.Sprintf("%d of %d values are of too few runs or trials to say whether it would be so "+
			"again.", few, len(c.Rows)))
	}
	if open > 0 {
		line := fmt.Sprintf("%d of %d values are inconclusive: no significant difference was detected, but one may exist.",
			open, len(c.Rows))
		if needed > 0 {
			line += fmt.Sprintf(" To see one of 5 %% in each takes about %d runs or trials a side.", needed)
		}
		lines = append(lines, line)
	}
	switch {
	case c.options.Floor != nil:
	case c.interleaved:
		lines = append(lines, "How much two results of identical code differ here was not measured: a small difference may "+
			"be the machine's.")
	default:
		lines = append(lines, fmt.Sprintf("How much two results of identical code differ here was not measured (--floor): "+
			"less than %.0f %% is taken to be the machine's.", 100*driftAssumed))
	}
	return append(lines, c.Notes...)
}

// The files of a page.
const (
	pageFile     = "index.html"
	markdownFile = "compare.md"
	figureName   = "ratios"
)

// Document returns the comparison as a report, with its figure.
func (c *Comparison) Document() (page.Document, plot.Figure) {
	figure := plot.Ratios(figureName, "New to base, with 95 % intervals", c.panels(), 1)
	d := page.Document{
		Title:   c.title(),
		Kicker:  "raftmark · comparison · " + c.against(),
		Lead:    strings.Join(append(c.unlike, c.Sentences()[:1]...), " "),
		Verdict: append(c.changeLines(), c.Sentences()...),
		First: []page.Block{
			page.Figure{
				Figure:  figure,
				Finding: "How many times as long it takes",
				Caption: "Ratio of the medians, new to base, for each metric, on a logarithmic scale. Less is better.",
				How: "A mark to the left of 1 is a metric that became smaller, and so better. The line is the 95 % interval of " +
					"the ratio; coloured, it does not reach 1.",
				Not: "How much two results of identical code differ, unless the table has a noise floor; anything about other " +
					"machines or loads.",
			},
			page.Table{Table: c.Table()},
		},
		Sections: []page.Section{{ID: "method", Title: "Method", Blocks: []page.Block{page.Paragraph(
			"The unit is the run, or the trial of a fault: operations of one run are not independent. The interval is of the " +
				"median of all ratios of a value of new and one of base (Hodges and Lehmann), the one that belongs to the rank " +
				"sum test of Mann and Whitney, and p is that test's, corrected after Holm for the number of metrics. Better and " +
				"worse are said when the whole interval lies on that side of 1, by more than the noise floor and the threshold, " +
				"and p is below 0.05. Cannot resolve does not mean that there is no difference."),
		}}},
	}
	if len(c.unsound) > 0 {
		d.Stamp, d.Reasons = "DOES NOT HOLD", c.unsound
	}
	return d, figure
}

// panels groups the ratios by arm.
func (c *Comparison) panels() []plot.RatioPanel {
	var panels []plot.RatioPanel
	for i := range c.Rows {
		r := &c.Rows[i]
		name := show.Arm(c.rowName(r))
		if len(panels) == 0 || panels[len(panels)-1].Title != name {
			panels = append(panels, plot.RatioPanel{Title: name})
		}
		last := &panels[len(panels)-1]
		last.Rows = append(last.Rows, plot.RatioRow{
			Label: r.Metric, Ratio: middle(r.NewValues) / middle(r.BaseValues), Low: r.Low, High: r.High,
		})
	}
	return panels
}

// WritePage writes the comparison into a new folder, as a page, Markdown, and a figure with its data. It returns the
// page's path.
func (c *Comparison) WritePage(dir string) (string, error) {
	d, figure := c.Document()
	if err := os.Mkdir(dir, 0o755); err != nil {
		return "", fmt.Errorf("write comparison: %w", err)
	}
	if err := plot.Write(filepath.Join(dir, "figures"), []plot.Figure{figure}); err != nil {
		return "", fmt.Errorf("write comparison: %w", err)
	}
	for name, text := range map[string]string{pageFile: page.HTML(d), markdownFile: page.Markdown(d)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return "", fmt.Errorf("write comparison: %w", err)
		}
	}
	return filepath.Join(dir, pageFile), nil
}

// Options of a comparison.
type Options struct {
	// Floor is another result of what BASE is a result of; nil: the noise floor is not known.
	Floor *result.Result
	// Threshold is the relative difference that does not matter, such as 0.05. Default 0: any that is resolved does.
	Threshold float64
	// Anyway compares what was measured under other conditions.
	Anyway bool
}

// Validate returns all faults of o.
func (o Options) Validate() error {
	if !(o.Threshold >= 0 && o.Threshold < 1) {
		return fmt.Errorf("threshold = %v: want 0 or more, and below 1", o.Threshold)
	}
	return nil
}

// Limit is the regression that is allowed, of one metric or of all.
type Limit struct {
	Metric string // "" is all
	Most   float64
}

// ParseLimit reads "10%" or "response p99=10%".
func ParseLimit(text string) (Limit, error) {
	metric, share, named := strings.Cut(text, "=")
	if !named {
		metric, share = "", text
	}
	number, percent := strings.CutSuffix(strings.TrimSpace(share), "%")
	value, err := strconv.ParseFloat(number, 64)
	if err != nil || !percent || value < 0 || value > 1000 {
		return Limit{}, fmt.Errorf("maximal regression %q: want a share like 10%% or \"response p99=10%%\", 0%% to 1000%%",
			text)
	}
	return Limit{Metric: strings.TrimSpace(metric), Most: value / 100}, nil
}

// ErrNoSuchMetric is wrapped by the error of a limit of a metric that was not compared.
var ErrNoSuchMetric = errors.New("no such metric was compared")
