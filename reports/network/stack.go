package network

import (
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/analysis/stacks"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/stat"
)

// stack holds the measurements of one transport configuration in one network.
type stack struct {
	*result.Arm
	name string // such as tls/cubic/rto=10ms
	// p99s and p95s have a value for each run with enough writes for that quantile, in microseconds.
	p99s, p95s stat.Sample
	// tail is the median p99 over runs, or the p99 of all writes pooled if the runs are too short or too few.
	tail float64
	// means holds the mean of the slowest 1% of each run, and medians its p50.
	means, medians stats.Group
	// overloaded is set if any run did not sustain the offered rate.
	overloaded bool
}

// medianRunsMin is the minimum number of runs for which stack.tail is computed as a median over runs.
const medianRunsMin = 4

func newStack(r *result.Result, a *result.Arm) *stack {
	s := &stack{Arm: a, name: strings.TrimPrefix(a.Name, stacks.ArmPrefix)}
	s.overloaded = r.Summary.Has(a.Name, result.SeverityOverload)
	for _, series := range analysis.Samples(r, a) {
		switch runs := series.Whole(); {
		case !runs.Complete() || series.Point != "":
		case series.Metric == metric.TailMean:
			s.means = runs.Group
		case series.Metric == metric.ResponseP50:
			s.medians = runs.Group
		}
	}

	for _, r := range analysis.SteadyRuns(a) {
		if q := r.ResponseUs.P99; q != nil {
			s.p99s = append(s.p99s, *q)
		}
		if q := r.ResponseUs.P95; q != nil {
			s.p95s = append(s.p95s, *q)
		}
	}

	slices.Sort(s.p99s)
	slices.Sort(s.p95s)
	if len(s.p99s) >= medianRunsMin {
		s.tail = stats.Median(s.p99s)
	} else if a.Steady != nil && a.Steady.ResponseUs.P99 != nil {
		s.tail = *a.Steady.ResponseUs.P99
	}
	return s
}

func (s *stack) isQUIC() bool { return strings.HasPrefix(s.name, "quic") }

// short reports whether a run had too few writes for a p99.
func (s *stack) short() bool { return len(s.p99s) < max(1, len(s.SteadyRuns)) }

// sustainsRate reports whether the offered rate was achieved. If not, the latencies reflect a growing queue.
func (s *stack) sustainsRate() bool {
	const achievedShareMin = .99
	return !s.overloaded && s.Steady != nil && s.Steady.AchievedPerS >= achievedShareMin*s.Steady.OfferedPerS
}

// comparable reports whether the stack has tail latencies that are exact, or known to be lower bounds. s may be nil.
func (s *stack) comparable() bool {
	return s != nil && (s.sustainsRate() || s.overloaded) && len(s.p99s)+len(s.p95s) > 0
}

// words returns the display name of a stack.
func words(name string) string {
	transport, rest, _ := strings.Cut(name, "/")
	var text strings.Builder
	text.WriteString(map[string]string{"tls": "TCP", "tcp": "TCP without TLS", "quic": "QUIC"}[transport])
	for part := range strings.SplitSeq(rest, "/") {
		least, isTimeout := strings.CutPrefix(part, "rto=")
		switch {
		case part == "":
		case isTimeout:
			text.WriteString(", resends after " + spaced(least))
		case part == "bbr":
			text.WriteString(" BBR")
		case part == "fec":
			text.WriteString(" with FEC")
		case part == "datagrams":
			text.WriteString(", heartbeats as datagrams")
		default:
			text.WriteString(" " + part)
		}
	}

	return text.String()
}

// spaced formats a duration string for display, such as "10 ms".
func spaced(duration string) string {
	d, err := time.ParseDuration(duration)
	if err != nil {
		return duration
	}
	return milliseconds(float64(d) / float64(time.Microsecond))
}

// stack returns the named stack, or nil if it was not measured in this network.
func (c *cell) stack(name string) *stack {
	if i := slices.IndexFunc(c.stacks, func(st *stack) bool { return st.name == name }); i >= 0 {
		return c.stacks[i]
	}
	return nil
}
