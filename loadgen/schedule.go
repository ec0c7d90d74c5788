package loadgen

import (
	"math"
	"math/rand/v2"
	"time"
)

// ScheduleKind names an arrival process.
type ScheduleKind string

// Schedule kinds.
const (
	ScheduleConst   ScheduleKind = "const"   // equal intervals
	SchedulePoisson ScheduleKind = "poisson" // exponential intervals, as from many independent users
	ScheduleStep    ScheduleKind = "step"    // a sequence of constant rates
	ScheduleRamp    ScheduleKind = "ramp"    // a linear change between two rates
)

// Step is one rate of a ScheduleStep.
type Step struct {
	Rate float64       // operations per second
	For  time.Duration // duration of the step
}

// Schedule yields the times at which operations are due. It is deterministic: the same options, seed and anchor (start
// time) give the same times.
//
// The rate is a piecewise linear function of time. Operation n is due when the integral of the rate reaches n. With
// Poisson spacing, it is due when the integral reaches the sum of n exponential random variables, which gives a
// non-homogeneous Poisson process.
//
// Invariant: the times never decrease.
type Schedule struct {
	segments []segment
	repeat   bool // start again instead of entering the last segment
	poisson  bool
	random   *rand.Rand

	anchor time.Duration
	warm   bool    // if set, the initial rate is held indefinitely
	at     int     // index of the segment that contains the last due time
	area   float64 // integral of the rate up to the last due time
	first  bool    // whether the next operation is the first one
}

// segment is a part of a schedule with a constant or linearly changing rate. Times are in nanoseconds since the anchor,
// and rates in operations per nanosecond.
type segment struct {
	from, area float64 // start time, and number of operations in earlier segments
	rate       float64 // initial rate
	slope      float64 // change of the rate per nanosecond
	operations float64 // number of operations due in this segment
}

// NewSchedule returns a schedule that starts at anchor. The options must have their defaults applied.
func NewSchedule(o Options, anchor time.Duration) *Schedule {
	s := &Schedule{
		segments: segmentsOf(o),
		repeat:   o.Repeat,
		poisson:  o.Schedule == SchedulePoisson || o.Spacing == SchedulePoisson,
		random:   rand.New(rand.NewPCG(o.Seed, 0x7363686564756c65)),
	}
	s.Reanchor(anchor)
	return s
}

// segmentsOf returns the segments of the schedule. The last one holds the final rate indefinitely.
func segmentsOf(o Options) []segment {
	const second = float64(time.Second)
	var segments []segment
	from := 0.0
	area := 0.0

	// add appends a segment whose rate changes from rate to endRate. With length 0, the segment never ends.
	add := func(rate, endRate float64, length time.Duration) {
		seg := segment{from: from, area: area, rate: rate / second, operations: math.Inf(1)}
		if length > 0 {
			nanos := float64(length)
			seg.slope = (endRate - rate) / second / nanos
			seg.operations = (rate + endRate) / 2 / second * nanos
			from += nanos
			area += seg.operations
		}
		segments = append(segments, seg)
	}

	switch o.Schedule {
	case ScheduleStep:
		for _, step := range o.Steps {
			add(step.Rate, step.Rate, step.For)
		}
		last := o.Steps[len(o.Steps)-1].Rate
		add(last, last, 0)
	case ScheduleRamp:
		add(o.Rate, o.RampTo, o.Duration)
		add(o.RampTo, o.RampTo, 0)
	default:
		add(o.Rate, o.Rate, 0)
	}

	return segments
}

// Next returns the time at which the next operation is due, on the same clock as the anchor.
func (s *Schedule) Next() time.Duration {
	// Advance the integral of the rate by one operation.
	switch {
	case s.poisson:
		s.area += s.random.ExpFloat64()
	case s.first:
		s.first = false
	default:
		s.area++
	}

	// Find the time at which the integral reaches that value.
	if s.warm {
		return s.anchor + time.Duration(math.Round(s.area/s.segments[0].rate))
	}
	for s.area >= s.segments[s.at].area+s.segments[s.at].operations {
		s.at++
		if end := s.segments[s.at]; s.repeat && s.at == len(s.segments)-1 {
			s.anchor += time.Duration(end.from)
			s.area -= end.area
			s.at = 0
		}
	}
	return s.anchor + time.Duration(math.Round(s.segments[s.at].due(s.area)))
}

// due returns the time at which the integral of the rate reaches area. It uses a closed-form solution relative to the
// start of the segment, so rounding errors do not accumulate.
func (seg segment) due(area float64) float64 {
	left := area - seg.area
	if seg.slope == 0 {
		return seg.from + left/seg.rate
	}

	// Solve rate·t + slope·t²/2 = left in a form that avoids catastrophic cancellation.
	root := math.Sqrt(max(0, seg.rate*seg.rate+2*seg.slope*left))
	return seg.from + 2*left/(seg.rate+root)
}

// Reanchor restarts the schedule at anchor, so that overdue operations do not cause a burst.
func (s *Schedule) Reanchor(anchor time.Duration) {
	s.anchor = anchor
	s.at = 0
	s.area = 0
	s.first = true
	s.warm = false
}

// setRate continues the schedule at a constant rate, after an operation that was due at last.
func (s *Schedule) setRate(perS float64, last time.Duration) {
	s.segments = segmentsOf(Options{Rate: perS})
	first := s.first
	s.Reanchor(max(last, s.anchor))
	s.first = first
}

// Warm restarts the schedule at anchor and holds the initial rate until Reanchor is called.
func (s *Schedule) Warm(anchor time.Duration) {
	s.Reanchor(anchor)
	s.warm = true
}
