package wire

import (
	"math"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/sleep"
)

// sleeper waits for files and deadlines on a dedicated thread, as precisely as the host allows.
//
// An idle CPU takes tens of microseconds to wake up. The sleeper estimates that latency, wakes earlier by as much, and
// spins for the remaining time.
type sleeper struct {
	began      time.Time
	medianLate time.Duration // running estimate of the median wake-up latency
	minLate    time.Duration // recent minimum of the wake-up latency
	returned   time.Duration // when it last yielded to Go's scheduler
	timeout    unix.Timespec
}

const (
	lateMax    = 100 * time.Microsecond // a longer latency comes from CPU contention
	medianStep = 500 * time.Nanosecond
	minStep    = 50 * time.Nanosecond // per sleep, so that an old minimum expires
)

// The runtime's sysmon preempts a goroutine that has not yielded for 10 ms. After that, each sleep loses the
// goroutine's P and wakes sysmon, which doubles the CPU time. The sleeper therefore yields earlier, and splits long
// sleeps unless they have no deadline.
//
// Note: raw system calls, which bypass the runtime, would also work, but require package unsafe.
const (
	stuckAfter = 9 * time.Millisecond
	napMax     = 5 * time.Millisecond
	never      = time.Duration(math.MaxInt64) // no deadline
)

// newSleeper returns a sleeper for the calling goroutine, and locks the goroutine to its thread.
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

// wait returns when a file is ready or the deadline is reached, or spuriously. It returns a time by which the files had
// become ready, or 0 if none is ready.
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
	case err != nil: // interrupted by a signal
	case n > 0:
		return max(began, woke-s.minLate)
	case nap > 0:
		s.learn(woke - began - nap)
	}
	return 0
}

// learn updates the estimates with the wake-up latency of one sleep.
func (s *sleeper) learn(late time.Duration) {
	s.minLate = min(s.minLate+minStep, late, lateMax)
	if late > s.medianLate {
		s.medianLate = min(s.medianLate+medianStep, lateMax)
	} else {
		s.medianLate = max(s.medianLate-medianStep, 0)
	}
}

// yield yields to the scheduler, which may move the goroutine to another thread.
func (s *sleeper) yield() {
	runtime.UnlockOSThread()
	runtime.Gosched()
	runtime.LockOSThread()
	punctual()
}
