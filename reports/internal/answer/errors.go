package answer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// phasesMax is the number of faults and load levels whose errors a first screen counts.
const phasesMax = 2

// Errors is what a first screen says about the operations that failed, had an unknown outcome or were shed.
type Errors struct {
	Finding string // the largest decided difference between two arms, or ""

	rows    [][]table.Cell
	values  []result.Value
	omitted int // phases with errors for which there is no room
}

// ErrorsOf counts the errors of each arm in the phases that have any. If compared is set, the arms are alternatives,
// and get ratios. part, if not empty, names the result on a page that quotes several.
func ErrorsOf(s *model.Study, compared bool, part string) (e Errors) {
	s = s.Stored()
	keys := errorKeys(s)
	groups := alternatives(s)
	if worst, ok := worstErrors(s, groups); ok && compared {
		e.Finding = s.Sentence(worst.sentences()[0])
		keys = slices.Insert(slices.DeleteFunc(keys, func(k analysis.Key) bool { return k == worst.key }), 0, worst.key)
	}
	e.omitted = max(0, len(keys)-phasesMax)

	for _, key := range keys[:len(keys)-e.omitted] {
		phase := phaseLabel(s, key.At)
		if part != "" {
			phase = part + ": " + phase
		}
		for _, group := range groups {
			r := ranking{s: s, key: key}
			if compared {
				r = rank(s, key, group, higherByLower)
			}
			e.addRows(r, group, phase)
		}
	}
	return e
}

// addRows adds a row for each arm of a group, unless none of them has errors. An invalid arm keeps its counts, which
// are often the reason for its status.
func (e *Errors) addRows(r ranking, group []string, phase string) {
	if !slices.ContainsFunc(group, func(arm string) bool { return r.value(arm).Errors.Errors > 0 }) {
		return
	}

	for _, arm := range group {
		v := r.value(arm)
		if v.Errors.Operations == 0 {
			continue
		}

		rate := format.ValueCell(v)
		rate.Text = format.Stated(v)
		e.values = append(e.values, v)
		e.rows = append(e.rows, append([]table.Cell{
			table.Of(inWords(r.s.Calls.Of(arm))), table.Of(phase), format.Bad(v.Errors.Errors), rate,
		}, ratioCells(r, r.s.Results.Arm(arm))...))
	}
}

// ErrorTable joins the counts of some results. It returns nil if no arm has errors.
func ErrorTable(all ...Errors) *table.Table {
	t := format.Table("Errors: operations that failed, had an unknown outcome or were shed.", 2,
		"arm", "phase", "errors", "error rate", "ratio")
	t.Columns = append(t.Columns, table.Column{Name: "outcome", Text: true})

	var values []result.Value
	omitted := 0
	for _, e := range all {
		t.Rows = append(t.Rows, e.rows...)
		values = append(values, e.values...)
		omitted += e.omitted
	}
	if t.Empty() {
		return nil
	}

	if slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return !row[len(row)-2].Blank }) {
		t.Caption += ratioLegend(1, false, "error rate") + " It counts a rate below 0.01% as 0.01%."
	}
	if omitted > 0 {
		t.Caption += " Not shown: " + format.Plural(omitted, "more phase") + " with errors."
	}
	if legend := format.LegendOf(values...); legend != "" {
		t.Caption += " " + legend
	}
	return t
}

// errorKeys returns the error rates that are above 0 in some arm, beginning with the one that has the most errors.
func errorKeys(s *model.Study) (keys []analysis.Key) {
	counts := map[analysis.Key]int64{}
	for _, arm := range s.Results.Arms {
		for _, v := range arm.Details {
			if key := analysis.KeyOf(v); v.Metric == metric.Errors && v.Errors.Errors > 0 {
				if counts[key] == 0 {
					keys = append(keys, key)
				}
				counts[key] += v.Errors.Errors
			}
		}
	}

	slices.SortStableFunc(keys, func(a, b analysis.Key) int { return cmp.Compare(counts[b], counts[a]) })
	return keys
}

// withErrors adds the largest decided difference in errors to some rankings. Only those by the metric first precede it.
func withErrors(s *model.Study, rankings []ranking, first analysis.Key) []ranking {
	worst, ok := worstErrors(s, alternatives(s))
	if !ok {
		return rankings
	}

	i := 0
	for i < len(rankings) && rankings[i].key == first {
		i++
	}
	return slices.Insert(rankings, i, worst)
}

// worstErrors returns the ranking that has the largest decided difference in an error rate, if there is one.
func worstErrors(s *model.Study, groups [][]string) (ranking, bool) {
	var all []ranking
	for _, key := range errorKeys(s) {
		all = append(all, rankAll(s, []analysis.Key{key}, groups, higherByLower)...)
	}

	all = slices.DeleteFunc(all, func(r ranking) bool { return !r.differs() })
	if len(all) == 0 {
		return ranking{}, false
	}
	return slices.MaxFunc(all, func(a, b ranking) int { return cmp.Compare(a.gap(), b.gap()) }), true
}

// errorMargin gives the counts of the best arm and a worse one. Their ratio would understate a difference from 0.
func (r ranking) errorMargin(loser string) string {
	few, many := r.value(r.arms[0]).Errors, r.value(loser).Errors
	if few.Errors >= many.Errors { // the arms differ in their number of operations
		return fmt.Sprintf("whose %s is %s against %s", r.label, format.Value(r.value(loser)),
			format.Value(r.value(r.arms[0])))
	}
	return fmt.Sprintf("with %s against %s (%s)", format.Plural(int(few.Errors), "error"), format.Grouped(many.Errors),
		phaseLabel(r.s, r.key.At))
}

// phaseLabel names the fault or the load level of an error rate.
func phaseLabel(s *model.Study, at string) string {
	switch _, isFault := faultkind.Find(at); {
	case isFault:
		return at
	case at == "":
		return "steady state"
	default:
		return loadLabel(s, at)
	}
}

// ofFault reports whether a metric is measured in the trials of a fault. Its name does not tell for the error rate.
func ofFault(key analysis.Key) bool {
	_, isFault := faultkind.Find(key.At)
	return key.OfFault() || (key.Name == metric.Errors && isFault)
}
