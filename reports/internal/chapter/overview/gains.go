package overview

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/table"
)

// gains compares the default, which has both batching and pipelining, with the arms that lack them.
type gains struct {
	Part
	metrics  []analysis.Key
	both     *model.Arm
	features []feature
	neither  *model.Arm
}

// feature is batching or pipelining, and the arm that lacks only that.
type feature struct {
	name    string
	without *model.Arm
}

// gainsOf returns false unless the part has exactly one valid arm for each combination.
func gainsOf(p Part, metrics []analysis.Key) (gains, bool) {
	arms := map[string]*model.Arm{}
	for _, a := range p.Arms {
		if i, ok := overview.Combination(a.Name); ok {
			arms[overview.Combinations()[i]] = a
		}
	}

	g := gains{
		Part:     p,
		metrics:  slices.DeleteFunc(slices.Clone(metrics), func(k analysis.Key) bool { return !p.has(k) }),
		both:     arms["both"],
		features: []feature{{"batching", arms["pipelining"]}, {"pipelining", arms["batching"]}},
		neither:  arms["neither"],
	}
	return g, len(arms) == len(overview.Combinations()) && len(arms) == len(p.Arms)
}

// ratio divides the default's value by that of another arm.
func (g gains) ratio(other *model.Arm, key analysis.Key) (result.Ratio, bool) {
	return g.Results.Ratio(key.Name, key.At, other.Name, g.both.Name)
}

func gainLabel(key analysis.Key) string {
	if key.Name == metric.Throughput {
		return "throughput"
	}
	return "p50 latency"
}

// title says what each feature changes.
func (g gains) title() string {
	var clauses []string
	for _, f := range g.features {
		effects := format.DistinctOf(g.metrics, func(key analysis.Key) string { return g.effect(f.without, key) })
		clauses = append(clauses, f.name+" "+cmp.Or(format.Listed(effects), "shows no clear effect"))
	}
	return g.sentence(strings.Join(clauses, "; "))
}

// effect words the difference between the default and another arm, or returns "" if the table shows none.
func (g gains) effect(other *model.Arm, key analysis.Key) string {
	ratio, ok := g.ratio(other, key)
	if !ok {
		return ""
	}

	from, _ := g.value(other, key)
	to, _ := g.value(g.both, key)
	verb, object := "raise", "the "+gainLabel(key)
	if ratio.Ratio < 1 {
		verb = "cut"
	}
	switch {
	case from.Bound != result.Exact || to.Bound != result.Exact: // the direction is known, but not the size
	case ratio.Ratio >= 2:
		verb, object = "give", format.Factor(ratio.Ratio)+" times "+object
	default:
		object += " by " + format.Percent(math.Round(100*math.Abs(ratio.Ratio-1))/100)
	}
	object += answer.Qualifier(from, to)

	switch analysis.Claim(g.Results, ratio, len(g.features)*len(g.metrics)) {
	case stats.Better, stats.Worse:
		return verb + "s " + object
	case stats.Unconfirmed:
		return "may " + verb + " " + object
	default:
		return ""
	}
}

// lines returns a line of the first screen for each feature.
func (g gains) lines() (all []page.Number) {
	for _, f := range g.features {
		factors := format.DistinctOf(g.metrics, func(key analysis.Key) string {
			if ratio, ok := g.ratio(f.without, key); ok {
				factor, interval, _ := strings.Cut(format.Ratio(ratio.Estimate), " ")
				return gainLabel(key) + " × *" + factor + "* " + interval
			}
			return ""
		})
		if len(factors) > 0 {
			all = append(all, page.Number{
				Name:   "What " + f.name + " buys",
				Value:  strings.Join(factors, " · "),
				Legend: g.sentence("the factors compare the Raft core alone, with and without each feature."),
			})
		}
	}
	return all
}

// table has the values of each arm, and the default's ratios to them.
func (g gains) table() *table.Table {
	interval := answer.Interval(answer.Paired(g.Study, g.metrics[0]))
	t := format.Table("Geometric means of the runs. A ratio has its "+interval+".", 1, "setting")
	for _, key := range g.metrics {
		t.Columns = append(t.Columns, table.Column{Name: gainLabel(key)}, table.Column{Name: "both ÷ row"})
	}

	var legend format.Legend
	add := func(setting string, a *model.Arm) {
		cells := []table.Cell{table.Of(setting)}
		for _, key := range g.metrics {
			value, factor := format.Missing(), table.Cell{Blank: true}
			if v, ok := g.value(a, key); ok {
				value = format.ValueCell(v)
				legend.Add(setting, v)
			}
			if ratio, ok := g.ratio(a, key); ok {
				factor = format.RatioCell(ratio.Estimate)
			}
			cells = append(cells, value, factor)
		}
		t.Add(cells...)
	}

	add("both (default)", g.both)
	for _, f := range g.features {
		add("without "+f.name, f.without)
	}
	add("neither", g.neither)
	legend.AddTo(t)
	return t
}
