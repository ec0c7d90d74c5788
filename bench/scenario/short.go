package scenario

import (
	"slices"
	"time"
)

// The phases of a short run. A steady phase is longer if it would have fewer than shortOperations, of which the
// slowest 1% form the tail.
const (
	shortWarmup, shortSteady   = Duration(time.Second), Duration(4 * time.Second)
	slicedWarmup, slicedSteady = Duration(300 * time.Millisecond), Duration(2 * time.Second) // on loopback
	pointWarmup, pointLength   = Duration(300 * time.Millisecond), Duration(700 * time.Millisecond)
	levelWarmup, levelLength   = Duration(200 * time.Millisecond), Duration(2 * time.Second) // of a closed loop
	shortOperations            = 1200
)

// UseShortRuns sets the phases of an open or a closed loop for an experiment with a budget, in which many short rounds
// decide a comparison sooner than a few long ones. It reports whether s is such an experiment.
func (s *Scenario) UseShortRuns() bool {
	switch {
	case s.Closed != nil:
		s.Closed.Warmup = min(s.Closed.Warmup, pointWarmup)
		s.Closed.Duration = min(s.Closed.Duration, pointLength)
	case s.Capacity != nil:
		length := levelLength
		if s.inShortSlices() { // the levels share that time, so that a budget gets enough rounds for an interval
			length = max(steadyMin, levelLength/Duration(max(1, len(s.Capacity.Clients))))
		}
		s.Warmup = min(s.Warmup, levelWarmup)
		s.Steady = min(s.Steady, Duration(time.Duration(length).Round(100*time.Millisecond)))
	case KindOf(*s).Section == "" && s.Load.Rate > 0 && !Moves(s.Load) && s.Axes["rate"] == nil:
		enough := time.Duration(min(shortOperations/float64(s.Load.Rate), 600)) * time.Second
		warmup := shortWarmup
		steady := shortSteady
		if s.inShortSlices() && len(s.Faults) == 0 { // with faults, the steady phase is a single turn
			warmup = slicedWarmup
			steady = slicedSteady
		}
		s.Warmup, s.Steady = min(s.Warmup, warmup), max(steady, Duration(enough))
	default:
		return false
	}

	return true
}

// inShortSlices reports whether the arms take turns without emulated links, so that a short run has many slices.
func (s Scenario) inShortSlices() bool {
	arms, err := expand(s)
	return err == nil && WantsSlices(s) && !slices.ContainsFunc(arms, func(arm Arm) bool {
		return NeedsWholeRuns(arm.Scenario) != "" || HasLinks(arm.Scenario)
	})
}

// HasLinks reports whether an arm has emulated links.
func HasLinks(s Scenario) bool { return InLab(s) || !s.Link.IsZero() }
