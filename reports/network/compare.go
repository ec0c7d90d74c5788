package network

import (
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/reports/stat"
)

// quicStack is QUIC with its defaults; with heartbeats as datagrams it is in the tables only.
const quicStack = "quic"

// comparison is a stack against the reference in one valid network.
type comparison struct {
	*cell
	runs, reference stat.Sample // tail latency of each run, in microseconds
	// single has the 95 % interval of this comparison alone, and corrected the one that holds for its whole family.
	single, corrected stat.RatioEstimate
}

// family is the comparisons of one stack with one payload. Intervals are corrected for their number.
type family struct {
	quantile    string // p99, or p95 if a run has too few writes for a p99
	comparisons []comparison
}

// compare compares a stack with the reference in each valid network in which both sustained the offered rate.
//
// Note: the reference is fixed. The fastest TCP of each network would be selected by the same runs that test it, which
// biases the ratio and invalidates its interval.
func (s *Study) compare(name string, payload int64) family {
	reference := s.plainTCP()
	cells := slices.DeleteFunc(s.of(payload), func(c *cell) bool {
		return c.stamp != "" || !c.stack(name).comparable() || !c.stack(reference).comparable()
	})
	f := family{quantile: "p99"}
	short := slices.ContainsFunc(cells, func(c *cell) bool { return c.stack(name).short() || c.stack(reference).short() })
	if short {
		f.quantile = "p95"
	}
	for _, c := range cells {
		k := comparison{cell: c, runs: c.stack(name).p99s, reference: c.stack(reference).p99s}
		if short {
			k.runs, k.reference = c.stack(name).p95s, c.stack(reference).p95s
		}
		k.single = stat.EstimateRatio(k.reference, k.runs, 1)
		k.corrected = stat.EstimateRatio(k.reference, k.runs, len(cells))
		f.comparisons = append(f.comparisons, k)
	}
	return f
}

// where returns the comparisons that meet a condition.
func (f family) where(is func(comparison) bool) []comparison {
	return slices.DeleteFunc(slices.Clone(f.comparisons), func(k comparison) bool { return !is(k) })
}

// in returns the comparison in a network.
func (f family) in(c *cell) (comparison, bool) {
	if found := f.where(func(k comparison) bool { return k.cell == c }); len(found) > 0 {
		return found[0], true
	}
	return comparison{}, false
}

// runsMin is the size of the smallest sample.
func (f family) runsMin() (n int) {
	for i, k := range f.comparisons {
		if runs := min(len(k.runs), len(k.reference)); i == 0 || runs < n {
			n = runs
		}
	}
	return n
}

func (k comparison) faster() bool { return k.corrected.Significant() && k.corrected.Ratio < 1 }

func (k comparison) slower() bool { return k.corrected.Significant() && k.corrected.Ratio > 1 }

// interval writes the bounds of an estimate.
func interval(e stat.RatioEstimate) string {
	if !e.Bounded() {
		return "[too few runs]"
	}
	return fmt.Sprintf("[%.2f, %.2f]", e.Low, e.High)
}

// ratioText writes an estimate with its bounds.
func ratioText(e stat.RatioEstimate) string { return fmt.Sprintf("%.2f %s", e.Ratio, interval(e)) }

// plainTCP is the reference: the TCP that most networks have, and that the others are settings of.
func (s *Study) plainTCP() string {
	counts, most := map[string]int{}, ""
	for _, c := range s.of(s.payload) {
		for _, st := range c.stacks {
			if st.isQUIC() {
				continue
			}
			if counts[st.name]++; most == "" || counts[st.name] > counts[most] {
				most = st.name
			}
		}
	}
	return most
}

// stack returns the stack of a name; nil if it was not measured in the network.
func (c *cell) stack(name string) *stack {
	if i := slices.IndexFunc(c.stacks, func(st *stack) bool { return st.name == name }); i >= 0 {
		return c.stacks[i]
	}
	return nil
}
