package answer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/table"
)

// addArms sets a.Arms. It has a row for each arm, with its values and its ratio to the reference of its group.
func (a *Answer) addArms(s *model.Study, groups [][]string, d direction) {
	metrics, main := a.Columns, a.Metric
	labels, load := columnLabels(s, metrics)
	for i, key := range metrics {
		if m := key.Definition(); m.Description != "" { // the caption has its full name
			labels[i] = cmp.Or(m.ShortLabel, labels[i])
		}
	}

	t := format.Table(sample(s, metrics, main), 1, slices.Concat([]string{armColumn(s)}, labels, []string{"ratio"})...)
	t.Columns = append(t.Columns, table.Column{Name: "outcome", Text: true})
	if load != "" {
		t.Caption += " with " + load
	}
	if shared := format.Distinct(append(fixedSettings(s), model.SharedImpairments(s.Arms))...); len(shared) > 0 {
		t.Caption += ", with " + strings.Join(shared, ", ")
	}
	t.Caption += "."

	var legend format.Legend
	for _, group := range groups {
		r := rank(s, main, group, d)
		for _, name := range group {
			arm := s.Results.Arm(name)
			if ratio, ok := r.toReference(name); ok {
				a.shown = append(a.shown, ratio)
			}
			for i, key := range metrics {
				if v, ok := arm.Value(key.Name, key.At); ok && arm.Status.Quotable() {
					legend.Add(labels[i], v)
				}
			}

			values, undisturbed := valueCells(arm, metrics)
			t.Add(slices.Concat([]table.Cell{table.Of(inWords(s.Calls.Of(name)))}, values, ratioCells(r, arm))...)
			if undisturbed != nil {
				header := table.Of("… undisturbed")
				t.Add(slices.Concat([]table.Cell{header}, undisturbed, []table.Cell{format.Missing(), format.Missing()})...)
			}
		}
	}

	if slices.ContainsFunc(t.Rows, func(row []table.Cell) bool { return !row[len(row)-2].Blank }) {
		dividesReference := main.HigherIsBetter() && d == higherByLower
		t.Caption += ratioLegend(s, main, len(groups), dividesReference, labels[slices.Index(metrics, main)])
	}
	t.Caption += unrankedNotes(s, metrics, labels) + definitions(metrics)
	legend.AddTo(t)
	a.Arms = t
}

// unranked returns the reasons why a metric does not rank some pairs of arms.
func unranked(s *model.Study, key analysis.Key) []string {
	return format.DistinctOf(s.Results.Ratios, func(r result.Ratio) string {
		if r.Metric != key.Name || r.At != key.At {
			return ""
		}
		return r.Unranked
	})
}

// unrankedNotes gives each reason once, with the labels of the metrics that it concerns. Each sentence has a leading
// space.
func unrankedNotes(s *model.Study, metrics []analysis.Key, labels []string) (text string) {
	var reasons []string
	concerned := map[string][]string{}
	for i, key := range metrics {
		for _, reason := range unranked(s, key) {
			reasons = append(reasons, reason)
			concerned[reason] = append(concerned[reason], labels[i])
		}
	}

	for _, reason := range format.Distinct(reasons...) {
		text += " Not ranked, because " + reason + ": " + format.Listed(concerned[reason]) + "."
	}
	return text
}

// definitions defines the metrics whose labels are not standard terms. Each sentence has a leading space.
func definitions(metrics []analysis.Key) (text string) {
	describe := func(k analysis.Key) string { return k.Definition().Description }
	for _, sentence := range format.DistinctOf(metrics, describe) {
		text += " " + sentence
	}
	return text
}

// ratioLegend says what the ratios of the table of arms divide.
func ratioLegend(s *model.Study, key analysis.Key, groups int, dividesReference bool, label string) string {
	reference := "reference"
	if groups > 1 {
		reference += " of its group"
	}
	quotient := "row ÷ " + reference
	if dividesReference {
		quotient = reference + " ÷ row"
	}
	return " Ratio of the " + label + ": " + quotient + " [" + Interval(Paired(s, key)) + "]."
}

