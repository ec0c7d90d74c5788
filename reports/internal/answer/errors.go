package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// Errors is what a first screen says about the operations that failed, had an unknown outcome or were shed.
type Errors struct {
	Finding string       // the largest confirmed difference between two arms, or ""
	Table   *table.Table // nil if no arm has errors
}

// ErrorsOf counts each arm's errors in one phase: that of the finding, or else the one with the most errors. The
// caption has the totals of the other phases. If compared is set, the arms are alternatives, and get ratios. part, if
// not empty, names the result on a page that quotes several. comparisons is the sum of [ErrorRatios] over the page.
func ErrorsOf(s *model.Study, compared bool, part string, comparisons int) (e Errors) {
	s = s.Stored()
	keys := errorKeys(s)
	if len(keys) == 0 {
		return e
	}

	key := keys[0]
	groups := alternatives(s)
	if worst, ok := worstErrors(s, groups, comparisons); ok && compared {
		e.Finding = s.Sentence(worst.sentences()[0])
		key = worst.key
	}

	where := strings.Join(format.Distinct(part, phaseLabel(s, key.At)), ", ")
	t := format.Table("Operations that failed, had an unknown outcome or were shed ("+where+").", 1,
		armColumn(s), "errors", "error rate", "ratio")
	t.Columns = append(t.Columns, table.Column{Name: "outcome", Text: true})

	var legend format.Legend
	for _, group := range groups {
		r := ranking{s: s, key: key}
		if !slices.ContainsFunc(group, func(arm string) bool { return r.value(arm).Errors.Errors > 0 }) {
			continue
		}

		if compared {
			r = rank(s, key, group, higherByLower)
		}
		for _, arm := range group {
			if v := r.value(arm); v.Errors.Operations > 0 {
				t.Add(errorCells(r, arm)...)
				legend.Add(inWords(s.Calls.Of(arm)), v)
			}
		}
	}

	if slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return !row[len(row)-2].Blank }) {
		t.Caption += ratioLegend(s, key, len(groups), false, "error rate") + " It counts a rate below 0.01% as 0.01%."
	}
	t.Caption += otherErrors(s, slices.DeleteFunc(keys, func(k analysis.Key) bool { return k == key }))
	legend.AddTo(t)
	e.Table = t
	return e
}

// ErrorRatios returns the number of ratios of error rates that a result has.
func ErrorRatios(s *model.Study) int { return countRatios(s, errorKeys(s)) }

// errorCells returns the row of an arm. An invalid arm keeps its counts, which are often the reason for its status.
func errorCells(r ranking, arm string) []table.Cell {
	v := r.value(arm)
	rate := format.ValueCell(v)
	rate.Text = format.Stated(v)
	cells := []table.Cell{table.Of(inWords(r.s.Calls.Of(arm))), format.Bad(v.Errors.Errors), rate}
	return append(cells, ratioCells(r, r.s.Results.Arm(arm))...)
}

// otherErrors returns a sentence with the errors of all arms in some phases, and a leading space. It may be empty.
func otherErrors(s *model.Study, keys []analysis.Key) string {
	var totals []string
	for _, key := range keys[:min(len(keys), format.ListMax)] {
		totals = append(totals, format.Grouped(totalErrors(s, key))+" ("+phaseLabel(s, key.At)+")")
	}
	if more := len(keys) - len(totals); more > 0 {
		totals = append(totals, "fewer in "+format.Plural(more, "more phase"))
	}

	if len(totals) == 0 {
		return ""
	}
	return " Other errors, of all arms: " + format.Listed(totals) + "."
}

func totalErrors(s *model.Study, key analysis.Key) (n int64) {
	for _, arm := range s.Results.Arms {
		v, _ := valueOf(arm, key)
		n += v.Errors.Errors
	}
	return n
}

// errorKeys returns the error rates that are above 0 in some arm, beginning with the one that has the most errors.
func errorKeys(s *model.Study) (keys []analysis.Key) {
	counts := map[analysis.Key]int64{}
	for _, arm := range s.Results.Arms {
		for _, v := range arm.Details {
			if key := analysis.KeyOf(v); v.Errors.Errors > 0 && counts[key] == 0 {
				keys = append(keys, key)
				counts[key] = totalErrors(s, key)
			}
		}
	}

	slices.SortStableFunc(keys, func(a, b analysis.Key) int { return cmp.Compare(counts[b], counts[a]) })
	return keys
}

// withErrors adds the largest confirmed difference in errors to some rankings, after those by the metric first.
func withErrors(s *model.Study, rankings []ranking, first analysis.Key) []ranking {
	worst, ok := worstErrors(s, alternatives(s), ErrorRatios(s))
	if !ok {
		return rankings
	}

	i := 0
	for i < len(rankings) && rankings[i].key == first {
		i++
	}
	return slices.Insert(rankings, i, worst)
}

// worstErrors returns the ranking that has the largest confirmed difference in an error rate, if there is one.
func worstErrors(s *model.Study, groups [][]string, comparisons int) (ranking, bool) {
	c := comparison{direction: higherByLower, comparisons: comparisons}
	var all []ranking
	for _, key := range errorKeys(s) {
		all = append(all, c.rankAll(s, []analysis.Key{key}, groups)...)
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
