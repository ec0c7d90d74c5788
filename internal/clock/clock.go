package clock

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/invariant"
)

// Clock reads the host's monotonic clock: nanoseconds since an origin that all processes on the host share until it
// reboots. Call [New] once per process. Reading the clock needs no system call.
type Clock struct {
	start time.Time     // carries the process's monotonic reading
	base  time.Duration // the host's clock reading that corresponds to start
	bound time.Duration // maximum error of base
}

// New calibrates the process's monotonic clock against the host's. It times several reads of the host's clock and keeps
// the fastest. The error is at most half the duration of that read: well under a microsecond on an idle host.
func New() Clock {
	const attempts = 16
	var best Clock
	width := time.Duration(1<<63 - 1)
	for range attempts {
		before := time.Now()
		machine := machineMonotonic()
		took := time.Since(before)
		if took < width {
			width = took
			best = Clock{start: before.Add(took / 2), base: machine, bound: (took + 1) / 2}
		}
	}
	return best
}

// Error returns the maximum offset from the host's clock, as measured by New. The clocks of two processes differ by at
// most the sum of their errors.
func (c Clock) Error() time.Duration { return c.bound }

// Now reads the host's monotonic clock.
func (c Clock) Now() time.Duration { return c.base + time.Since(c.start) }

// At converts t, which must carry a monotonic reading, to a reading of this clock.
func (c Clock) At(t time.Time) time.Duration { return c.base + t.Sub(c.start) }

// Time is the inverse of At.
func (c Clock) Time(d time.Duration) time.Time { return c.start.Add(d - c.base) }

func machineMonotonic() time.Duration {
	var ts unix.Timespec
	if err := unix.ClockGettime(monotonicClockID, &ts); err != nil {
		invariant.Check(false, "read clock %d: %v", monotonicClockID, err)
	}
	return time.Duration(ts.Nano())
}
