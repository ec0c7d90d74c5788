package saturation

import (
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// whole returns the attempt with the statistics of all of its time.
func (p *heldPoint) whole() *heldPoint {
	if p.wholeStats == nil {
		return p
	}

	whole := *p
	whole.stats = *p.wholeStats
	return &whole
}

// wholeKnee returns the highest rate up to the knee that an attempt of full length sustained, including its disturbed
// time. It returns 0 if there is none.
func wholeKnee(points []*heldPoint, o *scenario.Saturation, knee float64) (perS float64) {
	for _, p := range points {
		if p.phase != result.SaturationSearch || p.outcome != result.OutcomeHeld || p.confirm != (o.Confirm > 0) {
			continue
		}
		if p.wholeStats == nil || (!p.dipped && len(p.whole().over(time.Duration(o.SLOP99))) == 0) {
			perS = max(perS, p.rate)
		}
	}
	return min(perS, knee)
}
