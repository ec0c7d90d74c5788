package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// Limits of the first screen.
const (
	columnsMax = 3
	leadMax    = 2
)

// Answer is the first screen of a comparison. It is empty if the result has only one arm, or no quotable one.
type Answer struct {
	Title string
	// Finding is Title without the impairments that all arms share.
	Finding string
	// Decided is set unless Title only says that the arms are equal, or that they cannot be ranked yet.
	Decided bool
	Lead    []string     // further findings that the title does not imply
	Arms    *table.Table // the values of each arm, and its ratio in Metric
	// Metric is the first of the given metrics in which arms differ, or else the first.
	Metric analysis.Key
	// Columns holds the metrics that Arms shows.
	Columns []analysis.Key

	shown []result.Ratio // the ratios in Arms
}

// Of compares the arms of a study by the given metrics, most important first, and by their errors. It shows the first
// three metrics that the result has. Each ratio divides the higher value by the lower one.
func Of(s *model.Study, metrics []analysis.Key) Answer {
	return comparison{direction: higherByLower, errors: true}.of(s, metrics)
}

// InOrder is like [Of], but each ratio divides a later arm by an earlier one. It is for a page with a table of such
// ratios, which would otherwise give one ratio as both 1.27 and 0.79.
func InOrder(s *model.Study, metrics []analysis.Key) Answer {
	return comparison{direction: laterByEarlier, errors: true}.of(s, metrics)
}

// Sentence returns the title that [InOrder] would give for one metric, if the arms had no errors. comparisons is the
// number of ratios from which the caller chooses its title.
func Sentence(s *model.Study, key analysis.Key, comparisons int) string {
	return comparison{direction: laterByEarlier, comparisons: comparisons}.of(s, []analysis.Key{key}).Title
}

// direction says which value of a pair is the dividend of its ratio.
type direction int

const (
	higherByLower direction = iota
	laterByEarlier
)

// comparison says how to compare arms.
type comparison struct {
	direction direction
	errors    bool // a difference in errors is a finding
	// comparisons is the number of ratios for which a claim is corrected. The default is all those of the shown metrics.
	comparisons int
}

func (c comparison) of(s *model.Study, metrics []analysis.Key) Answer {
	s = s.Stored()
	if len(s.Arms) < 2 {
		return Answer{}
	}
	a := Answer{Columns: columns(s, metrics)}
	if len(a.Columns) == 0 {
		return Answer{}
	}

	c.comparisons = cmp.Or(c.comparisons, countRatios(s, a.Columns))

	// If no alternatives differ, the load or the network may still matter.
	groups := alternatives(s)
	rankings := c.rankAll(s, a.Columns, groups)
	if across := acrossConditions(s); !slices.ContainsFunc(rankings, ranking.differs) {
		if others := c.rankAll(s, a.Columns, across); slices.ContainsFunc(others, ranking.differs) {
			groups = across
			rankings = append(others, rankings...)
		}
	}

	a.Metric = a.Columns[0]
	if len(rankings) > 0 {
		a.Metric = mainRanking(rankings).key
	}
	if c.errors {
		rankings = withErrors(s, rankings, a.Columns[0])
	}

	sentences := format.Distinct(lossSentence(s), overloadSentence(s))
	a.Decided = len(sentences) > 0 || slices.ContainsFunc(rankings, ranking.differs)
	brief := ""
	if len(rankings) > 0 {
		main := mainRanking(rankings)
		if len(sentences) == 0 {
			brief = main.brief() + main.undecidedSystems() + tradeOff(main, rankings)
		}
		if main.form() != "" || len(sentences) == 0 {
			sentences = append(sentences, findings(main, rankings)...)
		}
	}
	if len(sentences) == 0 {
		return Answer{}
	}

	a.setText(s, sentences, brief)
	a.addArms(s, groups, c.direction)
	return a
}

// setText makes the first sentence the title, or its brief form, and the next ones the lead.
func (a *Answer) setText(s *model.Study, sentences []string, brief string) {
	switch {
	case page.FitsTitle(sentences[0]):
	case brief != "" && page.FitsTitle(brief): // the table has the rest
		sentences[0] = brief
	default: // the sentence opens the lead
		topic := format.Plural(len(s.Arms), "setting") + " compared by " + MetricLabel(s, a.Metric)
		sentences = slices.Insert(sentences, 0, topic)
	}
	a.Finding = s.Sentence(sentences[0])
	a.Title = a.Finding
	if axes, _ := analysis.Axes(s.Arms[0].Name); len(axes) < 2 { // with more axes, the title names their settings
		if impaired := model.Under(s.Arms, sentences[0]); page.FitsTitle(impaired) {
			a.Title = s.Sentence(impaired)
		}
	}
	for _, sentence := range sentences[1:min(len(sentences), 1+leadMax)] {
		a.Lead = append(a.Lead, s.Sentence(sentence)+".")
	}
}

// achieved is the throughput of an open loop. It only repeats the offered rate unless an arm is overloaded.
var achieved = analysis.Key{Name: metric.Throughput}

