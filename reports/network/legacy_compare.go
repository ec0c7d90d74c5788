package network

import (
	"fmt"
	"maps"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
)

// quicStack names QUIC with default settings. Other QUIC variants appear only in the tables.
const quicStack = "quic"

// tailMean names the mean of the slowest 1% where a text would name a quantile.
const tailMean = "tail mean"

// family holds the comparisons of one stack (a transport configuration) with the reference stack, for one payload size.
// A difference is unconfirmed unless it survives the correction for the number of comparisons.
type family struct {
	stats.Rule
	quantile string // p99; p95 if a run has too few writes for a p99; tailMean if the study had a budget
	in       map[*cell]stats.Comparison
}

// compare compares a stack with the reference stack in each emulated network whose result is valid. The latencies
// of an overloaded stack are lower bounds, so it can be worse than the other one, but not better or equivalent.
//
// The reference is the same in all networks. Picking the fastest TCP stack per network would use the same runs for
// selection and testing, which biases the ratio and invalidates its confidence interval.
func (s *Study) compare(name string, payload int64) family {
	reference := s.plainTCP()
	cells := slices.DeleteFunc(s.of(payload), func(c *cell) bool {
		return c.stamp != "" || !c.stack(name).comparable() || !c.stack(reference).comparable() ||
			(s.paired() && (c.stack(name).means.Values == nil || c.stack(reference).means.Values == nil))
	})
	f := family{Comparisons: len(cells), quantile: "p99", in: map[*cell]stats.Comparison{}}
	if slices.ContainsFunc(cells, func(c *cell) bool { return c.stack(name).short() || c.stack(reference).short() }) {
		f.quantile = "p95"
	}
	if s.paired() {
		f.quantile = tailMean
	}

	for _, c := range cells {
		rule := f.Rule
		if s.paired() { // keep the rule by which the measurement stopped
			rule = analysis.PairRule(c.Summary.Sequential, analysis.Key{Name: metric.TailMean})
		}
		f.in[c] = claim(rule, f.runs(c.stack(reference)), f.runs(c.stack(name)))
	}
	return f
}

// claim returns the uncorrected interval of two stacks, with the outcome that a title may count under a rule.
func claim(corrected stats.Rule, reference, other stats.Group) stats.Comparison {
	c := stats.Rule{}.Compare(reference, other)
	c.Outcome = c.Claim(corrected.Compare(reference, other))
	return c
}

// medians compares QUIC's p50 with the reference's in the valid networks of a [Study.paired] study.
func (s *Study) medians() family {
	f := family{quantile: "p50", in: map[*cell]stats.Comparison{}}
	for _, c := range s.validCells() {
		tcp := c.stack(s.plainTCP())
		quic := c.stack(quicStack)
		if tcp.comparable() && quic.comparable() && tcp.medians.Values != nil && quic.medians.Values != nil {
			rule := analysis.PairRule(c.Summary.Sequential, analysis.Key{Name: metric.ResponseP50})
			f.in[c] = claim(rule, tcp.medians, quic.medians)
		}
	}
	return f
}

// count returns the number of the given networks with each outcome.
func (f family) count(cells []*cell) map[stats.Outcome]int {
	counts := map[stats.Outcome]int{}
	for _, c := range cells {
		counts[f.in[c].Outcome]++
	}
	return counts
}

// paired reports whether all networks were measured with a budget.
func (s *Study) paired() bool {
	return !slices.ContainsFunc(s.cells, func(c *cell) bool { return c.Summary.Sequential == nil })
}

// corrected says what a difference is corrected for.
func (f family) corrected() string {
	if f.quantile == tailMean {
		return "the comparisons within each network"
	}
	return format.Plural(len(f.in), "comparison")
}

// runs returns the tail latency of each run of a stack, in microseconds.
func (f family) runs(st *stack) stats.Group {
	if f.quantile == tailMean {
		return st.means
	}
	if f.quantile == "p95" {
		return stats.Group{Values: st.p95s, LowerBound: st.overloaded}
	}
	return stats.Group{Values: st.p99s, LowerBound: st.overloaded}
}

// title returns a sentence that counts the networks in which QUIC has each outcome.
func (f family) title() string {
	if len(f.in) == 0 {
		return "No valid network has both TCP and QUIC"
	}
	counts := f.count(slices.Collect(maps.Keys(f.in)))
	var parts []string
	for _, outcome := range []stats.Outcome{
		stats.Better, stats.Worse, stats.Unconfirmed, stats.Equivalent, stats.Inconclusive,
	} {
		if n := counts[outcome]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s in %d", f.Describe(stats.Comparison{Outcome: outcome}, ""), n))
		}
	}
	return fmt.Sprintf("QUIC's %s latency compared with TCP's: %s of %s", f.quantile, format.Listed(parts),
		format.Plural(len(f.in), "network"))
}

// plainTCP returns the name of the reference stack: the TCP stack that was measured in the most networks.
func (s *Study) plainTCP() string {
	counts := map[string]int{}
	most := ""
	for _, c := range s.of(s.payload) {
		for _, st := range c.stacks {
			if st.isQUIC() {
				continue
			}
			counts[st.name]++
			if most == "" || counts[st.name] > counts[most] {
				most = st.name
			}
		}
	}
	return most
}
