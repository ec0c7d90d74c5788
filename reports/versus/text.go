package versus

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/gate"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/table"
)

// Positions in [Comparison.Table].
const (
	metricColumn  = 1
	outcomeColumn = 5
	countColumn   = 6
	driftColumn   = 7
)

// Table returns a row for each metric of each arm. A second row follows if the undisturbed time has other values.
func (c *Comparison) Table() *table.Table { return c.table(c.outcome) }

// table is like Table, with the given text for each outcome.
func (c *Comparison) table(outcome func(*Row) string) *table.Table {
	t := format.Table("", 2, "arm", "metric", "base", "new", "ratio [95% CI]", "outcome", "n", "drift")
	t.Columns[outcomeColumn].Text = true

	blank := table.Cell{Blank: true}
	armLabel := c.armLabels()
	for i := range c.Rows {
		r := &c.Rows[i]
		ratio := format.Missing()
		if !math.IsNaN(r.Ratio) {
			ratio = format.RatioCell(analysis.Estimate(r.Comparison))
		}

		drift := format.Missing()
		if r.drift > 0 || !math.IsNaN(r.Floor) {
			drift = table.Ofn("±%.1f%%", 100*r.drift)
		}

		arm := table.Of(armLabel(r))
		tone := map[stats.Outcome]table.Tone{stats.Better: table.Good, stats.Worse: table.Bad}[r.Claimed]
		t.Add(arm, table.Of(r.caption()), valueCell(r.from), valueCell(r.to), ratio,
			table.Cell{Text: outcome(r), Tone: tone}, table.Ofn("%d, %d", count(r.from), count(r.to)), drift)
		if r.from.UndisturbedDiffers() || r.to.UndisturbedDiffers() {
			t.Add(arm, table.Of("  undisturbed time only"), undisturbedCell(r.from), undisturbedCell(r.to),
				blank, blank, blank, blank)
		}
	}

	return t
}

// count returns the number of runs or trials on which a value rests.
func count(v result.Value) int { return max(len(v.Runs), len(v.Sample.Values)) }

func valueCell(v result.Value) table.Cell {
	if v.Metric == "" {
		return format.Missing()
	}
	return format.ValueCell(v)
}

func undisturbedCell(v result.Value) table.Cell {
	if !v.UndisturbedDiffers() {
		return table.Cell{Blank: true}
	}
	return format.ValueCell(result.Value{Value: v.Undisturbed, Unit: v.Unit})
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
		counts[c.Rows[i].Claimed]++
	}

	var parts []string
	for _, outcome := range []stats.Outcome{
		stats.Worse, stats.Better, stats.Unconfirmed, stats.Equivalent, stats.Inconclusive, result.NotRanked,
	} {
		if counts[outcome] > 0 {
			parts = append(parts, fmt.Sprintf("%s in %d", outcome, counts[outcome]))
		}
	}

	total := format.Plural(len(c.Rows), "metric")
	return fmt.Sprintf("%s compared with %s: %s of %s", format.Listed(sides[1:]), sides[0], format.Listed(parts), total)
}

// caveats returns the sentences that qualify the table.
func (c *Comparison) caveats() (lines []string) {
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return min(count(r.from), count(r.to)) == 1 && !r.paired() }) {
		lines = append(lines, "A single run or trial has no confidence interval. Measure "+
			map[bool]string{true: "that part alone "}[c.ofOverviews()]+"with `--runs 3` or more.")
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.byFactor }) {
		lines = append(lines, fmt.Sprintf("If all runs of one side are over %d times those of the other, a median or "+
			"throughput is decided without its interval. A host that was disturbed for a whole run can cause that too.",
			gate.GrossFactor))
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.Claimed == stats.Unconfirmed }) {
		lines = append(lines, fmt.Sprintf("Each interval is uncorrected. An unconfirmed difference may be chance, given %d "+
			"comparisons.", c.ratios))
	}
	if slices.ContainsFunc(c.Rows, func(r Row) bool { return r.Outcome == stats.Inconclusive }) {
		lines = append(lines, "Inconclusive does not mean equal: the true ratio may be anywhere in the interval.")
		if c.inTurns != "" {
			lines = append(lines, "To measure both sides in turns, which cancels the drift, run `"+c.inTurns+"`.")
		}
	}

	return slices.Concat(c.legend(), c.unrankedSentences(), lines, c.driftSentences(), c.Notes, c.leftOut)
}

// legend says why some values are only bounds.
func (c *Comparison) legend() []string {
	var l format.Legend
	for i := range c.Rows {
		l.Add(c.Rows[i].caption(), c.Rows[i].from)
		l.Add(c.Rows[i].caption(), c.Rows[i].to)
	}
	return format.Distinct(l.String())
}

// unrankedSentences says why some rows do not rank their arms.
func (c *Comparison) unrankedSentences() (lines []string) {
	for _, reason := range format.DistinctOf(c.Rows, func(r Row) string { return r.unranked }) {
		metrics := format.DistinctOf(c.Rows, func(r Row) string {
			if r.unranked != reason {
				return ""
			}
			return r.Key.Name
		})
		lines = append(lines, "Not ranked, because "+reason+": "+format.Listed(metrics)+".")
	}
	return lines
}

// Text returns the comparison for a terminal, followed by the outcome of each limit.
func (c *Comparison) Text() string {
	var text strings.Builder
	text.WriteString(c.tableText())
	if c.Gate != nil {
		for _, check := range c.Gate.Checks {
			fmt.Fprintf(&text, "limit: %s\n", check)
		}
	}
	return text.String()
}

// tableText returns the title, the warnings, the table and its caveats. Each metric of an arm appears once.
func (c *Comparison) tableText() string {
	lines := slices.Concat([]string{c.title()}, c.changes, c.methods)
	for _, w := range c.Warnings {
		lines = append(lines, "WARNING: "+w)
	}
	lines = append(lines, c.cautions.Texts()...)

	if c.ofOverviews() {
		return format.Wrap("", lines...) + "\n" + c.questionsText() + "\n" + format.Wrap("", c.caveats()...)
	}

	t := c.Table()
	if !slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return !row[driftColumn].Blank }) {
		t = columns(t, 0, driftColumn)
	}
	return strings.TrimSpace(strings.Join(slices.Concat(lines, []string{"", t.Text()}, c.caveats()), "\n")) + "\n"
}

// questionsText returns the table of two overviews, with the rows grouped below their questions. It omits the reasons
// for the outcomes, to fit a terminal.
func (c *Comparison) questionsText() string {
	all := c.table(func(r *Row) string {
		if !r.status.Quotable() {
			return string(r.status)
		}
		return string(r.Claimed)
	})

	t := columns(all, metricColumn, outcomeColumn+1)
	t.Columns[0].Name = ""
	for _, row := range t.Rows {
		row[0].Text = "  " + row[0].Text
	}

	const header = 2
	lines := slices.Collect(strings.Lines(t.Text()))
	var text strings.Builder
	text.WriteString(strings.Join(lines[:header], ""))
	for i, row := range all.Rows {
		if i == 0 || row[0] != all.Rows[i-1][0] {
			text.WriteString(row[0].Text + "\n")
		}
		text.WriteString(lines[header+i])
	}
	return text.String()
}

// columns returns a range of a table's columns. It shares their cells.
func columns(t *table.Table, from, to int) *table.Table {
	part := &table.Table{Columns: t.Columns[from:to]}
	for _, row := range t.Rows {
		part.Add(row[from:to]...)
	}
	return part
}
