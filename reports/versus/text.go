package versus

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/table"
)

// sharedRounds explains the values of paired arms.
const sharedRounds = "Base and new cover only the rounds that both arms share, with their disturbed time, so the " +
	"base can differ between arms."

// Table returns a row for each metric of each arm.
func (c *Comparison) Table() *table.Table {
	const caption = "Geometric means of runs or trials, and their change. A report pools the operations instead, so " +
		"its latencies can differ. The confidence intervals (CI) are corrected for multiple comparisons, and include " +
		"the drift."
	t := format.Table(caption, 1, "arm", "metric", "n", "base", "new", "change", "95% CI", "drift", "outcome")

	if c.method != "" {
		t.Caption += " " + sharedRounds
	}
	if c.ofOverviews() {
		t.Columns[0].Name = "question"
	}

	t.Columns[1].Text, t.Columns[8].Text = true, true
	armLabel := c.armLabels()
	for i := range c.Rows {
		r := &c.Rows[i]
		count := table.Ofn("%d, %d", len(r.BaseValues), len(r.NewValues))
		drift := format.Missing()
		shown := r.shown()
		if r.BaseMissing+r.NewMissing > 0 {
			count.Text = fmt.Sprintf("%s (%d, %d missing)", count.Text, r.BaseMissing, r.NewMissing)
			count.Tone = table.Bad
		}
		if r.drift > 0 || !math.IsNaN(r.Floor) {
			drift = table.Ofn("±%.1f%%", 100*r.drift)
		}

		tone := map[Verdict]table.Tone{Better: table.Good, Worse: table.Bad}[r.Verdict]
		t.Add(table.Of(armLabel(r)), table.Of(r.caption()), count, mean(r.base), mean(r.fresh),
			table.Of(percentChange(shown.Ratio)), table.Of(interval(shown)), drift,
			table.Cell{Text: c.outcome(r), Tone: tone})
	}

	return t
}

// percentChange formats a ratio as a percentage change, such as "+21%" or "-3.5%".
func percentChange(ratio float64) string {
	switch percent := 100 * (ratio - 1); {
	case math.IsNaN(percent):
		return "n/a"
	case math.Abs(percent) < 9.95 || percent < -99:
		return fmt.Sprintf("%+.1f%%", percent)
	default:
		return fmt.Sprintf("%+.0f%%", percent)
	}
}

// interval is like [stats.Comparison.Bounds], for percentage changes.
func interval(c stats.Comparison) string {
	switch hasLow, hasHigh := c.Low > 0, c.High < math.Inf(1); {
	case hasLow && hasHigh:
		return "[" + percentChange(c.Low) + ", " + percentChange(c.High) + "]"
	case hasLow:
		return "[at least " + percentChange(c.Low) + "]"
	case hasHigh:
		return "[at most " + percentChange(c.High) + "]"
	}
	return c.Bounds()
}

func mean(m analysis.Metric) table.Cell {
	if len(m.Values) == 0 {
		return format.Missing()
	}

	cell := table.Cell{Text: format.Significant(m.Mean()), Exact: strconv.FormatFloat(m.Mean(), 'f', -1, 64)}
	switch unit := m.Definition().Unit; {
	case unit.IsTime():
		cell = format.TimeCell(m.Mean())
	case unit == metric.PerSecond:
		cell = format.RateCell(m.Mean())
	case unit == metric.Bytes:
		cell = format.Exact(m.Mean(), "B", format.Bytes)
	case unit != metric.Count:
		cell.Unit = strings.ReplaceAll(string(unit), "*", "·")
		cell.Text += " " + cell.Unit
	}

	if m.LowerBound {
		cell.Text = "≥ " + cell.Text
	} else if m.Coarse() {
		cell.Text = "≤ " + cell.Text
	}
	return cell
}

// armLabels returns a function that names the arm of a row, and its result if several are compared.
func (c *Comparison) armLabels() func(*Row) string {
	var names []string
	if c.interleaved {
		names = []string{c.Base}
	}

	for i := range c.Rows {
		if !slices.Contains(names, c.Rows[i].Arm) {
			names = append(names, c.Rows[i].Arm)
		}
	}

	labels := label.Of(names)
	return func(r *Row) string {
		if r.question != "" {
			return r.question
		}
		if len(c.News) > 1 && !c.interleaved {
			return r.New + ": " + labels.Of(r.Arm)
		}
		return labels.Of(r.Arm)
	}
}

// title names the compared results or arms, and counts the outcomes.
func (c *Comparison) title() string {
	sides := append([]string{c.Base}, c.News...)
	if c.interleaved {
		labels := label.Of(slices.Clone(sides))
		for i := range sides {
			sides[i] = format.Arm(labels.Of(sides[i]))
		}
	}
	if len(c.News) > 2 {
		sides = []string{sides[0], fmt.Sprintf("%d others", len(c.News))}
	}

	counts := map[stats.Outcome]int{}
	for i := range c.Rows {
		counts[c.Rows[i].shown().Outcome]++
	}

	var parts []string
	for _, outcome := range []stats.Outcome{stats.Worse, stats.Better, stats.Equivalent, stats.Inconclusive} {
		if counts[outcome] > 0 {
			parts = append(parts, fmt.Sprintf("%s in %d", outcome, counts[outcome]))
		}
	}

	total := format.Plural(len(c.Rows), "metric")
	return fmt.Sprintf("%s compared with %s: %s of %s", format.Listed(sides[1:]), sides[0], format.Listed(parts), total)
}

