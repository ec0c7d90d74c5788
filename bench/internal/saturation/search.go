package saturation

import (
	"math"

	"github.com/raftmark/raftmark/bench/internal/scenario"
	"github.com/raftmark/raftmark/bench/result"
)

// rateSearch finds the knee, the highest sustained rate, on a grid of rates. It increases the rate in strides until a
// rate is missed, and then bisects between the highest sustained and the lowest missed rate. It is deterministic: the
// same outcomes yield the same rates.
//
// Noise on a shared host must neither stop the search early nor raise the knee. Therefore, if the first attempt at a
// rate fails, the rate is tried up to three times and the majority decides. A caller that confirms the knee
// afterwards can instead skip a miss, or decide a rate at once.
//
// Invariant: low < high. If the outcomes are monotonic in the rate, every sustained rate has an index <= low.
type rateSearch struct {
	stride, top int
	low, high   int // highest sustained and lowest missed index; initially -1 and top+1
	at          int // index of the current rate
	skipped     int // highest index that was passed without a decision, or -1
	attempts    []string
	lowered     int // number of failed confirmations
	lasts       int // index of the highest confirmed rate, or -1
	// bound is the reason why the rate at index high was not sustained: BoundSystem or BoundGenerator. It is BoundRange
	// until a miss ends the increase.
	bound string
}

func newRateSearch(o *scenario.Saturation) *rateSearch {
	return &rateSearch{
		stride:  strideOf(o),
		top:     topOf(o),
		low:     -1,
		high:    topOf(o) + 1,
		bound:   result.BoundRange,
		lasts:   -1,
		skipped: -1,
	}
}

// next returns the index of the next rate and its 1-based attempt number. more is false when the search is over.
func (s *rateSearch) next() (rate, attempt int, more bool) {
	if len(s.attempts) > 0 {
		return s.at, len(s.attempts) + 1, true
	}
	switch passed := max(s.low, s.skipped); {
	case s.high-s.low <= 1 || s.high == 0:
		return 0, 0, false
	case passed >= 0 && s.bound == result.BoundRange: // no miss bounds the search yet
		s.at = min(passed+s.stride, s.top)
	case s.low < 0:
		s.at = 0
	default:
		s.at = (s.low + s.high) / 2
	}
	return s.at, 1, true
}

// learn records the outcome of the rate that next returned: OutcomeHeld, OutcomeMissed or OutcomeInvalid.
func (s *rateSearch) learn(outcome string) {
	s.attempts = append(s.attempts, outcome)
	held := 0
	missed := 0
	for _, o := range s.attempts {
		switch o {
		case result.OutcomeHeld:
			held++
		case result.OutcomeMissed:
			missed++
		}
	}

	others := len(s.attempts) - held
	switch {
	case held == len(s.attempts) || held == 2:
		s.decide(result.OutcomeHeld)
	case missed == 2:
		s.decide(result.OutcomeMissed)
	case others == 2:
		s.decide(result.OutcomeInvalid)
	}
}

// decide is like learn, but the rate gets no further attempt.
func (s *rateSearch) decide(outcome string) {
	switch s.attempts = nil; outcome {
	case result.OutcomeHeld:
		s.low = s.at
	case result.OutcomeMissed:
		s.high = s.at
		s.bound = result.BoundSystem
	default:
		s.high = s.at
		s.bound = result.BoundGenerator
	}
}

// skip moves on to a higher rate without deciding the current one. It returns false once the increase has ended.
func (s *rateSearch) skip() bool {
	if s.bound != result.BoundRange || s.at == s.top {
		return false
	}
	s.skipped = s.at
	s.attempts = nil
	return true
}

// beginConfirmation starts the search with long attempts (confirmations) at the highest rate that a short attempt
// sustained. One stall can fail a short attempt, so only a confirmation may bound the knee.
func (s *rateSearch) beginConfirmation() {
	s.high = s.top + 1
	s.bound = result.BoundRange
}

// confirm records the outcome of a long attempt at the knee, and reports whether the knee is now confirmed.
//
// The knee moves up after a success and down after a failure, until both have occurred. It moves by one grid step, or
// by two if far is set; see search.longStep. After many failures the steps grow exponentially, which bounds the
// number of attempts. A skipped range is then bisected.
func (s *rateSearch) confirm(outcome string, far bool) bool {
	const smallSteps = 6 // a miss ends early, but each success takes the full time
	step := 1
	if far {
		step = 2
	}

	if outcome == result.OutcomeHeld {
		s.lasts = s.low
	} else {
		s.high = s.low
		s.bound = result.BoundSystem
		if outcome == result.OutcomeInvalid {
			s.bound = result.BoundGenerator
		}
		s.lowered++
	}

	switch {
	case s.lasts < 0:
		s.low = max(s.low-step<<max(0, s.lowered-smallSteps), min(0, s.low-1))
		return false
	case s.lowered > 0:
		s.low = (s.lasts + s.high) / 2
		return s.low == s.lasts
	case s.low == s.top:
		return true
	}

	s.low = min(s.low+step, s.top)
	return false
}

// lower limits the next attempt to the given index, unless a rate has already lasted.
func (s *rateSearch) lower(index int) {
	if s.lasts < 0 {
		s.low = min(s.low, max(0, index))
	}
}

// settle ends the search at the highest rate that has lasted, and reports whether there is one.
func (s *rateSearch) settle() bool {
	if s.lasts < 0 {
		return false
	}
	if s.bound != result.BoundGenerator {
		s.bound = result.BoundRange
	}
	s.low = s.lasts
	return true
}

// knee returns the index of the highest sustained rate. ok is false if no rate was sustained.
func (s *rateSearch) knee() (rate int, ok bool) { return s.low, s.low >= 0 }

// rateOf returns the rate at index i of the grid. All runs and arms share the grid, so their rates are comparable.
func rateOf(o *scenario.Saturation, i int) float64 {
	rate := float64(o.From) * math.Pow(o.Growth, float64(i)/float64(strideOf(o)))
	if step := math.Pow(o.Growth, 1/float64(strideOf(o))); i > 0 && rate >= 1000 && step > 1.02 {
		unit := math.Pow(10, math.Floor(math.Log10(rate))-2) // round to three significant digits for reports
		return math.Round(rate/unit) * unit
	}
	if rate < 100 {
		return math.Round(rate*10) / 10
	}
	return math.Round(rate)
}

// strideOf returns the number of grid steps by which the rate increases before the bisection.
func strideOf(o *scenario.Saturation) int { return 1 << o.Refine }

// topOf returns the index of the highest rate of the grid.
func topOf(o *scenario.Saturation) int {
	top := int(math.Log(float64(o.To/o.From)) / math.Log(o.Growth) * float64(strideOf(o)))
	for rateOf(o, top+1) <= float64(o.To) { // correct the rounding error of the logarithms
		top++
	}
	for top > 0 && rateOf(o, top) > float64(o.To) {
		top--
	}
	return top
}
