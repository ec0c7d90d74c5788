package stacks

import (
	"math"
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
	// P99Min is set if some values of P99 are only upper bounds. It has a lower bound for each value.
	P99Min []float64
}

// lowest returns the lowest values that the stack's p99 can have had.
func (c Candidate) lowest() stats.Group {
	if c.P99Min != nil {
		c.P99.Values = c.P99Min
	}
	return c.P99
}

// Compare returns the p99 of b divided by that of a, without an outcome. The ratio uses the values as recorded. Each
// end of the interval uses the bounds that are least favorable to a decision.
func Compare(rule stats.Rule, a, b Candidate) stats.Comparison {
	recorded := rule.Compare(a.P99, b.P99)
	return stats.Comparison{
		Ratio: recorded.Ratio,
		Low:   min(recorded.Low, rule.Compare(a.P99, b.lowest()).Low),
		High:  max(recorded.High, rule.Compare(a.lowest(), b.P99).High),
	}
}

func (c Candidate) measured() bool { return !c.Overloaded && len(c.P99.Values) > 0 }

// Choice is the stack to use on one network, under one load.
type Choice struct {
	// Stack is the simplest stack whose p99 is shown to be within the [Margin] of every other. If no stack qualifies,
	// it is the simplest whose recorded p99 is within the margin. It is empty if no stack has a valid result that
	// carries the load.
	Stack string
	// Decided is set if Stack is shown to be within the margin, and every simpler stack is in RuledOut.
	Decided bool
	// RuledOut lists the stacks that are simpler than Stack, and overloaded or significantly slower than another.
	RuledOut []string
	// Adequate lists the stacks that carry the load, and whose p99 is shown to be within the margin.
	Adequate []string
}

// Choose chooses among candidates, which are ordered from the simplest to the most expensive.
func Choose(candidates []Candidate) Choice {
	var choice Choice
	chosen := -1
	likely := -1
	lowest := math.Inf(1)
	for _, c := range candidates {
		if c.measured() {
			lowest = min(lowest, c.P99.Mean())
		}
	}

	slower := make([]bool, len(candidates))
	for i, c := range candidates {
		if !c.measured() {
			continue
		}
		worst := worstRatio(candidates, i)
		slower[i] = worst.Low > 1
		if worst.High <= 1+Margin {
			choice.Adequate = append(choice.Adequate, c.Stack)
		}
		if chosen < 0 && worst.High <= 1+Margin {
			chosen = i
		}
		if likely < 0 && c.P99.Mean() <= (1+Margin)*lowest {
			likely = i
		}
	}

	unknown := slices.ContainsFunc(candidates, func(c Candidate) bool { return !c.Overloaded && !c.measured() })
	choice.Decided = chosen >= 0 && !unknown
	if chosen < 0 {
		chosen = likely
	}

	simpler := candidates
	if chosen >= 0 {
		choice.Stack = candidates[chosen].Stack
		simpler = candidates[:chosen]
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

// worstRatio returns the maximum bounds of the p99 of candidate i divided by that of any other.
//
// A stack is within the margin only if all its comparisons say so, so the upper bound needs no correction (an
// intersection-union test). Any one comparison can show that it is slower, so the lower bound is corrected.
func worstRatio(candidates []Candidate, i int) (worst stats.Comparison) {
	own := candidates[i]
	others := slices.DeleteFunc(slices.Clone(candidates), func(c Candidate) bool {
		return c.Stack == own.Stack || !c.measured()
	})
	for _, other := range others {
		worst.High = max(worst.High, Compare(stats.Rule{}, other, own).High)
		worst.Low = max(worst.Low, Compare(stats.Rule{Comparisons: len(others)}, other, own).Low)
	}
	return worst
}
