package race

import "testing"

// Pick returns raced if the race detector is enabled, and full otherwise. CI runs each test in both modes, so use Pick
// to reduce iteration counts or sizes that only repeat the same concurrent code paths.
func Pick[T any](full, raced T) T {
	if Enabled {
		return raced
	}
	return full
}

// SkipSequential skips an expensive test under the race detector. Use it only if the test has one goroutine, or if
// cheaper tests cover all of its concurrent code.
func SkipSequential(tb testing.TB) {
	tb.Helper()
	if Enabled {
		tb.Skip("adds no concurrent code path; runs without the race detector")
	}
}

// WALPrimeBytes returns wal_prime_bytes for a test's nodes: the default, or 1 MiB under the race detector, where the
// default costs about 4 s of CPU time per start.
func WALPrimeBytes() int { return Pick(0, 1<<20) }
