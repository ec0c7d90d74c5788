package relay

import (
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The relay runs without a garbage collector, so a sleep must not allocate.
func TestSleeperReachesEachDeadlineWithoutAllocating(t *testing.T) {
	timer, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Close(timer) }()

	s := newSleeper(time.Now())
	files := []unix.PollFd{{Fd: int32(timer), Events: unix.POLLIN}}
	allocations := testing.AllocsPerRun(20, func() {
		for until := s.now() + time.Millisecond; s.now() < until; {
			if ready := s.wait(files, until); ready != 0 {
				t.Fatalf("got a ready file at %v, want only the timer", ready)
			}
		}
	})
	if allocations != 0 {
		t.Errorf("got %v allocations per deadline, want 0", allocations)
	}
}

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
