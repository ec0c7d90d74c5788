package overview

import (
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/label"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// row is one metric of a part in the table of the first screen.
type row struct {
	Part
	key   analysis.Key
	label string
	// note is a sentence of the caption that states the load. A row without one continues the row above it.
	note string
}

// pair is two columns of the first screen. Its ratios divide side by base.
type pair struct{ base, side string }

// summary is the table of the first screen. It has a column for each transport or compared setting, and one for the
// ratios of each pair.
type summary struct {
	rows    []row
	columns []string
	pairs   []pair
	notes   []string // of the rows that became lines
}

// newSummary pairs each compared setting with the first, and each transport with the one before it.
func newSummary(rows []row) summary {
	s := summary{rows: rows}
	for _, r := range rows {
		columns, _ := r.columns()
		s.columns = format.Distinct(append(s.columns, columns...)...)
	}

	for i := 1; i < len(s.columns); i++ {
		base := s.columns[i-1]
		if rows[0].compared {
			base = s.columns[0]
		}
		s.pairs = append(s.pairs, pair{base, s.columns[i]})
	}
	return s
}

// withoutSingleArms removes the rows of the parts that measured only one of several columns. It returns a line for each
// of those parts.
func (s summary) withoutSingleArms() (summary, []page.Number) {
	var kept []row
	var lines []page.Number
	var notes []string
	for i, r := range s.rows {
		_, arms := r.columns()
		switch {
		case len(arms) > 1 || len(s.columns) == 1:
			kept = append(kept, r)
		case i > 0 && s.rows[i-1].Name == r.Name:
			lines[len(lines)-1].Value += " · " + r.label + " *" + r.text(arms[0], r.key) + "*"
		default:
			lines = append(lines, r.number(r.label, r.key))
			notes = append(notes, r.note)
		}
	}

	if len(kept) == 0 {
		return s, nil
	}
	s = newSummary(kept)
	s.notes = notes
	return s, lines
}

// columns returns the arms that the first screen shows, including invalid ones, and the name of the column of each.
func (p Part) columns() (names []string, arms []*model.Arm) {
	arms = p.Stored().Arms
	if p.compared {
		labels := label.Of(format.DistinctOf(arms, func(a *model.Arm) string { return a.Name }))
		names = format.DistinctOf(arms, func(a *model.Arm) string { return format.Arm(labels.Of(a.Name)) })
	} else {
		if plain := slices.DeleteFunc(slices.Clone(arms), model.Hints); len(plain) > 0 {
			arms = plain
		}
		if !p.Foreign() {
			names = format.DistinctOf(arms, func(a *model.Arm) string { return format.Words(transport(a)) })
		}
	}

	if len(names) < len(arms) {
		names = nil
		for _, a := range arms {
			names = append(names, name(a))
		}
	}
	return names, arms
}

// arm returns the part's arm in a column, or nil.
func (p Part) arm(column string) *model.Arm {
	names, arms := p.columns()
	if i := slices.Index(names, column); i >= 0 {
		return arms[i]
	}
	return nil
}

// ratio returns the row's ratio of a pair, and why it must not rank the pair, if so. A latency under overload has none,
// because the commit latency omits the backlog.
func (r row) ratio(x pair) (ratio result.Ratio, unranked string, ok bool) {
	base := r.arm(x.base)
	side := r.arm(x.side)
	if base == nil || side == nil || ((base.Overloaded || side.Overloaded) && r.key.Name != metric.Outage) {
		return ratio, "", false
	}

	ratio, ok = r.Results.Ratio(r.key.Name, r.key.At, base.Name, side.Name)
	return ratio, ratio.Unranked, ok
}

// table returns the table, which is empty if no part is valid.
func (s summary) table() *table.Table {
	t := format.Table(s.caption(s.stallRow() >= 0), 1, append([]string{"metric"}, s.columns...)...)
	pairs := slices.DeleteFunc(slices.Clone(s.pairs), func(x pair) bool {
		return !slices.ContainsFunc(s.rows, func(r row) bool { return !r.ratioCell(x).Blank })
	})
	for _, x := range pairs {
		t.Columns = append(t.Columns, table.Column{Name: x.side + " ÷ " + x.base, Text: true})
	}

	stalls := s.stallRow()
	for i, r := range s.rows {
		cells := []table.Cell{table.Of(r.label)}
		quiet := []table.Cell{table.Of(r.label + ", undisturbed")}
		for _, column := range s.columns {
			cells = append(cells, r.valueCell(column))
			quiet = append(quiet, r.undisturbedCell(column))
		}
		if i == stalls {
			r.addStalls(cells, s.columns)
		}
		for _, x := range pairs {
			cells = append(cells, r.ratioCell(x))
			quiet = append(quiet, format.Missing())
		}

		t.Add(cells...)
		if slices.ContainsFunc(r.values(s.columns), result.Value.UndisturbedDiffers) {
			t.Add(quiet...)
		}
	}
	return t
}

func filled(cells []table.Cell) bool {
	return slices.ContainsFunc(cells, func(c table.Cell) bool { return !c.Blank })
}

func (r row) valueCell(column string) table.Cell {
	a := r.arm(column)
	if a == nil {
		return format.Absent("not measured")
	}

	if v, ok := r.value(a, r.key); ok {
		return format.ValueCell(v)
	}
	if status := r.Results.Arm(a.Name).Status; status != result.StatusOK {
		return table.Cell{Text: string(status), Tone: table.Bad}
	}
	return format.Missing()
}

// undisturbedCell is like valueCell, but omits the time in which the host was busy.
func (r row) undisturbedCell(column string) table.Cell {
	if values := r.values([]string{column}); len(values) > 0 {
		return format.ValueCell(format.Undisturbed(values[0]))
	}
	return r.valueCell(column)
}

// values returns the values that the row has in some columns.
func (r row) values(columns []string) (all []result.Value) {
	for _, column := range columns {
		if a := r.arm(column); a != nil {
			if v, ok := r.value(a, r.key); ok {
				all = append(all, v)
			}
		}
	}
	return all
}

func (r row) ratioCell(x pair) table.Cell {
	ratio, unranked, ok := r.ratio(x)
	if !ok {
		return table.Cell{Blank: true}
	}

	cell := format.RatioCell(ratio.Estimate)
	switch outcome := stats.Outcome(ratio.Outcome); {
	case unranked != "":
		cell.Text += " not ranked"
	case outcome == stats.Better, outcome == stats.Worse, outcome == stats.Equivalent:
		cell.Text += " " + ratio.Outcome
		cell.Tone = map[stats.Outcome]table.Tone{stats.Better: table.Good, stats.Worse: table.Bad}[outcome]
	}
	return cell
}

// caption states the loads, what the numbers are, and why some ratios do not rank their arms.
func (s summary) caption(defineStall bool) string {
	const means = "Geometric means of runs or trials."

	var notes, reasons []string
	unrankedRows := map[string][]string{}
	legend := means
	paired := true
	var marks format.Legend
	for _, r := range s.rows {
		for _, v := range r.values(s.columns) {
			marks.Add(r.label, v)
		}
		notes = append(notes, r.note)
		for _, x := range s.pairs {
			_, reason, ok := r.ratio(x)
			if ok {
				paired = paired && answer.Paired(r.Study, r.key)
				legend = means + " A ratio has its " + answer.Interval(paired) + ", and is inconclusive unless marked."
			}
			reasons = append(reasons, reason)
			unrankedRows[reason] = format.Distinct(append(unrankedRows[reason], r.label)...)
		}
	}

	if len(s.rows) > 0 {
		if network := model.SharedImpairments(s.rows[0].Arms); network != "" {
			notes = slices.Insert(notes, 0, "With "+network+".")
		}
	}

	notes = append(notes, s.notes...)
	if defineStall {
		notes = append(notes, stallsNote())
	}
	notes = append(notes, legend, marks.String())
	for _, reason := range format.Distinct(reasons...) {
		notes = append(notes, "Not ranked, because "+reason+": "+format.Listed(unrankedRows[reason])+".")
	}
	return sentences(notes...)
}

// text renders the table and its caption for a terminal. If it is too wide, the ratios follow the values.
func (s summary) text() string {
	const indent = "  "

	t := s.table()
	if t.Empty() {
		return ""
	}

	text := t.Fit(indent, format.ConsoleWidth)
	if first := 1 + len(s.columns); first < len(t.Columns) && !fits(t, len(indent)) {
		values := &table.Table{Columns: t.Columns[:first]}
		ratios := &table.Table{Columns: slices.Concat(t.Columns[:1], t.Columns[first:])}
		for _, cells := range t.Rows {
			values.Add(cells[:first]...)
			if filled(cells[first:]) {
				name := table.Of(strings.TrimSuffix(cells[0].Text, stallsLabel))
				ratios.Add(append([]table.Cell{name}, cells[first:]...)...)
			}
		}
		text = values.Fit(indent, format.ConsoleWidth) + ratios.Fit(indent, format.ConsoleWidth)
	}
	return "\n" + format.Unruled(text) + format.Wrap("", s.caption(s.hasStalls()))
}
