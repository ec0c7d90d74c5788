package observe

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result/outage"
)

// Outage is like [Observations.Outage] and [Observations.Idle], but can be called while the run is in progress. ok is
// false if the ring buffer has already overwritten the acknowledgements that precede the range.
func (r *Recent) Outage(from, to time.Duration) (gap Gap, idle time.Duration, ok bool) {
	var o Observations
	var attempts []outage.Attempt

	r.mu.Lock()
	ok = r.n <= recentMax
	for i := r.n - 1; i >= max(0, r.n-recentMax); i-- {
		a := &r.ring[i%recentMax]
		if !r.endsOutage(a) {
			continue
		}
		o.acks = append(o.acks, a.done)
		attempts = append(attempts, outage.Attempt{Start: a.done - a.response, Ack: a.done})
		ok = ok || a.done <= from
		if a.done < from-time.Second { // completions are only roughly ordered
			break
		}
	}
	for i := range min(r.nFailed, failedMax) {
		if a := &r.failed[i]; r.endsOutage(a) {
			attempts = append(attempts, outage.Attempt{Start: a.done - a.response, Ack: outage.Unacknowledged})
		}
	}
	r.mu.Unlock()

	slices.Sort(o.acks)
	gap = o.Outage(from, to)
	return gap, gap.without(outage.Observed(attempts, min(from, gap.From), to)), ok
}
