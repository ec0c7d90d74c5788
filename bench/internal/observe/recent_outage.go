package observe

import (
	"slices"
	"time"
)

// Outage is like [Observations.Outage], but can be called while the run is in progress. ok is false if the ring buffer
// has already overwritten the acknowledgements that precede the range.
func (r *Recent) Outage(from, to time.Duration) (gap Gap, ok bool) {
	var o Observations
	r.mu.Lock()
	ok = r.n <= recentMax
	for i := r.n - 1; i >= max(0, r.n-recentMax); i-- {
		if r.writes && !r.ring[i%recentMax].write {
			continue
		}
		done := r.ring[i%recentMax].done
		o.acks = append(o.acks, done)
		ok = ok || done <= from
		if done < from-time.Second { // completions are only roughly ordered
			break
		}
	}
	r.mu.Unlock()

	slices.Sort(o.acks)
	return o.Outage(from, to), ok
}
