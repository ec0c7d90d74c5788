package exchange

import (
	"runtime"
	"time"

	"github.com/raftmark/raftmark/internal/sleep"
)

// newSleeper returns a sleep function with microsecond precision. It locks the goroutine to its thread until release is
// called. Go's timers can fire a millisecond late, which is a whole heartbeat interval.
func newSleeper() (sleepUntil func(start time.Time, at time.Duration), release func()) {
	runtime.LockOSThread()
	_ = sleep.SetSlack(time.Nanosecond) // a failure only increases the measured send lag
	sleepUntil = func(start time.Time, at time.Duration) {
		for left := at - time.Since(start); left > 0; left = at - time.Since(start) {
			sleep.For(left)
		}
	}
	return sleepUntil, func() {
		_ = sleep.SetSlack(0)
		runtime.UnlockOSThread()
	}
}
