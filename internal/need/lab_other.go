//go:build !linux

package need

import "testing"

// Lab skips the test, because the network lab needs Linux.
func Lab(tb testing.TB) {
	tb.Helper()
	tb.Skip("the network lab needs Linux")
}
