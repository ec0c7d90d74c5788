package effects

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/analysis"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/internal/view/format"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/label"
)

// answersMax is the maximum number of lines below the heading of the summary.
const answersMax = 4

// Summary returns the answer of a comparison in at most five lines: for each main metric and environment, the best arm
// and its comparison with the others. It returns "" if no arms can be compared.
func (e *Effects) Summary() string {
	var lines []string
	groups := e.environments()
	for _, key := range e.metrics {
		for _, arms := range groups {
			if len(lines) == answersMax || key.Part() {
				break
			}
			if text := e.answer(key, arms); text != "" {
				lines = append(lines, "  "+e.metricLabel(key)+e.scope(arms)+": "+text)
			}
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return "Summary (more in the report; factor in favor of the first arm, 95% CI; equivalent means within 10%):\n" +
		strings.Join(lines, "\n")
}

// environments groups the names of the arms by their impairments, because an arm without delay or loss would always
// win. It returns the first and the last group that has several arms, or all arms if there is no such group.
func (e *Effects) environments() (groups [][]string) {
	name := func(a *model.Arm) string { return a.Name }
	injected := func(a *model.Arm) string { return fmt.Sprint(a.Injected()) }
	for _, group := range format.DistinctOf(e.arms, injected) {
		arms := slices.DeleteFunc(slices.Clone(e.arms), func(a *model.Arm) bool { return injected(a) != group })
		if len(arms) > 1 {
			groups = append(groups[:min(1, len(groups))], format.DistinctOf(arms, name))
		}
	}
	if len(groups) == 0 {
		return [][]string{format.DistinctOf(e.arms, name)}
	}
	return groups
}

// scope names the axis values that the given arms share, and that other arms do not have.
func (e *Effects) scope(arms []string) (text string) {
	axes, values := analysis.Axes(arms[0])
	for i, axis := range axes {
		differs := func(arm string) bool { return level(arm, axis) != values[i] }
		if len(e.levels(axis)) > 1 && !slices.ContainsFunc(arms, differs) {
			text += " " + with(axis, values[i])
		}
	}
	return text
}

// ranking ranks the given arms by a metric, or all arms if none is given. The intervals are corrected for the
// comparisons among all arms. It returns the zero value if fewer than two arms have the metric.
func (e *Effects) ranking(key analysis.Key, arms ...string) analysis.Ranking {
	ranks := e.ranks
	if len(arms) > 0 && len(arms) < len(e.arms) {
		_, ranks = analysis.EffectsAmong(e.result, func(arm string) bool { return slices.Contains(arms, arm) })
	}
	if i := slices.IndexFunc(ranks, func(k analysis.Ranking) bool { return includes(key, k.Key) }); i >= 0 {
		return ranks[i]
	}
	return analysis.Ranking{}
}

// relations holds the phrase for each outcome of an arm that is compared with a better one.
var relations = map[stats.Outcome]string{
	stats.Worse: "beats", stats.Equivalent: "is equivalent to", stats.Inconclusive: "is inconclusive against",
}

// factorOf formats a rival's comparison as a factor in favor of the better arm, with its interval and any caveat.
func (e *Effects) factorOf(key analysis.Key, c stats.Comparison) string {
	if key.HigherIsBetter() {
		c.Ratio, c.Low, c.High = 1/c.Ratio, 1/c.High, 1/c.Low
	}
	bounds := c.Bounds()
	if c.Low > 0 && c.Low < min(1, c.Ratio/wideFactor) {
		bounds = "[very wide]"
	}
	if wider := e.wider(key, c); wider != "" {
		bounds += " (decided" + wider + ")"
	} else if c.NeedsLongRun {
		bounds += " (" + stats.NeedsLongRun + ")"
	}
	return fmt.Sprintf("×%.2f %s", c.Ratio, bounds)
}

// answer compares the best of the given arms with the others. With three arms, it covers every pair. With more, the
// nearest arm with each outcome represents the rest.
func (e *Effects) answer(key analysis.Key, arms []string) string {
	k := e.ranking(key, arms...)
	if k.Best == "" {
		return ""
	}
	outside := func(a result.Arm) bool { return !slices.Contains(arms, a.Name) }
	if _, mixed := model.ModeledLoss(slices.DeleteFunc(slices.Clone(e.result.Summary.Arms), outside)); mixed {
		return "not comparable, because TCP's loss is modeled"
	}
	labels := e.s.Calls
	if len(arms) < len(e.arms) { // omit the axes that the scope names
		labels = label.Of(arms)
	}
	name := func(arm string) string { return format.Arm(labels.Of(arm)) }
	var clauses []string
	for _, outcome := range []stats.Outcome{stats.Worse, stats.Equivalent, stats.Inconclusive} {
		var rivals []string
		for _, other := range k.Others {
			if other.Outcome == outcome {
				rivals = append(rivals, name(other.Arm)+" "+e.factorOf(key, other.Comparison))
			}
		}
		if len(rivals) > 1 && len(k.Others) > 2 {
			rivals = []string{rivals[0], format.Plural(len(rivals)-1, "more arm")}
		}
		if len(rivals) > 0 {
			clauses = append(clauses, relations[outcome]+" "+format.Listed(rivals))
		}
	}
	text := name(k.Best) + " " + strings.Join(clauses, ", and ")
	if len(k.Others) == 2 {
		rest := e.ranking(key, k.Others[0].Arm, k.Others[1].Arm)
		text += fmt.Sprintf("; %s %s %s", name(rest.Best), relations[rest.Others[0].Outcome], name(rest.Others[0].Arm))
		if analysis.Method(e.result) != "" { // paired rounds are measured for the sizes
			text += " " + e.factorOf(key, rest.Others[0].Comparison)
		}
	}
	if n := len(arms) - 1 - len(k.Others); n > 0 {
		text += "; " + format.Plural(n, "arm") + " without a value"
	}
	return text
}
