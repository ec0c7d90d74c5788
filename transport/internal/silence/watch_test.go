package silence

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestFirstAnswerTakesARoundTrip uses a path whose round trip is longer than the timeout. The replies to the probes
// start late and then arrive regularly. When they stop, the timeout alone applies.
func TestFirstAnswerTakesARoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout, roundTrip, alive = 500 * time.Millisecond, 800 * time.Millisecond, 5 * time.Second
		begin := time.Now()
		answers := func() uint64 { return uint64(max(0, min(time.Since(begin), alive)-roundTrip) / (timeout / Looks)) }
		ended := make(chan time.Duration)
		defer Watch(timeout, roundTrip, Looks, answers, func() { ended <- time.Since(begin) })()
		if at := <-ended; at < alive || at > alive+timeout+timeout/Looks {
			t.Errorf("the connection was closed after %v, want within %v after %v", at, timeout, alive)
		}
	})
}
