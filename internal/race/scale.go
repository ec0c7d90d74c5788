package race

import "testing"

// Pick returns reduced under the race detector and in the quick tier (-short), and full otherwise. CI also runs each
// test in full, so use Pick to reduce iteration counts or sizes that only repeat the same code paths. Call it only
// after the flags are parsed.
func Pick[T any](full, reduced T) T {
	if Enabled || testing.Short() {
		return reduced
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

// WALPrimeBytesSmall is wal_prime_bytes for nodes whose test does not depend on the default. The default costs about
// 1 s of CPU time per start with the expensive invariants, and 4 s under the race detector.
const WALPrimeBytesSmall = 1 << 20

// WALPrimeBytes returns wal_prime_bytes for tests that exercise the default. It returns zero, which selects the
// default, or [WALPrimeBytesSmall] if [Pick] reduces.
func WALPrimeBytes() int { return Pick(0, WALPrimeBytesSmall) }