// columns returns the first metrics of which a quotable arm has a value.
func columns(s *model.Study, metrics []analysis.Key) (kept []analysis.Key) {
	metrics = slices.DeleteFunc(slices.Clone(metrics), func(key analysis.Key) bool { return key == achieved })
	if len(overloaded(s)) > 0 {
		metrics = slices.Insert(metrics, 0, achieved)
	}

	for _, key := range metrics {
		has := func(arm result.TableArm) bool {
			_, ok := arm.Value(key.Name, key.At)
			return ok && arm.Status.Quotable()
		}
		if !slices.ContainsFunc(s.Results.Arms, has) {
			key = withoutAxes(s, key)
		}
		peak := analysis.Key{Name: key.Name, At: analysis.BestLevel} // it stands for all load levels
		if slices.ContainsFunc(s.Results.Arms, has) && !slices.Contains(kept, key) && !slices.Contains(kept, peak) {
			kept = append(kept, key)
		}
	}
	return kept[:min(len(kept), columnsMax)]
}

// withoutAxes removes from a load level the settings that are axes, as the result's table does.
func withoutAxes(s *model.Study, key analysis.Key) analysis.Key {
	axes, _ := analysis.Axes(s.Results.Arms[0].Name)
	isAxis := func(setting string) bool {
		name, _, _ := strings.Cut(setting, "=")
		return slices.ContainsFunc(axes, func(axis string) bool { return strings.HasSuffix("."+axis, "."+name) })
	}
	key.At = strings.Join(slices.DeleteFunc(strings.Split(key.At, ","), isAxis), ",")
	return key
}

// alternatives groups the arms by their load and network. If those are what is compared, all arms form one group.
func alternatives(s *model.Study) [][]string {
	var names []string
	for _, arm := range s.Results.Arms {
		names = append(names, arm.Name)
	}

	conditions := analysis.Conditions(names)
	return groupArms(s, func(a, b string) bool { return conditions[a] == conditions[b] })
}

// acrossConditions groups the arms that differ only in their load and network.
func acrossConditions(s *model.Study) [][]string {
	return groupArms(s, func(a, b string) bool {
		return len(slices.DeleteFunc(analysis.DifferingAxes(a, b), analysis.IsCondition)) == 0
	})
}

func groupArms(s *model.Study, together func(a, b string) bool) (groups [][]string) {
	for _, arm := range s.Results.Arms {
		i := slices.IndexFunc(groups, func(g []string) bool { return together(g[0], arm.Name) })
		if i < 0 {
			groups = append(groups, []string{arm.Name})
		} else {
			groups[i] = append(groups[i], arm.Name)
		}
	}
	return groups
}

// countRatios returns the number of ratios that the table has for some metrics.
func countRatios(s *model.Study, metrics []analysis.Key) (n int) {
	for _, r := range s.Results.Ratios {
		if slices.Contains(metrics, analysis.Key{Name: r.Metric, At: r.At}) {
			n++
		}
	}
	return n
}

// rankAll ranks each group that has several arms by each metric.
func (c comparison) rankAll(s *model.Study, metrics []analysis.Key, groups [][]string) (rankings []ranking) {
	labels, _ := columnLabels(s, metrics)
	for i, key := range metrics {
		for _, arms := range groups {
			if r := rank(s, key, arms, c.direction); len(r.arms) > 1 {
				r.label = labels[i]
				r.correctFor(c.comparisons)
				rankings = append(rankings, r)
			}
		}
	}
	return rankings
}

// mainRanking returns the largest difference in the most important metric that has one, or else the first ranking
// that has a ratio.
func mainRanking(all []ranking) ranking {
	i := slices.IndexFunc(all, ranking.differs)
	if i < 0 {
		return all[max(0, slices.IndexFunc(all, func(r ranking) bool { return r.form() != "" }))]
	}

	sameMetric := slices.DeleteFunc(slices.Clone(all), func(r ranking) bool { return r.key != all[i].key || !r.differs() })
	return slices.MaxFunc(sameMetric, func(a, b ranking) int { return cmp.Compare(a.gap(), b.gap()) })
}

// findings returns the sentences of the main ranking, and those of other rankings that a reader would not expect from
// it: a difference in errors, another winner, or another outcome in the same or a more important metric.
func findings(main ranking, all []ranking) []string {
	var errors, reversals, others []string
	important := true
	for i, r := range all {
		important = important && (r.key == main.key || i == 0 || all[i-1].key != main.key)
		switch {
		case r.key.Name == metric.Errors && r.key != main.key:
			errors = append(errors, r.sentences()[0])
		case r.differs() && r.winner() != main.winner():
			reversals = append(reversals, r.sentences()[0])
		case important && r.form() != main.form() && r.form() != "":
			others = append(others, r.sentences()[0])
		}
	}

	own := main.sentences()
	own[0] += main.undecidedSystems() + tradeOff(main, all)
	return format.Distinct(slices.Concat(own[:1], errors, reversals, own[1:], others)...)
}

// tradeOff returns a clause for the first metric in which the winner of the main ranking loses, or "". It belongs to
// the title, because a terminal and a card omit the lead. A drawback counts even if it is unconfirmed or not ranked, so
// that a title never shows only the side that favors its winner.
func tradeOff(main ranking, all []ranking) string {
	if !main.differs() {
		return ""
	}

	for _, r := range all {
		if slices.Contains(r.rivals(stats.Worse), main.arms[0]) {
			return "; " + r.winner() + " wins in " + r.label + r.qualifier(r.arms[0], main.arms[0])
		}
	}
	for _, r := range all {
		if slices.Contains(r.rivals(stats.Unconfirmed), main.arms[0]) {
			return "; its " + r.label + " may be worse"
		}
		ratio, ok := r.ratio(main.arms[0])
		if ok && ratio.Unranked != "" && ratio.Low != nil && *ratio.Low > 1 {
			return "; its " + r.label + " is worse, but not ranked"
		}
	}
	return ""
}
