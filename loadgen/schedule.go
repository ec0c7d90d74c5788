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
	lines   []line
	poisson bool
	random  *rand.Rand

	anchor time.Duration
	warm   bool    // if set, the initial rate is held indefinitely
	at     int     // index of the segment that contains the last due time
	area   float64 // integral of the rate up to the last due time
	first  bool    // whether the next operation is the first one
}

// line is a segment of a schedule with a constant or linearly changing rate. Times are in nanoseconds since the anchor,
// and rates in operations per nanosecond.
type line struct {
	from, area float64 // start time, and number of operations in earlier segments
	rate       float64 // initial rate
	slope      float64 // change of the rate per nanosecond
	operations float64 // number of operations due in this segment
}

// NewSchedule returns a schedule that starts at anchor. The options must have their defaults applied.
func NewSchedule(o Options, anchor time.Duration) *Schedule {
	s := &Schedule{
		lines:   linesOf(o),
		poisson: o.Schedule == SchedulePoisson || o.Spacing == SchedulePoisson,
		random:  rand.New(rand.NewPCG(o.Seed, 0x7363686564756c65)),
	}
	s.Reanchor(anchor)
	return s
}

// linesOf returns the segments of the schedule. The last one holds the final rate indefinitely.
func linesOf(o Options) []line {
	const second = float64(time.Second)
	var lines []line
	from := 0.0
	area := 0.0
	add := func(rate, to float64, length time.Duration) {
		l := line{from: from, area: area, rate: rate / second, operations: math.Inf(1)}
		if length > 0 {
			took := float64(length)
			l.slope = (to - rate) / second / took
			l.operations = (rate + to) / 2 / second * took
			from += took
			area += l.operations
		}
		lines = append(lines, l)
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

	return lines
}

// Next returns the time at which the next operation is due, on the same clock as the anchor.
func (s *Schedule) Next() time.Duration {
	switch {
	case s.poisson:
		s.area += s.random.ExpFloat64()
	case s.first:
		s.first = false
	default:
		s.area++
	}

	if s.warm {
		return s.anchor + time.Duration(math.Round(s.area/s.lines[0].rate))
	}

	for s.area >= s.lines[s.at].area+s.lines[s.at].operations {
		s.at++
	}
	return s.anchor + time.Duration(math.Round(s.lines[s.at].due(s.area)))
}

// due returns the time at which the integral of the rate reaches area. It uses a closed-form solution relative to the
// start of the segment, so rounding errors do not accumulate.
func (l line) due(area float64) float64 {
	left := area - l.area
	if l.slope == 0 {
		return l.from + left/l.rate
	}
	// Solve rate·t + slope·t²/2 = left in a form that avoids catastrophic cancellation.
	root := math.Sqrt(max(0, l.rate*l.rate+2*l.slope*left))
	return l.from + 2*left/(l.rate+root)
}

// Reanchor restarts the schedule at anchor, so that overdue operations do not cause a burst.
func (s *Schedule) Reanchor(anchor time.Duration) {
	s.anchor = anchor
	s.at = 0
	s.area = 0
	s.first = true
	s.warm = false
}

// Warm restarts the schedule at anchor and holds the initial rate until Reanchor is called.
func (s *Schedule) Warm(anchor time.Duration) {
	s.Reanchor(anchor)
	s.warm = true
}
