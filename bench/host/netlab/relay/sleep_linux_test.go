package relay

import (
	"testing"
	"time"
)

// A sleeper estimates how late the operating system wakes it. learn records the lateness of one wake-up.
func TestSleeperEstimatesWakeupLatency(t *testing.T) {
	s := &sleeper{}
	for i := range 1000 { // wake-ups that are 30 to 50 µs late
		s.learn(30*time.Microsecond + time.Duration(i%21)*time.Microsecond)
	}
	if s.medianLate < 38*time.Microsecond || s.medianLate > 42*time.Microsecond {
		t.Errorf("median lateness: got %v, want about 40 µs", s.medianLate)
	}
	if s.minLate < 30*time.Microsecond || s.minLate > 32*time.Microsecond {
		t.Errorf("minimum lateness: got %v, want 30 to 32 µs", s.minLate)
	}

	s.learn(time.Microsecond)
	if s.minLate != time.Microsecond {
		t.Errorf("minimum lateness: got %v, want 1 µs", s.minLate)
	}

	for range 10_000 { // long delays, as if another process occupied the CPU
		s.learn(time.Second)
	}
	if s.medianLate != lateMax || s.minLate != lateMax {
		t.Errorf("got median lateness %v and minimum lateness %v, want both capped at %v", s.medianLate, s.minLate, lateMax)
	}
}
