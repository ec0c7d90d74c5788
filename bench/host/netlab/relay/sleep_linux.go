package relay

import (
	"math"
	"runtime"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/sleep"
)

// sleeper waits for file descriptors and deadlines on a dedicated thread, as precisely as the host allows.
//
// An idle CPU takes tens of microseconds to wake up. The sleeper estimates that latency, wakes that much earlier, and
// spins for the remaining time.
type sleeper struct {
	began      time.Time
	medianLate time.Duration // running estimate of the median wake-up latency
	minLate    time.Duration // recent minimum of the wake-up latency
	returned   time.Duration // when the sleeper last yielded to Go's scheduler
	timeout    unix.Timespec
}

const (
	lateMax    = 100 * time.Microsecond // a longer latency comes from CPU contention
	medianStep = 500 * time.Nanosecond
	minStep    = 50 * time.Nanosecond // added to minLate per sleep, so that an old minimum expires
)

// The Go runtime's sysmon thread preempts a goroutine that has not yielded for 10 ms. After that, each sleep releases
// the goroutine's P and wakes sysmon, which doubles the CPU usage. The sleeper therefore yields before that limit, and
// splits long sleeps unless they have no deadline.
//
// Raw system calls, which bypass the runtime, would also work, but require package unsafe.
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

// punctual tunes the thread for precise wake-ups. Errors are ignored, because Report.Lateness shows their effect.
func punctual() {
	_ = sleep.SetSlack(time.Nanosecond)
	sleep.ShortSlice()
}

func (s *sleeper) now() time.Duration { return time.Since(s.began) }

// wait blocks until a file is ready or the deadline is reached, but may return early. It returns an estimate of when
// the files became ready, or 0 if none is ready.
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
