package overview

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
)

// startShare is the first rate of the search, as a fraction of the closed loop's peak. It is well below the knee, so
// that the latency curve keeps its flat part.
const startShare = 0.25

// setSearchStart lets a search with a time limit skip the rates far below the lowest peak of the closed loops. The
// start only saves time: the search keeps its grid, and returns to its lowest rate if the first attempt fails.
func setSearchStart(s *scenario.Scenario, capacity result.Summary) {
	if s.Saturation == nil || s.Saturation.TimeMax == 0 || s.Saturation.Start > 0 || len(capacity.Arms) == 0 {
		return
	}

	lowest := math.Inf(1)
	for _, arm := range capacity.Arms {
		peak := 0.0
		for _, p := range arm.Closed {
			peak = max(peak, p.PerS)
		}
		lowest = min(lowest, peak)
	}

	search := *s.Saturation // the caller's scenario shares the section
	search.Start = min(scenario.Rate(math.Floor(startShare*lowest)), search.To)
	s.Saturation = &search
}
