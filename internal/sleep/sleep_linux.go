package sleep

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/clock"
)

// Margin is how late a runtime timer can fire. To wake on time, a caller must sleep through the final Margin of a wait
// with [For].
const Margin = 1500 * time.Microsecond

// For sleeps for d. It makes no system call if d is not positive.
func For(d time.Duration) {
	if d > 0 {
		ts := unix.NsecToTimespec(int64(d))
		_ = unix.Nanosleep(&ts, nil)
	}
}

// NewPacer tunes the calling thread for precise wake-ups. It returns two functions: until sleeps until the given clock
// reading, and release restores the thread's settings.
//
// Reading a timerfd through the runtime's poller is neither cheaper nor more precise.
func NewPacer(clk clock.Clock) (until func(time.Duration), release func()) {
	slack, err := Slack()
	if err != nil {
		slack = 50 * time.Microsecond // the kernel's default
	}
	_ = SetSlack(time.Nanosecond) // best effort; the caller measures any late wake-ups
	restoreSlice := ShortSlice()

	until = (&punctual{now: clk.Now, sleep: sleepUntil}).until
	release = func() {
		restoreSlice()
		_ = SetSlack(slack)
	}
	return until, release
}

const (
	// Shorter sleeps are too frequent for busy-waiting, which would take CPU time from a cluster on the same host.
	leadSleepMin = 400 * time.Microsecond
	leadMax      = 100 * time.Microsecond
	leadStep     = 500 * time.Nanosecond
)

// punctual ends a sleep early by the usual lateness of a wake-up, and busy-waits for the few microseconds that remain.
type punctual struct {
	now   func() time.Duration
	sleep func(until time.Duration)
	lead  time.Duration // follows the p80 of the lateness
}

func (p *punctual) until(at time.Duration) {
	if at-p.now() < leadSleepMin {
		p.sleep(at)
		return
	}

	p.sleep(at - p.lead)
	now := p.now()
	switch {
	case now > at:
		p.lead = min(p.lead+4*leadStep, leadMax)
	case at-now <= leadMax: // otherwise, a signal has ended the sleep
		p.lead = max(p.lead-leadStep, 0)
		for now < at {
			now = p.now()
		}
	}
}

func sleepUntil(at time.Duration) {
	ts := unix.NsecToTimespec(int64(at)) // clock.Clock also uses CLOCK_MONOTONIC
	_ = unix.ClockNanosleep(unix.CLOCK_MONOTONIC, unix.TIMER_ABSTIME, &ts, nil)
}

// Slack returns the timer slack of the calling thread. Some sandboxes do not support it.
func Slack() (time.Duration, error) {
	ns, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	return time.Duration(ns), err
}

// SetSlack sets how late the timers of the calling thread may fire. Zero restores the thread's default.
func SetSlack(d time.Duration) error { return unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(d), 0, 0, 0) }

// sliceWanted is the shortest time slice that Linux grants.
const sliceWanted = 100 * time.Microsecond

// ShortSlice requests short time slices for the calling thread. Since Linux 6.12, such a thread preempts a running
// thread that has a longer slice. Older kernels ignore the request.
func ShortSlice() (restore func()) {
	attributes, err := unix.SchedGetAttr(0, 0)
	if err != nil || attributes.Policy != unix.SCHED_NORMAL {
		return func() {}
	}
	before := *attributes
	attributes.Runtime = uint64(sliceWanted)
	_ = unix.SchedSetAttr(0, attributes, 0)
	return func() { _ = unix.SchedSetAttr(0, &before, 0) }
}