// Sentences returns one sentence for each significant difference, followed by the caveats.
func (c *Comparison) Sentences() (lines []string) {
	armLabel := c.armLabels()
	for i := range c.Rows {
		if r := &c.Rows[i]; r.shown().Differs() {
			lines = append(lines, fmt.Sprintf("%s: %s is %s, %s instead of %s (n = %d and %d), a change of %s %s.",
				format.Arm(armLabel(r)), r.caption(), r.Verdict, mean(r.fresh).Text, mean(r.base).Text, len(r.NewValues),
				len(r.BaseValues), percentChange(r.shown().Ratio), interval(r.shown())))
		}
	}
	return append(lines, c.caveats()...)
}

// caveats returns the sentences that qualify the table.
func (c *Comparison) caveats() (lines []string) {
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.size() < 2 && !r.paired() }) {
		lines = append(lines, "A single run or trial has no confidence interval. Measure "+
			map[bool]string{true: "that part alone "}[c.ofOverviews()]+"with `--runs 3` or more.")
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.byFactor }) {
		lines = append(lines, fmt.Sprintf("If all runs of one side are over %d times those of the other, a median or "+
			"throughput is decided without its interval. A host that was disturbed for a whole run can cause that too.",
			grossFactor))
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.Verdict == Inconclusive }) {
		lines = append(lines, "Inconclusive does not mean equal: the true change may be anywhere in the interval.")
		if c.inTurns != "" {
			lines = append(lines, "To measure both sides in turns, which cancels the drift, run `"+c.inTurns+"`.")
		}
	}

	return slices.Concat(lines, c.divergences(), c.driftSentences(), c.Notes, c.leftOut)
}

// Text returns the comparison for a terminal. Each metric of an arm appears once.
func (c *Comparison) Text() string {
	lines := slices.Concat([]string{c.title()}, c.changes, c.methods)
	for _, w := range c.Warnings {
		lines = append(lines, "WARNING: "+w)
	}
	lines = append(lines, c.cautions.Texts()...)

	if c.ofOverviews() {
		return format.Wrap("", lines...) + "\n" + c.questionsText() + "\n" + format.Wrap("", c.caveats()...)
	}

	t := c.Table()
	if drift := 7; !slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return !row[drift].Blank }) {
		t.Columns = slices.Delete(t.Columns, drift, drift+1)
		for i := range t.Rows {
			t.Rows[i] = slices.Delete(t.Rows[i], drift, drift+1)
		}
	}
	return strings.TrimSpace(strings.Join(slices.Concat(lines, []string{"", t.Text()}, c.caveats()), "\n")) + "\n"
}

// Document returns the comparison as a page, and its chart.
func (c *Comparison) Document() (page.Document, plot.Figure) {
	var panels []plot.RatioPanel
	armLabel := c.armLabels()
	for i := range c.Rows {
		r := &c.Rows[i]
		if name := format.Arm(armLabel(r)); len(panels) == 0 || panels[len(panels)-1].Title != name {
			panels = append(panels, plot.RatioPanel{Title: name})
		}
		last, shown := &panels[len(panels)-1], r.shown()
		last.Rows = append(last.Rows, plot.RatioRow{
			Label:          r.caption(),
			Ratio:          shown.Ratio,
			Low:            shown.Low,
			High:           shown.High,
			HigherIsBetter: r.base.HigherIsBetter(),
		})
	}

	figure := plot.Ratios("ratios", "New divided by base, with 95% confidence intervals", panels, 1)
	d := page.Document{
		Title:   c.title(),
		Kicker:  "raftmark · comparison",
		Lead:    strings.Join(c.changes, " "),
		Verdict: c.Sentences(),
		First: []page.Block{page.Figure{
			Figure:  figure,
			Finding: "Ratio of each metric, new to base",
			Caption: "Ratios of geometric means, on a logarithmic scale.",
			How:     "Lower is better, except for throughput. A point is colored if its interval excludes 1.",
			Not:     "The equivalence margin, which the outcomes in the table take into account.",
		}, page.Table{Table: c.Table()}},
		Sections: []page.Section{{
			ID:    "method",
			Title: "Method",
			Blocks: []page.Block{page.Paragraph(cmp.Or(c.method,
				stats.Method+" Between separate results, the interval is widened by the drift of the host."))},
		}},
	}

	if len(c.methods) > 0 {
		d.Lead += " The method changed too, which can cause a difference. The section Method lists the changes."
		d.Sections[0].Blocks = append(d.Sections[0].Blocks, page.List{Items: c.methods})
	}

	for _, w := range c.Warnings {
		if !slices.Contains(c.invalid, w) {
			d.Lead = "Warning: " + w + ". " + d.Lead
		}
	}

	if len(c.sides) > 0 {
		d.Sections = slices.Insert(d.Sections, 0, c.sides.Section(), c.cautions.Section())
		c.cautions.Show(&d)
	}
	if len(c.invalid) > 0 {
		d.Stamp = page.StampInvalid
		d.Reasons = c.invalid
	}
	return d, figure
}

// WritePage writes the comparison into a new directory as HTML and Markdown. It returns the path of the HTML page.
func (c *Comparison) WritePage(dir string) (string, error) {
	d, figure := c.Document()
	err := os.Mkdir(dir, 0o755)
	if err == nil {
		err = plot.Write(filepath.Join(dir, "figures"), []plot.Figure{figure})
	}
	for name, text := range map[string]string{"index.html": page.HTML(d), "compare.md": page.Markdown(d)} {
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644)
		}
	}
	if err != nil {
		return "", fmt.Errorf("write comparison: %w", err)
	}
	return filepath.Join(dir, "index.html"), nil
}