// Interval names the interval of a ratio for a caption.
func Interval(paired bool) string {
	if paired {
		return "paired 95% confidence interval, uncorrected"
	}
	return "95% confidence interval, uncorrected"
}

// Paired reports whether the ratios of a metric compare the arms round by round.
func Paired(s *model.Study, key analysis.Key) bool {
	return slices.ContainsFunc(s.Results.Arms, func(arm result.TableArm) bool {
		v, ok := valueOf(arm, key)
		return ok && v.Series.Whole().Rounds != nil
	})
}

func empty() table.Cell { return table.Cell{Tone: table.Missing, Blank: true} }

func armColumn(s *model.Study) string {
	if s.Calls.Axis == "arm" {
		return "setting"
	}
	return s.Calls.Axis
}

// sample says on how many runs the values of the metrics rest, or on how many trials if the main metric has those.
func sample(s *model.Study, metrics []analysis.Key, main analysis.Key) string {
	var counts []int
	adjusted := false
	for _, arm := range s.Results.Arms {
		for _, key := range metrics {
			if v, ok := arm.Value(key.Name, key.At); ok && arm.Status.Quotable() && key.OfFault() == main.OfFault() {
				counts = append(counts, len(v.Runs))
				adjusted = adjusted || v.Adjusted
			}
		}
	}

	text := format.Plural(slices.Max(counts), sampleNoun(main))
	if fewest := slices.Min(counts); fewest < slices.Max(counts) {
		text = strconv.Itoa(fewest) + " to " + text
	}
	if slices.Max(counts) > 1 {
		text = "Geometric means of " + text
	}
	if adjusted {
		text += " (adjusted for missed rounds)"
	}
	return text
}

// valueCells returns an arm's values. undisturbed has those without the time in which the host was busy, and is nil
// unless one of them differs materially.
func valueCells(arm result.TableArm, metrics []analysis.Key) (values, undisturbed []table.Cell) {
	differs := false
	for _, key := range metrics {
		cell := format.Missing()
		quiet := format.Missing()
		if v, ok := arm.Value(key.Name, key.At); ok && arm.Status.Quotable() {
			cell = format.ValueCell(v)
			differs = differs || v.UndisturbedDiffers()
			quiet = format.ValueCell(format.Undisturbed(v))
		}
		values = append(values, cell)
		undisturbed = append(undisturbed, quiet)
	}

	if !differs {
		return values, nil
	}
	return values, undisturbed
}

// reference returns the arm with which the table compares the others.
func (r ranking) reference() string {
	if r.direction == laterByEarlier {
		return r.withBest(r.arms)[0]
	}
	return r.arms[0]
}

// toReference returns the ratio in an arm's row, whose outcome rates that arm.
func (r ranking) toReference(arm string) (result.Ratio, bool) {
	switch {
	case len(r.arms) == 0:
		return result.Ratio{}, false
	case r.direction == laterByEarlier:
		return r.s.Results.Ratio(r.key.Name, r.key.At, r.reference(), arm)
	default:
		return r.ratio(arm)
	}
}

// ratioCells returns the ratio of an arm to the reference of a ranking, and the outcome. The status of an arm that is
// not ok replaces the outcome.
func ratioCells(r ranking, arm result.TableArm) []table.Cell {
	ratio := empty()
	outcome := empty()
	if len(r.arms) > 0 {
		compared := func(other result.TableArm) bool { _, ok := r.toReference(other.Name); return ok }
		if found, ok := r.toReference(arm.Name); ok {
			ratio = ratioCell(r.s, found)
			outcome = table.Of(found.Outcome)
		} else if arm.Name == r.reference() && slices.ContainsFunc(r.s.Results.Arms, compared) {
			ratio = table.Of("1")
			outcome = table.Of("reference")
		}
	}

	if arm.Status != result.StatusOK {
		outcome = table.Cell{Text: string(arm.Status), Tone: table.Bad}
	}
	return []table.Cell{ratio, outcome}
}
