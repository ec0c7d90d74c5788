package poll

import (
	"testing"
	"time"
)

// timeout only ends a test that would hang. It is far above any wait on a busy host.
const timeout = time.Minute

// Until returns when ok reports true. After a minute, it fails the test with the description of the condition.
func Until(tb testing.TB, condition string, ok func() bool) {
	tb.Helper()
	for deadline := time.Now().Add(timeout); !ok(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			tb.Fatalf("timed out after %v waiting for: %s", timeout, condition)
		}
	}
}

// Longer is for an operation that takes a duration, and needs more of it on a slower host to produce a sample. It calls
// observe with first, and with four times as long until observe reports that it has the sample. The caller checks the
// sample afterwards, once: observe must not depend on whether the sample is correct.
func Longer(tb testing.TB, sample string, first time.Duration, observe func(time.Duration) bool) {
	tb.Helper()
	for duration := first; !observe(duration); duration *= 4 {
		if duration > timeout/4 {
			tb.Fatalf("an observation of %v did not yield %s", duration, sample)
		}
	}
}
