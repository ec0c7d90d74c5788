package overview

import (
	"cmp"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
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
}

// statement returns the sentence about a pair, which is empty if the row does not rank it.
func (r row) statement(x pair) statement {
	base := r.arm(x.base)
	side := r.arm(x.side)
	ratio, unranked, ok := r.ratio(x)
	if base == nil || side == nil || base.Invalid || side.Invalid || unranked != "" {
		return statement{}
	}

	s := statement{text: answer.Sentence(r.only(base, side), r.key), pair: x, metric: r.label}
	from, _ := r.value(base, r.key)
	to, _ := r.value(side, r.key)
	s.metric += answer.Qualifier(from, to)

	switch outcome := stats.Outcome(ratio.Outcome); {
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

// findings returns the first difference in the table, or else its first statement. It begins with the last pair, which
// is that of the encrypted transports by default. lead has what a reader would not expect from the title: the first
// statement, and the first difference that has another winner. Both are empty if the table has no ratio. decided is set
// if the title has a winner.
func (s summary) findings() (title, lead string, decided bool) {
	var all []statement
	var terms []string
	for _, x := range slices.Backward(s.pairs) {
		for _, r := range s.rows {
			if found := r.statement(x); found.text != "" {
				all = append(all, found)
				terms = append(terms, r.encryption(r.arm(x.base), r.arm(x.side)))
			}
		}
	}
	if len(all) == 0 {
		return "", "", false
	}

	main := all[max(0, slices.IndexFunc(all, func(s statement) bool { return s.winner != "" }))]
	var further []string
	if all[0] != main {
		further = append(further, all[0].text+".")
	}
	if i := slices.IndexFunc(all, func(s statement) bool { return cmp.Or(s.winner, main.winner) != main.winner }); i >= 0 {
		further = append(further, all[i].text+".")
	}

	title = main.text
	reverses := func(s statement) bool { return s.pair == main.pair && cmp.Or(s.winner, main.winner) != main.winner }
	if i := slices.IndexFunc(all, reverses); i >= 0 { // a card omits the lead
		title += "; " + all[i].winner + " wins in " + all[i].metric
	}
	return title, sentences(append(further, terms...)...), main.winner != ""
}
