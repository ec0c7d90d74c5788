package saturation

import (
	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
)

// keepTelemetry keeps the telemetry of the two attempts that bracket the maximum throughput: the highest sustained rate
// and the lowest missed rate.
func (r *search) keepTelemetry(p *heldPoint) {
	if p.outcome == result.OutcomeHeld {
		if r.knee == nil || p.rate >= r.knee.rate {
			r.knee = p
		}
		if r.limit != nil && r.limit.rate <= p.rate { // a repeated attempt succeeded
			r.limit = r.above
		}
	} else if r.limit == nil || p.rate <= r.limit.rate {
		if r.limit != nil && p.rate < r.limit.rate {
			r.above = r.limit
		}
		r.limit = p
	}

	for _, other := range r.points {
		if other != r.knee && other != r.limit && other != r.above {
			other.telemetry = nil
		}
	}
}

// recordings summarizes the telemetry that keepTelemetry retained.
func (r *search) recordings() (all []run.Recorded) {
	for _, p := range []*heldPoint{r.knee, r.limit} {
		if p != nil && p.telemetry != nil && (p == r.knee || r.knee == nil || p.rate > r.knee.rate) {
			x := p.telemetry.Digest(p.ops, p.from, p.to)
			x.Limit = p == r.limit
			all = append(all, x)
		}
	}
	return all
}
