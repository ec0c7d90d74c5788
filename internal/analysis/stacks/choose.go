package stacks

import (
	"slices"

	"github.com/raftmark/raftmark/internal/stats"
)

// Margin is the relative excess of p99 that is accepted in exchange for a simpler stack. A retransmission adds at least
// a round trip, so half of the latency separates a tail with retransmissions from one without.
const Margin = 0.5

// Candidate holds the measurements of one stack on one network, under one load.
type Candidate struct {
	Stack      string
	Overloaded bool        // it cannot carry the load
	P99        stats.Group // one value per round; empty if the stack is overloaded, or its measurement is invalid
}

func (c Candidate) measured() bool { return !c.Overloaded && len(c.P99.Values) > 0 }

// Choice is the stack to use on one network, under one load.
type Choice struct {
	// Stack is the simplest stack whose p99 is shown to be within the [Margin] of every other. If no stack qualifies,
	// it is the one with the lowest p99. It is empty if no stack has a valid result that carries the load.
	Stack string
	// Decided is set if Stack is shown to be within the margin, and every simpler stack is in RuledOut.
	Decided bool
	// RuledOut lists the stacks that are simpler than Stack, and overloaded or significantly slower than another.
	RuledOut []string
	// Adequate lists the stacks that carry the load, unless their p99 is both significantly higher than another's and
	// estimated to be beyond the margin.
	Adequate []string
}

// Choose chooses among candidates, which are ordered from the simplest to the most expensive.
func Choose(candidates []Candidate) Choice {
	var choice Choice
	chosen, fastest := -1, -1
	slower := make([]bool, len(candidates))
	for i, c := range candidates {
		if !c.measured() {
			continue
		}
		worst := worstRatio(candidates, i)
		slower[i] = worst.Low > 1
		if worst.Ratio <= 1+Margin || !slower[i] {
			choice.Adequate = append(choice.Adequate, c.Stack)
		}
		if chosen < 0 && worst.High <= 1+Margin {
			chosen = i
		}
		if fastest < 0 || c.P99.Mean() < candidates[fastest].P99.Mean() {
			fastest = i
		}
	}
	unknown := slices.ContainsFunc(candidates, func(c Candidate) bool { return !c.Overloaded && !c.measured() })
	choice.Decided = chosen >= 0 && !unknown
	if chosen < 0 {
		chosen = fastest
	}
	simpler := candidates
	if chosen >= 0 {
		choice.Stack, simpler = candidates[chosen].Stack, candidates[:chosen]
	}
	for i, c := range simpler {
		if c.Overloaded || slower[i] {
			choice.RuledOut = append(choice.RuledOut, c.Stack)
		} else {
			choice.Decided = false
		}
	}
	return choice
}

// worstRatio returns the maximum estimate and bounds of the p99 of candidate i divided by that of any other.
//
// A stack is within the margin only if all its comparisons say so, so the upper bound needs no correction (an
// intersection-union test). Any one comparison can show that it is slower, so the lower bound is corrected.
func worstRatio(candidates []Candidate, i int) (worst stats.Comparison) {
	own := candidates[i]
	others := slices.DeleteFunc(slices.Clone(candidates), func(c Candidate) bool {
		return c.Stack == own.Stack || !c.measured()
	})
	for _, other := range others {
		single := stats.Rule{}.Compare(other.P99, own.P99)
		worst.Ratio = max(worst.Ratio, single.Ratio)
		worst.High = max(worst.High, single.High)
		worst.Low = max(worst.Low, stats.Rule{Comparisons: len(others)}.Compare(other.P99, own.P99).Low)
	}
	return worst
}
