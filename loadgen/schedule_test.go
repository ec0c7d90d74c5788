package loadgen

import (
	"math"
	"strings"
	"testing"
	"time"
)

func scheduleFromOptions(o Options) *Schedule { return NewSchedule(o.WithDefaults(), 0) }

func TestConstScheduleNeverDrifts(t *testing.T) {
	s := NewSchedule(Options{Rate: 3}.WithDefaults(), time.Minute)
	for range 3_000_000 {
		s.Next()
	}
	if got, want := s.Next(), time.Minute+1_000_000*time.Second; got != want {
		t.Errorf("operation 3,000,000 at 3/s is due at %v, want %v", got, want)
	}
}

func TestPoissonScheduleMeanAndDeviation(t *testing.T) {
	s := scheduleFromOptions(Options{Schedule: SchedulePoisson, Rate: 1000, Seed: 7})
	const n = 200_000
	var previousDue time.Duration
	var sum, sumOfSquares float64
	for range n {
		due := s.Next()
		if due < previousDue {
			t.Fatalf("due time %v is earlier than the previous one, %v", due, previousDue)
		}
		gap := (due - previousDue).Seconds()
		sum = sum + gap
		sumOfSquares = sumOfSquares + gap*gap
		previousDue = due
	}

	mean := sum / n
	deviation := math.Sqrt(sumOfSquares/n - mean*mean)
	if math.Abs(mean-0.001) > 0.00002 || math.Abs(deviation-mean) > 0.03*mean {
		t.Errorf("inter-arrival times have mean %v s and standard deviation %v s, want 0.001 for both", mean, deviation)
	}
}

// allSchedules returns the options for each kind of schedule, with constant and with Poisson inter-arrival times. Each
// schedule averages 200,000 operations/s in its first second.
func allSchedules() map[string]Options {
	const rateScale = 200
	steps := []Step{{1000 * rateScale, 1500 * time.Millisecond}, {3000 * rateScale, time.Second},
		{500 * rateScale, time.Second}}
	ramp := Options{Schedule: ScheduleRamp, Rate: 900 * rateScale, RampTo: 2900 * rateScale, Duration: 10 * time.Second}
	poissonRamp := ramp
	poissonRamp.Spacing = SchedulePoisson
	return map[string]Options{
		"const":        {Schedule: ScheduleConst, Rate: 1000 * rateScale},
		"poisson":      {Schedule: SchedulePoisson, Rate: 1000 * rateScale},
		"step":         {Schedule: ScheduleStep, Steps: steps},
		"step poisson": {Schedule: ScheduleStep, Steps: steps, Spacing: SchedulePoisson},
		"ramp":         ramp,
		"ramp poisson": poissonRamp,
	}
}

func TestScheduleIsDeterministicPerSeed(t *testing.T) {
	for name, o := range allSchedules() {
		a := scheduleFromOptions(o)
		b := scheduleFromOptions(o)
		o.Seed = 6
		reseededSchedule := scheduleFromOptions(o)
		equalCount := 0
		for range 1000 {
			want := a.Next()
			if got := b.Next(); got != want {
				t.Fatalf("%s: got %v, want %v", name, got, want)
			}
			if reseededSchedule.Next() == want {
				equalCount++
			}
		}
		if isPoisson := strings.Contains(name, "poisson"); isPoisson && equalCount > 20 || !isPoisson && equalCount != 1000 {
			t.Errorf("%s: got %d of 1000 equal due times with a different seed, "+
				"want at most 20 for Poisson schedules and 1000 otherwise", name, equalCount)
		}
	}
}

// The warm-up runs at the initial rate, and Reanchor discards any backlog. In the first second after Reanchor, the rate
// is within 1% of the configured rate. See measurement trap T3 in docs/contributing/testing.md.
func TestReanchoredScheduleStartsAtConfiguredRate(t *testing.T) {
	for name, o := range allSchedules() {
		s := scheduleFromOptions(o)
		s.Warm(time.Second)
		warmupOps := countUntil(t, s, time.Second, 3*time.Second) // the warm-up lasts longer than the first step
		if want := 2 * o.WithDefaults().FirstRate(); math.Abs(float64(warmupOps)-want) > 0.01*want {
			t.Errorf("%s: got %d operations in two seconds of warm-up, want %v ± 1%%", name, warmupOps, want)
		}
		s.Reanchor(5 * time.Second)
		if n := countUntil(t, s, 5*time.Second, 6*time.Second); n < 198_000 || n > 202_000 {
			t.Errorf("%s: got %d operations in the first second, want 200000 ± 1%%", name, n)
		}
	}
}

