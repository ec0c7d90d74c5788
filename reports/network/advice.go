package network

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/format"
	"github.com/raftmark/raftmark/reports/page"
)

// advice is the choice of a stack for one network and load.
type advice struct {
	*cell
	stacks.Choice
	candidates []stacks.Candidate // in the order of [stacks.All]
	capacity   *cell              // nil if the capacity of the network was not measured
}

// advises reports whether the study has loads and capacities, unlike that of an earlier release.
func (s *Study) advises() bool { return s.cells[0].load != "" }

// advise chooses the stack for each network and load, and sets s.Stamp.
func (s *Study) advise() {
	for _, c := range s.cells {
		if c.load == stacks.Capacity().Name {
			continue
		}
		a := &advice{cell: c}
		for _, other := range s.capacities() {
			if other.rttUs == c.rttUs && other.loss == c.loss {
				a.capacity = other
			}
		}
		for _, name := range stacks.All() {
			a.candidates = append(a.candidates, a.candidate(name))
		}
		a.Choice = stacks.Choose(a.candidates)
		s.advice = append(s.advice, a)
	}

	s.judgeSafety()
	switch {
	case s.Stamp != "" || slices.ContainsFunc(s.advice, func(a *advice) bool { return a.Stack != "" }):
	case slices.ContainsFunc(s.advice, (*advice).overloadsAll):
		s.Stamp = page.StampOverloaded
		s.Reasons = []string{"No stack carried a load."}
	default:
		s.Stamp, s.Reasons = page.StampInvalid, append(s.invalid(), "No load has a valid result yet.")
	}
}

func (s *Study) capacities() []*cell {
	return slices.DeleteFunc(slices.Clone(s.cells), func(c *cell) bool { return c.load != stacks.Capacity().Name })
}

func (a *advice) overloadsAll() bool { return len(a.RuledOut) == len(a.candidates) }

// valid reports whether the stack was measured, and has a result. st may be nil.
func (c *cell) valid(st *stack) bool {
	return st != nil && st.Steady != nil && !st.Safety.Violated() && !c.Summary.Has(st.Name, result.SeverityInvalid)
}

// candidate returns the p99 of each round of a stack. Rounds whose p99 is only an upper bound stay, because omitting
// them would select rounds by their latency.
func (a *advice) candidate(name string) stacks.Candidate {
	c, st := stacks.Candidate{Stack: name}, a.stack(name)
	if !a.valid(st) {
		c.Overloaded = a.load == stacks.Heavy().Name && a.capacity != nil && stacks.TooSlow(&a.capacity.Summary, name)
		return c
	}

	c.Overloaded = st.overloaded
	if c.Overloaded {
		return c
	}

	var paired bool
	c.P99.Stopping, paired = analysis.Stopping(a.Result, st.Arm)
	c.P99.Final = a.Summary.Sequential != nil && slices.Contains(a.Summary.Sequential.Final, st.Name)
	for i, run := range analysis.SteadyRuns(st.Arm) {
		if run.ResponseUs.P99 == nil {
			continue
		}
		c.P99.Values = append(c.P99.Values, *run.ResponseUs.P99)
		c.P99Min = append(c.P99Min, a.p99Min(&run))
		if paired {
			c.P99.Rounds = append(c.P99.Rounds, i+1)
		}
	}

	if slices.Equal(c.P99Min, c.P99.Values) {
		c.P99Min = nil
	}
	return c
}

// p99Min returns a lower bound for the p99 of a run: the highest quantile up to p99 that is not inflated, or else the
// round trip that every write needs.
func (a *advice) p99Min(run *result.SteadyRun) float64 {
	q := run.ResponseUs
	bound := max(1, a.rttUs) // a ratio needs positive values
	for name, us := range map[string]*float64{"p50": q.P50, "p90": q.P90, "p95": q.P95, "p99": q.P99} {
		if us != nil && !run.Disturbed && !finding.Inflates(run.Inflated, name) {
			bound = max(bound, *us)
		}
	}
	return min(bound, *q.P99)
}

// p99Of returns the p99 of each round of a stack. It is empty if the stack is overloaded or invalid.
func (a *advice) p99Of(name string) stats.Group {
	for _, c := range a.candidates {
		if c.Stack == name {
			return c.P99
		}
	}
	return stats.Group{}
}

// p99 returns the geometric mean of a stack's p99, or the reason why it has none.
func (a *advice) p99(c stacks.Candidate) string {
	switch {
	case c.Overloaded:
		return "overloaded"
	case len(c.P99.Values) == 0:
		return "invalid"
	case c.P99Min != nil:
		return "≤ " + format.Duration(c.P99.Mean())
	}
	return format.Duration(c.P99.Mean())
}

// chosen returns the stack to use. a.Stack must not be empty.
func (a *advice) chosen() stacks.Candidate { return a.candidates[slices.Index(stacks.All(), a.Stack)] }

// carried returns the writes per second that a stack carried in a capacity cell, which may be nil, and that rate as
// text. The rate is NaN without a valid result.
func (c *cell) carried(name string) (perS float64, text string) {
	if c == nil || (!c.valid(c.stack(name)) && !c.boundsCapacity(c.stack(name))) {
		return math.NaN(), "n/a"
	}
	st := c.stack(name)
	perS = min(analysis.Carried(st.Steady), stacks.Capacity().PerS)
	const nearOffered = 0.9 // above this share, a burst at the in-flight limit can explain the missing writes
	if !c.valid(st) || perS >= nearOffered*stacks.Capacity().PerS {
		text = "≥ "
	}
	unit := math.Pow(10, max(0, math.Floor(math.Log10(max(perS, 1)))-1)) // two runs give two digits at most
	return perS, text + format.Grouped(int64(math.Round(perS/unit)*unit)) + "/s"
}

// boundsCapacity reports whether the cell has a lower bound for a stack's capacity, even if the result is invalid. A
// late emulator or shed requests spoil the latencies, but the stack did carry the acknowledged writes. st may be nil.
func (c *cell) boundsCapacity(st *stack) bool {
	if c.load != stacks.Capacity().Name || st == nil || st.Steady == nil || st.Safety.Violated() {
		return false
	}
	return !slices.ContainsFunc(c.Summary.FindingsOf(st.Name), func(f result.Finding) bool {
		lowersRate := finding.Of(string(f.Code)).Symptom || f.Code == finding.WireLoss ||
			(f.Noise() && f.Code != finding.ClockStep)
		return f.Severity == result.SeverityInvalid && !lowersRate
	})
}

// invalid lists each invalid measurement of a stack with its first reason.
func (s *Study) invalid() (all []string) {
	for _, c := range s.cells {
		for _, st := range c.stacks {
			if c.valid(st) || c.boundsCapacity(st) {
				continue
			}
			reason := "it has no result"
			for i, f := range c.Summary.FindingsOf(st.Name) {
				if f.Severity == result.SeverityInvalid {
					reason = st.Validity[i]
					break
				}
			}
			all = append(all, s.called(c)+", "+stackName(st.name)+": "+reason+".")
		}
	}

	return all
}

// nameOf returns the display name of a stack.
func (s *Study) nameOf(stack string) string {
	if s.advises() {
		return stackName(stack)
	}
	return words(stack)
}

// stackName returns the display name of a stack in a study that gives advice.
func stackName(name string) string {
	return cmp.Or(map[string]string{
		stacks.Cubic: "TLS with CUBIC",
		stacks.BBR:   "TLS with BBR",
		stacks.QUIC:  "QUIC",
		stacks.FEC:   "QUIC with FEC",
	}[name], name)
}
