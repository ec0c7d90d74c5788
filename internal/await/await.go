package await

import (
	"context"
	"time"
)

// Every is the polling interval of [Until].
const Every = 40 * time.Millisecond

// Until polls the function done until it returns true. Until returns false if the time limit expires first, or an error
// if ctx is canceled.
func Until(ctx context.Context, limit time.Duration, done func() bool) (bool, error) {
	deadline := time.NewTimer(limit)
	defer deadline.Stop()

	tick := time.NewTicker(Every)
	defer tick.Stop()

	for {
		if done() {
			return true, nil
		}
		select {
		case <-ctx.Done():
			return false, context.Cause(ctx)
		case <-deadline.C:
			return false, nil
		case <-tick.C:
		}
	}
}

// Pause sleeps for d. It returns early with an error if ctx is done.
func Pause(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C:
		return nil
	}
}

// Expired reports whether ctx is done or past its deadline. Network calls have their own timers, so they can time out
// before ctx.Err reports the deadline.
func Expired(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ctx.Err() != nil || (ok && !time.Now().Before(deadline))
}
