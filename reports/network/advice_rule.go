package network

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// adviceTitle returns the rule. It is provisional unless most cells are decided, the default stack has a valid result
// in all of them, and every network has one under the heavy load.
func (s *Study) adviceTitle() string {
	carried, overloaded := s.tally(s.defaultStack())
	complete := 2*s.decided() > len(s.advice) && carried+overloaded == len(s.advice)
	for _, c := range s.cells {
		complete = complete && slices.ContainsFunc(s.advice, func(a *advice) bool {
			return a.rttUs == c.rttUs && a.loss == c.loss && a.load == stacks.Heavy().Name && a.hasResult()
		})
	}

	notes := s.customSetup()
	if !complete {
		notes = append(notes, "provisional")
	}
	if len(notes) == 0 {
		return s.rule()
	}
	return s.rule() + " (" + strings.Join(notes, ", ") + ")"
}

// customSetup names the cluster size and the payload, if they differ from those of the default study.
func (s *Study) customSetup() (notes []string) {
	if nodes, ok := s.cells[0].stacks[0].Config["nodes"].(float64); ok && nodes != 3 {
		notes = append(notes, format.Plural(int(nodes), "node"))
	}
	for _, load := range []stacks.Load{stacks.Light(), stacks.Heavy(), stacks.Capacity()} {
		if own := s.measured(load); own != load {
			return append(notes, format.Size(own.PayloadBytes)+" values")
		}
	}
	return notes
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

// rule condenses the advice into a title. For several networks, it names the default stack, and then says where
// another one is faster.
func (s *Study) rule() string {
	grid := axesOf(s.cells)
	text := "Use "
	switch {
	case grid.single():
		return "At " + s.cells[0].words() + ", " + s.ruleOfOneNetwork()
	case len(grid.losses) == 1:
		text = "At " + percent(grid.losses[0]) + " loss, use "
	case len(grid.rtts) == 1:
		text = "At a " + milliseconds(grid.rtts[0]) + " round trip, use "
	}
	usual := s.defaultStack()
	return text + stackName(usual) + " by default" + s.exception(usual)
}

// ruleOfOneNetwork names the simplest stack that is shown to be adequate under every load with a valid result.
// Otherwise, only decided loads can show that the choice varies.
func (s *Study) ruleOfOneNetwork() string {
	for _, name := range stacks.All() {
		inadequate := func(a *advice) bool { return a.hasResult() && !slices.Contains(a.Adequate, name) }
		if !slices.ContainsFunc(s.advice, inadequate) {
			return "use " + stackName(name)
		}
	}

	chosen := map[string]bool{}
	for _, a := range s.advice {
		if a.Decided || a.overloadsAll() {
			chosen[a.Stack] = true
		}
	}

	if len(chosen) > 1 {
		return "the stack to use depends on the load"
	}
	return "the comparison of the stacks is inconclusive"
}

// tally counts the cells in which a stack carried the load, and those in which it was overloaded. In the others, it has
// no valid result.
func (s *Study) tally(stack string) (carried, overloaded int) {
	for _, a := range s.advice {
		if c := a.candidates[slices.Index(stacks.All(), stack)]; c.Overloaded {
			overloaded++
		} else if len(c.P99.Values) > 0 {
			carried++
		}
	}
	return carried, overloaded
}

// defaultStack returns the stack for an unknown network: the simplest of those that were overloaded in the fewest
// cells. The latency of an overloaded stack has no bound, so no difference in p99 outweighs that. A stack needs a valid
// result in most cells.
func (s *Study) defaultStack() string {
	failures := func(stack string) int {
		if carried, overloaded := s.tally(stack); 2*(carried+overloaded) > len(s.advice) {
			return overloaded
		}
		return len(s.advice)
	}
	return slices.MinFunc(stacks.All(), func(a, b string) int { return failures(a) - failures(b) })
}

// exception says where another stack is faster than the usual one, or returns "". It takes the largest region of long
// and lossy networks in which that is shown for every cell without a bandwidth limit.
func (s *Study) exception(usual string) (text string) {
	largest := 0
	for _, corner := range s.advice {
		var open, limited []*advice
		for _, a := range s.advice {
			switch {
			case a.rttUs < corner.rttUs || a.loss < corner.loss:
			case a.bandwidth > 0:
				limited = append(limited, a)
			default:
				open = append(open, a)
			}
		}

		unproven := func(a *advice) bool {
			return a.Stack != corner.Stack || !a.beats(usual)
		}
		if len(open) > largest && !slices.ContainsFunc(open, unproven) {
			largest = len(open)
			text = fmt.Sprintf(". %s is faster from a %s round trip and %s loss, if %s", stackName(corner.Stack),
				milliseconds(corner.rttUs), percent(corner.loss), bandwidthNeeded(corner.Stack, limited))
		}
	}

	return text
}

// beats reports whether the chosen stack is adequate, and the other is overloaded or significantly slower than it.
func (a *advice) beats(other string) bool {
	c := a.candidates[slices.Index(stacks.All(), other)]
	return slices.Contains(a.Adequate, a.Stack) && a.Stack != other &&
		(c.Overloaded || (len(c.P99.Values) > 0 && stacks.Compare(stats.Rule{}, a.chosen(), c).Low > 1))
}

// bandwidthNeeded describes the lowest limit at and above which a stack is always chosen. The cells are sorted by their
// limit.
func bandwidthNeeded(stack string, limited []*advice) string {
	for _, a := range limited {
		if !slices.ContainsFunc(limited, func(b *advice) bool { return b.bandwidth >= a.bandwidth && b.Stack != stack }) {
			load := stacks.Heavy()
			return fmt.Sprintf("each link has spare bandwidth (%.2g times the heavy load was enough)",
				a.bandwidth/load.PerS/float64(load.PayloadBytes))
		}
	}
	return "bandwidth is not a limit"
}
