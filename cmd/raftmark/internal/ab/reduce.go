package ab

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/internal/await"
	"github.com/raftmark/raftmark/internal/stats"
)

const (
	// An operation is stalled if it takes at least StallMin, and stallFactor times the median of its phase.
	StallMin    = 100 * time.Millisecond
	stallFactor = 10
	// A host watcher reports a pause at most hostDelayMax after its end.
	hostDelayMax = 1200 * time.Millisecond
)

// hostPauses returns the spans since from in which the host or its disk stopped. It waits for the samples up to to.
func (r *runner) hostPauses(from, to time.Duration) []hostwatch.Span {
	for r.Host != nil && len(r.Host.Between(to, math.MaxInt64)) == 0 && r.clock.Now() < to+hostDelayMax {
		time.Sleep(await.Every)
	}
	return r.Host.Between(from, math.MaxInt64).Stopped()
}

// reduce replaces the operations of the block with the metrics that keep every stall of a build. These metrics exclude
// the host's pauses, which in a closed loop hit one cluster at random.
func (b *Block) reduce(pauses []hostwatch.Span) {
	pauses = union(pauses)
	b.PausedSeconds = hostwatch.Total(pauses).Seconds()
	for arm := range arms {
		paused := halted(pauses, slices.Concat(b.Serial.measured[arm], b.Concurrent.measured[arm], b.Open.measured[arm]))
		closed, open := b.stallMetrics(arm, paused)
		maps.Copy(b.Concurrent.Totals[arm].Values, closed)
		maps.Copy(b.Open.Totals[arm].Values, open)
		if len(paused) > 0 {
			b.Concurrent.Totals[arm].Whole, b.Open.Totals[arm].Whole = b.stallMetrics(arm, nil)
		}
	}
	for _, p := range b.phases() {
		p.measured = [arms][]operation{}
	}
}

// stallMetrics returns a cluster's metrics of the concurrent and the open-loop phase, without the time in paused.
func (b *Block) stallMetrics(arm Arm, paused []hostwatch.Span) (closed, open map[string]float64) {
	var stalled, measured float64
	for _, p := range b.phases() {
		typical := time.Duration(stats.Median(latencies(p.measured[arm], nil))) * time.Microsecond
		stalled += pending(p.measured[arm], max(StallMin, stallFactor*typical), paused).Seconds()
		measured += p.seconds(arm)
	}

	ok, _ := b.Concurrent.operations(arm)
	loaded := max(time.Microsecond, pending(b.Concurrent.measured[arm], 0, paused))
	closed = map[string]float64{
		metric.TotalThroughput: float64(ok) / loaded.Seconds(),
		metric.ServiceP99:      stats.Quantile(latencies(b.Concurrent.measured[arm], paused), 0.99),
	}

	responses := latencies(b.Open.measured[arm], paused)
	open = map[string]float64{
		metric.ResponseP50: stats.Median(responses),
		metric.ResponseP99: stats.Quantile(responses, 0.99),
		metric.Stalls:      100 * stalled / measured,
	}
	return closed, open
}

// halted returns the parts of the pauses in which no operation completed, because a pause of one CPU or of another disk
// need not stop a cluster. A part counts if it lasts at least half of its pause, or half of StallMin.
func halted(pauses []hostwatch.Span, operations []operation) (parts []hostwatch.Span) {
	for _, p := range pauses {
		times := []time.Duration{p.From, p.To}
		for _, op := range operations {
			if p.From < op.To && op.To < p.To {
				times = append(times, op.To)
			}
		}
		slices.Sort(times)
		for i, to := range times[1:] {
			if to-times[i] >= min(p.Length(), StallMin)/2 {
				parts = append(parts, hostwatch.Span{From: times[i], To: to})
			}
		}
	}

	return parts
}

// pending returns for how long an operation with at least the given latency was in flight, outside of paused.
func pending(operations []operation, latency time.Duration, paused []hostwatch.Span) (total time.Duration) {
	var spans []hostwatch.Span
	for _, op := range operations {
		if running(op.Span, paused) >= latency {
			spans = append(spans, op.Span)
		}
	}
	for _, s := range union(spans) {
		total += running(s, paused)
	}
	return total
}

// running returns the length of s without the disjoint spans of paused.
func running(s hostwatch.Span, paused []hostwatch.Span) time.Duration {
	length := s.Length()
	for _, p := range paused {
		length -= max(0, min(s.To, p.To)-max(s.From, p.From))
	}
	return length
}

// union sorts spans, and returns disjoint spans that cover the same time.
func union(spans []hostwatch.Span) (disjoint []hostwatch.Span) {
	slices.SortFunc(spans, func(a, b hostwatch.Span) int { return cmp.Compare(a.From, b.From) })
	for _, s := range spans {
		if last := len(disjoint) - 1; last >= 0 && s.From <= disjoint[last].To {
			disjoint[last].To = max(disjoint[last].To, s.To)
		} else {
			disjoint = append(disjoint, s)
		}
	}
	return disjoint
}
