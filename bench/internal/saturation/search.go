package saturation

import (
	"math"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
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
	start       int // index of the first rate
	low, high   int // highest sustained and lowest missed index; initially -1 and top+1
	at          int // index of the current rate
	skipped     int // highest index that was passed without a decision, or -1
	attempts    []string
	// bound is the reason why the rate at index high was not sustained: BoundSystem or BoundGenerator. It is BoundRange
	// until a miss ends the increase.
	bound string
}

func newRateSearch(o *scenario.Saturation) *rateSearch {
	return &rateSearch{
		stride:  strideOf(o),
		top:     topOf(o),
		start:   startOf(o),
		low:     -1,
		high:    topOf(o) + 1,
		bound:   result.BoundRange,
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
	case s.bound == result.BoundRange:
		s.at = s.start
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

// passed returns the highest index below the bound that was sustained or skipped.
func (s *rateSearch) passed() int { return min(max(s.low, s.skipped), s.high-1) }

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

// startOf returns the index of the first rate: the highest one up to saturation.start that the increase from
// saturation.from would reach. The search thus tries the same rates, whatever its start.
func startOf(o *scenario.Saturation) int {
	below := min(max(0, indexAbove(o, float64(o.Start))-1), topOf(o))
	return below - below%strideOf(o)
}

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
