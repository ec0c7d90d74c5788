package turns

import (
	"math"
	"time"
)

// calibrationReads is the number of consecutive readings from which a [Polled] first estimates their cost.
const calibrationReads = 8

// Polled is the CPU time of nodes that spend CPU time on reporting it. That cost would look like background work, so
// each reading is reduced by the minimum difference between two readings so far. The zero value is ready for use. It is
// not safe for concurrent use.
type Polled struct {
	last, cost, used time.Duration
}

// Read returns the CPU time since about its first call, without the cost of the calls to report.
func (p *Polled) Read(report CPUClock) (used time.Duration, ok bool) {
	reads := 1
	if p.last == 0 {
		reads = calibrationReads
		p.cost = math.MaxInt64
	}

	for range reads {
		now, ok := report()
		if !ok {
			return p.used, false
		}
		if grown := now - p.last; p.last > 0 && grown > 0 { // a restarted node reports less
			p.cost = min(p.cost, grown)
			p.used += grown - p.cost
		}
		p.last = now
	}
	return p.used, true
}
