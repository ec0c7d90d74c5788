package network

import (
	"slices"

	"github.com/raftmark/raftmark/internal/analysis/stacks"
	"github.com/raftmark/raftmark/internal/view/format"
)

// adviceTitle returns the rule. It is provisional unless most cells are decided, and every network has a valid result
// under the heavy load.
func (s *Study) adviceTitle() string {
	complete := 2*s.decided() > len(s.advice)
	for _, c := range s.cells {
		complete = complete && slices.ContainsFunc(s.advice, func(a *advice) bool {
			return a.rttUs == c.rttUs && a.loss == c.loss && a.load == stacks.Heavy().Name && a.hasResult()
		})
	}
	if !complete {
		return s.rule() + " (provisional)"
	}
	return s.rule()
}

func (s *Study) decided() (n int) {
	for _, a := range s.advice {
		if a.Decided {
			n++
		}
	}
	return n
}

func (a *advice) hasResult() bool { return a.Stack != "" || a.overloadsAll() }

// rule condenses the advice for all networks and loads into one sentence.
//
// It takes the smallest region of long and lossy networks that contains all in which CUBIC is ruled out, and the
// simplest stack that is adequate in all of that region. The region's borders are the measured networks just outside
// it, so that a network between two measured ones gets the more robust stack.
func (s *Study) rule() string {
	var cells, failed []*cell
	for _, a := range s.advice {
		cells = append(cells, a.cell)
		if slices.Contains(a.RuledOut, stacks.Cubic) {
			failed = append(failed, a.cell)
		}
	}
	all := axesOf(cells)
	inside := func(*advice) bool { return true }
	var where []string
	if from := axesOf(failed); len(failed) > 0 {
		inside = func(a *advice) bool { return a.rttUs >= from.rtts[0] && a.loss >= from.losses[0] }
		if i := slices.Index(all.losses, from.losses[0]); i > 0 && all.losses[i-1] == 0 {
			where = append(where, "loses packets")
		} else if i > 0 {
			where = append(where, "loses more than "+percent(all.losses[i-1])+" of its packets")
		}
		if i := slices.Index(all.rtts, from.rtts[0]); i > 0 {
			where = append(where, "has a round trip above "+milliseconds(all.rtts[i-1]))
		}
	}
	stack := s.adequate(inside)
	switch {
	case stack == "" || s.adequate(func(a *advice) bool { return !inside(a) }) != stacks.Cubic:
		return s.withoutRule()
	case len(where) > 0:
		return "If a link " + format.Listed(where) + ", use " + stackName(stack) + "; otherwise, " +
			stackName(stacks.Cubic) + " is enough"
	case all.single():
		return "At " + cells[0].words() + ", use " + stackName(stack)
	}
	return "On all measured networks, use " + stackName(stack)
}

// withoutRule returns the title if no stack is shown to be adequate for a whole region. Only decided cells can show
// that the choice varies.
func (s *Study) withoutRule() string {
	chosen := map[string]bool{}
	for _, a := range s.advice {
		if a.Decided || a.overloadsAll() {
			chosen[a.Stack] = true
		}
	}
	single := axesOf(s.cells).single()
	switch {
	case len(chosen) > 1 && single:
		return "At " + s.cells[0].words() + ", the stack to use depends on the load"
	case len(chosen) > 1:
		return "The stack to use depends on the network and the load"
	case single:
		return "At " + s.cells[0].words() + ", the comparison of the stacks is inconclusive"
	}
	return "The comparison of the stacks is inconclusive"
}

// adequate returns the simplest stack that is shown to be adequate for all the selected networks and loads, or "". It
// skips those without a valid result.
func (s *Study) adequate(selected func(*advice) bool) string {
	for _, name := range stacks.All() {
		if !slices.ContainsFunc(s.advice, func(a *advice) bool {
			return selected(a) && a.hasResult() && !slices.Contains(a.Adequate, name)
		}) {
			return name
		}
	}
	return ""
}
