package effects

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// largeFactor is the minimum ratio at which an unconfirmed effect, or an effect on a secondary metric, becomes the
// title.
const largeFactor = 2

// Headline summarizes the effects of the axes for the top of a report.
type Headline struct {
	// Title is empty if no effect is important enough to become the report title.
	Title string
	// Lead holds at most two introductory sentences. If Title is empty, Lead holds at most one sentence, which is shown
	// after the experiment's own finding.
	Lead []string
	// Secondary is set if the title is not about the experiment's first metric.
	Secondary bool
	Metric    string // the name of the metric that the title is about
}

// Headline summarizes the most important effects. It is empty if the arms are not comparable.
func (e *Effects) Headline() Headline {
	if _, mixed := model.ModeledLoss(e.result.Summary.Arms); mixed {
		return Headline{}
	}

	for i, key := range e.quotable(e.metrics) {
		top := e.on(key)[0]
		large := size(top.strongest().Estimate) >= largeFactor
		if top.ranking() || !((top.detected() && (i == 0 || large)) || (large && top.singleRun())) {
			continue
		}
		h := e.headline(key)
		h.Title = format.Titled(h.Title)
		h.Secondary = i > 0
		h.Metric = key.Name
		return h
	}

	var clauses []string
	subject := ""
	for i, key := range e.quotable(e.metrics) {
		top := e.featured(key)
		if top.Axis == "system" && top.detected() && len(e.arms) > 2 && i == 0 {
			return Headline{Lead: e.sentence(e.bestClause(key, e.metricLabel(key)), e.otherSide(top))}
		}
		if other := e.otherSide(top); other != "" {
			return Headline{Lead: e.sentence(append(clauses, top.clause(e.nameInSentence(key))+", but "+other)...)}
		}

		if i == 0 || (top.detected() && len(clauses) < 2) {
			clause := top.clause(e.nameInSentence(key))
			if top.detected() && top.subject() == subject {
				clauses[0] += " and" + strings.TrimPrefix(clause, subject)
				break
			}
			clauses = append(clauses, clause)
			if i == 0 && top.detected() {
				subject = top.subject()
			}
		}
	}

	return Headline{Lead: e.sentence(clauses...)}
}

// Outcome returns the outcome of a comparison for which [Effects.Headline] has no title, because it has several
// alternatives or no significant effect. Lead is about a further metric. Title is empty if the experiment's own title
// says more.
func (e *Effects) Outcome() Headline {
	if _, mixed := model.ModeledLoss(e.result.Summary.Arms); mixed || len(e.metrics) == 0 {
		return Headline{}
	}

	// An outage mostly follows from a timeout, a mean over all loads describes none of them, and the title of a
	// throughput already names the systems.
	key := e.metrics[0]
	top := e.on(key)[0]
	if key.OfFault() || key.At == analysis.AllPoints || (top.Axis == "system" && key.Name != metric.ResponseP50) {
		return Headline{}
	}

	var title string
	switch pair := e.featured(key); {
	case pair.detected() && pair.levels == 2:
		title = pair.clause(e.nameInSentence(key))
	case top.detected() && len(e.environments()) == 1:
		title = e.bestClause(key, e.nameInSentence(key))
	case !top.detected() && e.result.Summary.Sequential != nil: // the user asked for a decision
		title = pair.clause(e.nameInSentence(key))
	}
	if title == "" {
		return Headline{}
	}

	if other := e.otherSide(top); other != "" {
		title += ", but " + other
	}

	h := Headline{Title: e.s.Sentence(model.Under(e.arms, title))}
	for _, other := range e.quotable(e.metrics)[1:] {
		if c := e.featured(other); c.detected() {
			h.Lead = e.sentence(c.clause(e.nameInSentence(other)))
			break
		}
	}
	return h
}

// quotable returns the metrics about which a title or a verdict may be. A metric keeps only its first load level, which
// the experiment chooses without regard to the outcome. Otherwise the text would quote whichever level was decided.
func (e *Effects) quotable(keys []analysis.Key) []analysis.Key {
	all := slices.Concat(e.metrics, keys)
	return slices.DeleteFunc(slices.Clone(keys), func(key analysis.Key) bool {
		first := slices.IndexFunc(all, func(k analysis.Key) bool { return k.Name == key.Name && atLoad(k) })
		return atLoad(key) && !includes(key, all[first])
	})
}

