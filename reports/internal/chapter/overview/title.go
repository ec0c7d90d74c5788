package overview

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/answer"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// statement is the sentence of package answer about one ratio of the first screen.
type statement struct {
	text   string
	winner string // the column that is better, or that alone carried the load; empty if neither is
	pair   pair
	metric string // the label of the row, and what qualifies its values
	titles bool   // it may be the title
}

// statement returns the sentence about a pair, which is empty if the row does not rank it. comparisons is the
// number of ratios from which the statement is chosen.
func (r row) statement(x pair, comparisons int) statement {
	base := r.arm(x.base)
	side := r.arm(x.side)
	ratio, unranked, ok := r.ratio(x)
	if base == nil || side == nil || base.Invalid || side.Invalid || unranked != "" {
		return statement{}
	}

	s := statement{text: answer.Sentence(r.only(base, side), r.key, comparisons), pair: x, metric: r.label}
	s.titles = base.Overloaded != side.Overloaded // that needs no test
	from, _ := r.value(base, r.key)
	to, _ := r.value(side, r.key)
	s.metric += answer.Qualifier(from, to)

	switch outcome := analysis.Claim(r.Results, ratio, comparisons); {
	case base.Overloaded && !side.Overloaded, ok && outcome == stats.Better && !side.Overloaded:
		s.winner = x.side
	case side.Overloaded && !base.Overloaded, ok && outcome == stats.Worse && !base.Overloaded:
		s.winner = x.base
	}
	return s
}

// only returns the part's study with a table of two arms.
func (p Part) only(a, b *model.Arm) *model.Study {
	t := *p.Results
	t.Arms = slices.DeleteFunc(slices.Clone(t.Arms), func(arm result.TableArm) bool {
		return arm.Name != a.Name && arm.Name != b.Name
	})

	s := *p.Stored()
	s.Results = &t
	return &s
}

// titleMetricsMin counts the median latency and the throughput. The excerpt of a part has only one of them, and must
// decide it as the title does.
const titleMetricsMin = 2

// titleRows returns the indexes of the rows about which the title may claim a difference. They do not depend on the
// measurement: the first median latency, the throughput of the rounds, and the outages if the user chose what to
// compare, because a setting may affect nothing else.
func (s summary) titleRows() (chosen []int) {
	median := slices.IndexFunc(s.rows, func(r row) bool {
		return r.key.Name == metric.CommitP50 || r.key.Name == metric.ResponseP50
	})
	for i, r := range s.rows {
		throughput := r.Name == overview.Capacity && r.key.Name == metric.Throughput
		outage := r.compared && r.Name == overview.Standard && r.key.Name == metric.Outage
		if i == median || throughput || outage {
			chosen = append(chosen, i)
		}
	}
	return chosen
}

// findings returns the first confirmed difference in the [summary.titleRows], or else their first statement. It begins
// with the last pair, which is that of the encrypted transports by default. lead has what a reader would not expect
// from the title: the first statement, and the first difference in any row that has another winner. Both are empty if
// those rows have no ratio. decided is set if the title has a winner.
func (s summary) findings() (title, lead string, decided bool) {
	chosen := s.titleRows()
	var all []statement
	var terms []string
	for _, x := range slices.Backward(s.pairs) {
		for i, r := range s.rows {
			metrics := len(s.rows)
			if slices.Contains(chosen, i) {
				metrics = len(chosen)
			}
			if found := r.statement(x, max(metrics, titleMetricsMin)*len(s.pairs)); found.text != "" {
				found.titles = found.titles || slices.Contains(chosen, i)
				all = append(all, found)
				terms = append(terms, r.encryption(r.arm(x.base), r.arm(x.side)))
			}
		}
	}

	candidates := slices.DeleteFunc(slices.Clone(all), func(s statement) bool { return !s.titles })
	if len(candidates) == 0 {
		return "", "", false
	}

	main := candidates[max(0, slices.IndexFunc(candidates, func(s statement) bool { return s.winner != "" }))]
	var further []string
	if candidates[0] != main {
		further = append(further, candidates[0].text+".")
	}
	otherWinner := func(s statement) bool { return cmp.Or(s.winner, main.winner) != main.winner }
	if i := slices.IndexFunc(all, otherWinner); i >= 0 {
		further = append(further, all[i].text+".")
	}

	title = main.text
	reverses := func(s statement) bool { return main.winner != "" && s.pair == main.pair && otherWinner(s) }
	if i := slices.IndexFunc(all, reverses); i >= 0 { // a card omits the lead
		title += "; " + all[i].winner + " wins in " + all[i].metric
	}
	return title, sentences(append(further, terms...)...), main.winner != ""
}
