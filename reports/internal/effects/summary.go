package effects

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/table"
)

// answerRowsMax is the maximum number of metrics in the table of an answer.
const answerRowsMax = 5

// Summary returns the answer of a comparison for the console. For each environment, it has a table of ratios, and ends
// with one sentence per pair. It returns "" if no arms can be compared.
func (e *Effects) Summary() string {
	var parts []string
	for _, arms := range e.environments() {
		parts = append(parts, e.answer(arms))
	}
	return strings.Join(format.Distinct(parts...), "\n")
}

// answerKeys returns the metrics of an answer, most important first.
func (e *Effects) answerKeys(arms []string) []analysis.Key {
	keys := e.pairedKeys()
	if len(keys) == 0 {
		keys = slices.Clone(e.metrics)
	}
	keys = slices.DeleteFunc(keys, func(k analysis.Key) bool {
		return k.Part() || e.onlyOfferedRate(k, arms) || e.ranking(k, arms...).Best == ""
	})
	if slices.Contains(keys, analysis.Key{Name: metric.SlowestOf100}) { // one stall can set the other tail metrics
		keys = slices.DeleteFunc(keys, func(k analysis.Key) bool {
			return k.Name == metric.TailMean || k.Name == metric.ResponseP99
		})
	}
	return keys[:min(len(keys), answerRowsMax)]
}

func (e *Effects) answer(group []string) string {
	arms, overloaded := e.contenders(group)
	keys := e.answerKeys(arms)
	if len(keys) == 0 {
		return ""
	}

	heading := "Summary" + e.scope(group)
	if e.mixed(arms) {
		return format.Wrap("", heading+": not comparable, because TCP's loss is modeled.")
	}

	main := e.mainKey(keys, arms)
	duels := e.duels(main, arms)
	name := e.namer(group)
	t, legend := e.ratioTable(keys, duels, name)
	text := format.Wrap("", heading+" (ratios with 95% CI"+legend+"):")
	text += t.Fit("  ", format.ConsoleWidth)
	text += format.Wrap("  ", e.decidedUpTo(duels, name), e.stalls(arms)) + "\n"
	for _, d := range duels {
		text += format.Wrap("  ", e.verdict(keys, d, name))
	}

	return text + format.Wrap("  ", overloaded, e.omittedArms(main, arms))
}

// Ratios returns only the tables of [Effects.Summary]. It returns "" if no arms can be compared.
func (e *Effects) Ratios() string {
	var b strings.Builder
	for _, group := range e.environments() {
		arms, overloaded := e.contenders(group)
		keys := e.answerKeys(arms)
		if len(keys) == 0 || e.mixed(arms) {
			continue
		}

		main := e.mainKey(keys, arms)
		t, legend := e.ratioTable(keys, e.duels(main, arms), e.namer(group))
		b.WriteString(format.Wrap("", "Ratios"+e.scope(group)+" (95% CI"+legend+"):"))
		b.WriteString(format.Unruled(t.Fit("  ", format.ConsoleWidth)))
		b.WriteString(format.Wrap("  ", overloaded, e.omittedArms(main, arms)))
	}
	return b.String()
}

// mainKey returns the first metric in which the arms differ, or else the first.
func (e *Effects) mainKey(keys []analysis.Key, arms []string) analysis.Key {
	return keys[max(0, slices.IndexFunc(keys, func(k analysis.Key) bool { return e.ranking(k, arms...).Affected }))]
}

// omittedArms says how many arms the table of ratios omits. It returns "" if the table has all.
func (e *Effects) omittedArms(main analysis.Key, arms []string) string {
	if n := len(e.ranking(main, arms...).Others) - duelsMax; n > 0 {
		return "The report has " + format.Plural(n, "more arm") + "."
	}
	return ""
}

// ratioTable returns a table with a row per metric and a column per pair, and the legend of the marks that it uses.
func (e *Effects) ratioTable(keys []analysis.Key, duels []duel, name func(string) string) (*table.Table, string) {
	columns := []string{""}
	for _, d := range duels {
		columns = append(columns, name(d.to)+" ÷ "+name(d.from))
	}

	t := format.Table("", len(columns), columns...)
	legend := []string{""}
	for _, key := range keys {
		cells := []table.Cell{table.Of(e.shortLabel(key))}
		for _, d := range duels {
			c, ok := e.compare(key, d)
			text := e.boundMark(key, d, c) + c.Brief()
			switch {
			case !ok:
				text = format.Missing().Text
			case c.Outcome == stats.Inconclusive:
				text, legend = text+"?", append(legend, "?\u00a0inconclusive")
			case c.Outcome == stats.Equivalent:
				text, legend = text+"=", append(legend, "=\u00a0within 10%")
			}
			cells = append(cells, table.Of(text))
		}

		t.Add(cells...)
	}

	return t, strings.Join(append(legend[:1:1], format.Distinct(legend...)...), "; ")
}

// shortLabel names a metric in a narrow table.
func (e *Effects) shortLabel(key analysis.Key) string {
	if short := key.Definition().ShortLabel; short != "" && key.At == "" {
		return short
	}
	return e.metricLabel(key)
}

// verdictKey returns the first quotable metric in which a pair differs, or else the first.
func (e *Effects) verdictKey(keys []analysis.Key, d duel) analysis.Key {
	return keys[max(0, slices.IndexFunc(keys, func(k analysis.Key) bool {
		c, _ := e.compare(k, d)
		return c.Differs() && slices.Contains(e.quotable(keys), k)
	}))]
}

// verdict returns the outcome of a pair as a sentence. If the other arm wins in another metric, the sentence says so.
func (e *Effects) verdict(keys []analysis.Key, d duel, name func(string) string) string {
	key := e.verdictKey(keys, d)
	c, _ := e.compare(key, d)
	in := " in " + e.metricLabel(key) + "."
	switch c.Outcome {
	case stats.Equivalent:
		both := name(d.from) + " and " + name(d.to)
		if from, to := e.stallsOf(d.from), e.stallsOf(d.to); from != to {
			return fmt.Sprintf("%s are within 10%% in %s, but stalled %d and %d times.", both, e.metricLabel(key), from, to)
		}
		return both + " are equivalent within 10%" + in
	case stats.Better:
		d = duel{d.to, d.from}
	case stats.Worse:
	default:
		return cmp.Or(e.overloadVerdict(d, name), "This result does not rank "+name(d.from)+" and "+name(d.to)+in)
	}

	if c.Ratio < 1 {
		c = analysis.Comparison(invert(analysis.Estimate(c)))
	}

	times := fmt.Sprintf("%.2f", c.Ratio)
	if math.IsInf(c.High, 1) { // one side is only a bound
		times = fmt.Sprintf("at least %.2f", c.Low)
	}
	return name(d.from) + " is " + times + " times as fast as " + name(d.to) + " in " + e.metricLabel(key) +
		e.drawback(keys, d.from, d.to) + "."
}