// nameInSentence names a metric. It adds the load level if that differs from the one of the report's numbers.
func (e *Effects) nameInSentence(key analysis.Key) string {
	if atLoad(key) && len(e.metrics) > 0 && key.At != e.metrics[0].At {
		return e.metricLabel(key)
	}
	return metricName(key)
}

// ranking reports whether the axis compares systems or more than two non-numeric alternatives. For such an axis, a
// title about the two extremes would be misleading.
func (c change) ranking() bool { return c.Axis == "system" || (c.levels > 2 && !numeric(c.From, c.To)) }

// singleRun reports whether the change has no interval because an arm has only one run or trial.
func (c change) singleRun() bool { return c.single && c.Low == nil && c.High == nil && c.MoreRuns > 0 }

func (e *Effects) sentence(clauses ...string) []string {
	clauses = format.Distinct(clauses...)
	if len(clauses) == 0 {
		return nil
	}
	return []string{e.s.Sentence(strings.Join(clauses, "; ")) + "."}
}

// headline summarizes the effects on one metric. An injected impairment, such as network delay, is part of the
// environment and not a tunable setting. If an impairment is an axis, the title describes the other axes at the highest
// impairment, and the lead describes them at the lowest.
func (e *Effects) headline(key analysis.Key) Headline {
	changes := e.on(key)
	impairment := func(c change) bool { return analysis.Impairs(c.Axis) && numeric(c.From, c.To) }
	if i := slices.IndexFunc(changes, impairment); i >= 0 {
		axis := changes[i].Axis
		levels := e.levels(axis)
		high := e.at(axis, levels[len(levels)-1])
		low := e.at(axis, levels[0])
		if there := high.on(key); len(there) > 0 && (there[0].detected() || there[0].singleRun()) &&
			size(there[0].strongest().Estimate) >= largeFactor && len(high.arms[0].Injected()) > 0 {
			h := high.headline(key)
			if here := low.on(key); len(here) > 0 {
				clause, _ := leading(here, "it")
				h.Lead = append(h.Lead[:min(1, len(h.Lead))], e.sentence(with(axis, levels[0])+", "+clause)...)
			}
			return h
		}
	}

	title, rest := leading(changes, e.nameInSentence(key))
	return Headline{
		Title: model.Under(e.arms, title),
		Lead:  append(e.sentence(rest[:min(2, len(rest))]...), e.sentence(e.bestClause(key, e.nameInSentence(key)))...),
	}
}

// at computes the effects among the arms that have the given value on an axis.
func (e *Effects) at(axis, value string) *Effects {
	other := func(a *model.Arm) bool { return level(a.Name, axis) != value }
	return of(e.s, slices.DeleteFunc(slices.Clone(e.arms), other), nil)
}

// leading returns a clause about the largest change, and clauses about the others.
func leading(changes []change, metric string) (first string, rest []string) {
	first, used := changes[0].clause(metric), 1
	if len(changes) > 1 && substitutes(changes[0], changes[1]) && substitutes(changes[1], changes[0]) {
		a, b := changes[0].strongest().Estimate, changes[1].strongest().Estimate
		first = changes[0].subject() + " or " + changes[1].subject() + " " + predicate(metric, a, b)
		used = 2
	}
	for _, c := range changes[used:] {
		rest = append(rest, c.clause("it"))
	}
	return first, rest
}

// substitutes reports whether a has its largest effect when b is not applied, and both move the metric in the same
// direction.
func substitutes(a, b change) bool {
	g := a.strongest()
	return g.Axis == b.Axis && g.Value == b.From && (g.Ratio > 1) == (b.strongest().Ratio > 1)
}

// clause describes a change as an English clause.
func (c change) clause(metric string) string {
	top := c.strongest()
	switch {
	case differs(top.Estimate) && top.Axis != "":
		return c.subject() + " " + predicate(metric, top.Estimate) + " " + with(top.Axis, top.Value)
	case differs(top.Estimate):
		return c.subject() + " " + predicate(metric, top.Estimate)
	case stats.Outcome(c.Outcome) == stats.Equivalent:
		return fmt.Sprintf("%s changes %s by less than %.0f%%", c.choice(), metric, 100*stats.DefaultMargin)
	case c.singleRun() && c.bound:
		return fmt.Sprintf("%s %s (unconfirmed: one %s per arm, and one side is only a bound)", c.subject(),
			predicate(metric, c.Estimate), c.unit())
	case c.singleRun():
		return fmt.Sprintf("%s %s (unconfirmed: one %s per arm)", c.subject(), predicate(metric, c.Estimate), c.unit())
	case c.levels == 2 && !numeric(c.From, c.To) && feature(c.Axis, c.From) == "":
		return c.undecided(metric)
	default:
		return fmt.Sprintf("whether %s changes %s is %s", c.choice(), metric, c.outcome(c.Estimate))
	}
}

