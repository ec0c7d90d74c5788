package wire

import (
	"math"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/sleep"
)

// sleeper waits for files, and for instants, as punctually as the machine lets it, on a thread of its own.
//
// A processor that rests takes tens of microseconds to wake up, every time. So the sleeper learns how long that is,
// aims that much earlier, and looks at the clock for the rest.
type sleeper struct {
	began      time.Time
	medianLate time.Duration // how late it wakes up: the median, as far as it is known
	minLate    time.Duration // the same: the least of late
	returned   time.Duration // when it last went through Go's scheduler
	timeout    unix.Timespec
}

const (
	lateMax    = 100 * time.Microsecond // more than that is not a rest's, but somebody else's turn
	medianStep = 500 * time.Nanosecond
	minStep    = 50 * time.Nanosecond // by which it is forgotten
)

// The runtime's monitor takes a goroutine for stuck that has not gone through the scheduler for 10 ms. From then on
// each sleep costs the goroutine its place, and wakes the monitor up: twice the processor time in all. So the sleeper
// goes through the scheduler before, and takes long sleeps in parts, unless there is no end to them.
//
// Note: system calls that the runtime is not told of would do, too, and take package unsafe.
const (
	stuckAfter = 9 * time.Millisecond
	napMax     = 5 * time.Millisecond
	never      = time.Duration(math.MaxInt64) // an instant to wait for
)

// newSleeper makes the sleeper of the calling goroutine, which stays on its thread for good.
func newSleeper(began time.Time) *sleeper {
	runtime.LockOSThread()
	punctual()
	return &sleeper{began: began}
}

// punctual tunes the thread for precise wake-ups. If the kernel refuses, the report shows the lateness.
func punctual() {
	_ = sleep.SetSlack(time.Nanosecond)
	sleep.ShortSlice()
}

func (s *sleeper) now() time.Duration { return time.Since(s.began) }

// wait returns when a file is ready, at an instant, or for no reason. Ready files became so at the time that it
// returns, or before; 0: none is.
func (s *sleeper) wait(files []unix.PollFd, until time.Duration) (ready time.Duration) {
	began := s.now()
	nap := max(0, until-s.medianLate-began)
	if nap >= stuckAfter && until != never {
		nap = napMax
	}
	if nap < stuckAfter && began+nap-s.returned > stuckAfter {
		s.yield()
		s.returned = began
	}
	s.timeout = unix.NsecToTimespec(int64(nap))
	n, err := unix.Ppoll(files, &s.timeout, nil)
	woke := s.now()
	switch {
	case err != nil: // a signal
	case n > 0:
		return max(began, woke-s.minLate)
	case nap > 0:
		s.learn(woke - began - nap)
	}
	return 0
}

// learn takes note of how late a nap ended.
func (s *sleeper) learn(late time.Duration) {
	s.minLate = min(s.minLate+minStep, late, lateMax)
	if late > s.medianLate {
		s.medianLate = min(s.medianLate+medianStep, lateMax)
	} else {
		s.medianLate = max(s.medianLate-medianStep, 0)
	}
}

// yield goes through the scheduler, which may put the goroutine on another thread.
func (s *sleeper) yield() {
	runtime.UnlockOSThread()
	runtime.Gosched()
	runtime.LockOSThread()
	punctual()
}
