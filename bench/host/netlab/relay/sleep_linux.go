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
//
// Most sleeps end early, because a packet arrives. A timeout of ppoll would reprogram the CPU's timer before and after
// each of them, which is slow in a virtual machine. A timerfd stays set until the deadline changes.
type sleeper struct {
	began      time.Time
	medianLate time.Duration // running estimate of the median wake-up latency
	minLate    time.Duration // recent minimum of the wake-up latency
	returned   time.Duration // when the sleeper last yielded to Go's scheduler
	alarm      time.Duration // when the timerfd expires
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
	sleep.ShortSlice()
	return &sleeper{began: began}
}

func (s *sleeper) now() time.Duration { return time.Since(s.began) }

// wait blocks until a file is ready or the deadline is reached, but may return early. The last file is the sleeper's
// timerfd. wait returns an estimate of when the other files became ready, or 0 if none is ready.
func (s *sleeper) wait(files []unix.PollFd, until time.Duration) (ready time.Duration) {
	began := s.now()
	alarm := max(began, until-s.medianLate)
	if alarm-began >= stuckAfter && until != never {
		alarm = began + napMax
	}
	if until != never && alarm-s.returned > stuckAfter {
		s.yield()
		s.returned = began
	}

	timer := &files[len(files)-1]
	timer.Revents = 0
	var timeout *unix.Timespec
	switch {
	case until == never:
		files = files[:len(files)-1]
	case alarm == began || !s.setAlarm(int(timer.Fd), alarm):
		files = files[:len(files)-1]
		timeout = &unix.Timespec{}
	}

	n, err := unix.Ppoll(files, timeout, nil)
	woke := s.now()
	expired := timer.Revents != 0
	switch {
	case err != nil: // interrupted by a signal
	case expired && n == 1:
		s.learn(woke - alarm)
	case n > 0:
		return max(began, woke-s.minLate)
	}

	return 0
}

// setAlarm makes the timerfd expire at the given time, and clears an earlier expiration. If it returns false, the time
// has passed or the timer has failed, and the caller must not sleep.
func (s *sleeper) setAlarm(timer int, at time.Duration) bool {
	if at == s.alarm {
		return true
	}

	left := at - s.now()
	if left <= 0 || unix.TimerfdSettime(timer, 0, &unix.ItimerSpec{Value: unix.NsecToTimespec(int64(left))}, nil) != nil {
		return false
	}
	s.alarm = at
	return true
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
	sleep.ShortSlice()
}