// countUntil returns the number of operations due in [from, to). It fails if a due time is before from or out of order.
func countUntil(t *testing.T, s *Schedule, from, to time.Duration) (n int) {
	t.Helper()
	previousDue := from
	for due := s.Next(); due < to; due = s.Next() {
		if due < previousDue {
			t.Fatalf("due time %v is earlier than the previous one, %v", due, previousDue)
		}
		previousDue = due
		n++
	}
	return n
}

func TestStepScheduleRunsStepsInOrder(t *testing.T) {
	s := scheduleFromOptions(Options{
		Schedule: ScheduleStep,
		Steps: []Step{
			{100, time.Second}, {1000, 2 * time.Second}, {10, time.Second},
		},
	})
	for i, want := range []int{100, 1000, 1000, 10, 10, 10} { // the rate of the last step continues after that step ends
		got := 0
		for s.peek() < time.Duration(i+1)*time.Second {
			s.Next()
			got++
		}
		if got != want {
			t.Errorf("second %d: got %d operations, want %d", i, got, want)
		}
	}
}

// peek returns the next due time without advancing the schedule.
func (s *Schedule) peek() time.Duration {
	clone := *s
	return clone.Next()
}

// The rate of a ramp changes linearly, so the number of operations due by time t equals the area under the rate curve.
func TestRampIsLinear(t *testing.T) {
	for _, c := range []struct{ from, to float64 }{{100, 5000}, {5000, 100}, {1000, 1000}, {0.5, 2000}} {
		o := Options{Schedule: ScheduleRamp, Rate: c.from, RampTo: c.to, Duration: 10 * time.Second}
		s := scheduleFromOptions(o)
		n := 0.0
		for due := s.Next(); due < 12*time.Second; due = s.Next() {
			dueSeconds := due.Seconds()
			area := c.from*dueSeconds + (c.to-c.from)/10*dueSeconds*dueSeconds/2
			if dueSeconds > 10 {
				area = (c.from+c.to)/2*10 + c.to*(dueSeconds-10)
			}
			if math.Abs(area-n) > 0.001 {
				t.Fatalf("ramp from %v/s to %v/s: got %v operations due before %v, want %v", c.from,
					c.to, n, due, area)
			}
			n++
		}
		if want := (c.from+c.to)/2*10 + 2*c.to; math.Abs(n-want) > 1 {
			t.Errorf("ramp from %v/s to %v/s: got %v operations, want %v", c.from, c.to, n, want)
		}
	}
}

func TestScheduleValidationErrors(t *testing.T) {
	second := time.Second
	for _, c := range []struct {
		opts Options
		want string // empty if the options are valid
	}{
		{Options{Schedule: ScheduleStep}, "Steps: 0 given"},
		{Options{Schedule: ScheduleStep, Steps: []Step{{1, second}}, Rate: 5}, "Rate = 5/s"},
		{Options{Schedule: ScheduleStep, Steps: []Step{{1, second}}, Duration: 2 * second}, "Duration = 2s"},
		{Options{Schedule: ScheduleStep, Steps: []Step{{0, second}}}, "Steps[0].Rate = 0/s"},
		{Options{Schedule: ScheduleStep, Steps: []Step{{5, -second}, {5, 3 * second}}}, "Steps[0].For = -1s"},
		{Options{Schedule: ScheduleStep, Steps: []Step{{5, second}}, Closed: true}, "with Closed"},
		{Options{Schedule: ScheduleRamp, RampTo: 5}, "Duration = 0s"},
		{Options{Schedule: ScheduleRamp, RampTo: math.NaN(), Duration: second}, "RampTo = NaN/s"},
		{Options{Schedule: ScheduleRamp, RampTo: 5, Duration: second, Spacing: "step"}, `Spacing = "step"`},
		{Options{RampTo: 5}, "RampTo = 5/s"},
		{Options{Steps: []Step{{5, second}}}, "Steps: 1 given"},
		{Options{Spacing: SchedulePoisson}, `Spacing = "poisson"`},
		{Options{Schedule: ScheduleStep, Steps: []Step{{1, second}, {2, second}}}, ""},
		{Options{Schedule: ScheduleRamp, RampTo: 5, Duration: second, Spacing: SchedulePoisson}, ""},
	} {
		err := c.opts.WithDefaults().Validate()
		if (err == nil) != (c.want == "") || (err != nil && !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%+v: got %v, want %q", c.opts, err, c.want)
		}
	}
}
