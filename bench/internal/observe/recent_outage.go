package observe

import (
	"slices"
	"time"
)

// Outage is [Observations.Outage] during a run. ok is false if the acknowledgements before from are no longer kept.
func (r *Recent) Outage(from, to time.Duration) (gap Gap, ok bool) {
	var o Observations
	r.mu.Lock()
	ok = r.n <= recentMax
	for i := r.n - 1; i >= max(0, r.n-recentMax); i-- {
		done := r.ring[i%recentMax].done
		o.acks, ok = append(o.acks, done), ok || done <= from
		if done < from-time.Second { // completions are only roughly ordered
			break
		}
	}
	r.mu.Unlock()
	slices.Sort(o.acks)
	return o.Outage(from, to), ok
}