// undecided describes an inconclusive comparison of two alternatives.
func (c change) undecided(metric string) string {
	pair := valueName(c.Axis, c.From) + " and " + valueName(c.Axis, c.To)
	if c.Axis == "transport" {
		pair = format.Words(pair)
	} else if c.Axis != "system" && c.Axis != "stack" {
		pair = axisName(c.Axis) + " " + pair
	}

	text := fmt.Sprintf("no significant difference in %s between %s", metric, pair)
	if c.Low == nil && c.High == nil {
		text = fmt.Sprintf("too few valid %ss to compare %s in %s", c.unit(), pair, metric)
	}
	return text + ": " + c.outcome(c.Estimate)
}

// predicate returns a phrase such as "raises throughput 20 to 30 times" or "lowers it by 23%". If the lower confidence
// bound is less than half the effect on a log scale, it appends the interval, because the point estimate alone would
// overstate the effect.
func predicate(metric string, estimates ...result.Estimate) string {
	verb := "raises"
	bound := ""
	if estimates[0].Ratio < 1 {
		verb = "lowers"
	}

	var sizes, interval []float64
	for _, e := range estimates {
		if e.Ratio < 1 {
			e = invert(e)
		}
		weak := e.Low != nil && *e.Low**e.Low < e.Ratio
		if e.Low != nil && e.High == nil {
			bound = "at least "
			if weak {
				e.Ratio = *e.Low
			}
		} else if weak && len(estimates) == 1 {
			interval = []float64{*e.Low, *e.High}
		}
		sizes = append(sizes, e.Ratio)
	}

	number := factor
	unit := " times"
	if slices.Max(sizes) < largeFactor {
		bound = "by " + bound
		unit = "%"
		number = func(x float64) string {
			percent := 100 * (x - 1)
			if estimates[0].Ratio < 1 {
				percent /= x
			}
			if percent < 1 { // rounding to 0% would contradict a significant effect
				return fmt.Sprintf("%.1f", percent)
			}
			return fmt.Sprintf("%.0f", percent)
		}
	}

	span := func(all []float64) string {
		return format.Span(number(slices.Min(all)), " to ", number(slices.Max(all)))
	}
	text := verb + " " + metric + " " + bound + span(sizes) + unit
	if interval != nil {
		text += " (95% CI: " + span(interval) + strings.TrimSuffix(unit, " times") + ")"
	}
	return text
}

func factor(x float64) string {
	if x > 1 && x < 1.05 { // rounding to 1 would contradict a significant effect
		return fmt.Sprintf("%.2f", max(x, 1.01))
	}
	if x < 9.95 {
		return fmt.Sprintf("%.2g", x)
	}
	return format.About(x, math.Round)
}

// bestClause names the best arm, and the arms that were not shown to be worse.
func (e *Effects) bestClause(key analysis.Key, metric string) string {
	k := e.ranking(key)
	if !k.Affected || len(e.arms) <= 2 {
		return ""
	}

	scope := ""
	if len(e.arms) < len(slices.DeleteFunc(slices.Clone(e.s.Arms), (*model.Arm).Baseline)) {
		scope = "with " + model.SharedImpairments(e.arms) + ", " // arms outside this subset may be better
	}

	text := fmt.Sprintf("%sthe best arm for %s is %s", scope, metric, e.quoted(k.Best))
	if same := k.With(stats.Equivalent); len(same) > 0 {
		text += ", equivalent within 10% to " + e.quoted(same...)
	}
	if open := k.With(stats.Inconclusive); len(open) > 0 {
		text += ", but its comparison with " + e.quoted(open...) + " is inconclusive"
	}
	return text
}

// quoted returns the label of one arm in quotation marks, or the number of several arms.
func (e *Effects) quoted(names ...string) string {
	if len(names) > 1 {
		return format.Plural(len(names), "other arm")
	}
	return "“" + e.labels(names)[0] + "”"
}

func (e *Effects) labels(names []string) (labels []string) {
	for _, name := range names {
		labels = append(labels, format.Arm(e.s.Calls.Of(name)))
	}
	return labels
}
