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
