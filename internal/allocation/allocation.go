package allocation

import (
	"runtime"
	"runtime/metrics"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
)

// Slack is the number of bytes that a decoder may allocate beyond twice its input size, for buffers, errors and small
// tables.
const Slack = 64 << 10

// AtMost calls f, and fails the test if f allocates more than limit bytes in total, including garbage. It repeats a
// measurement that exceeds the limit, so that allocations by other goroutines are not attributed to f.
func AtMost(t testing.TB, limit int, f func()) {
	t.Helper()
	if race.Enabled {
		f()
		return
	}
	if approximate(f)+unflushedBytes <= uint64(limit) {
		return
	}

	least := exact(f)
	for range 4 {
		if least <= uint64(limit) {
			return
		}
		least = min(least, exact(f))
	}

	if least > uint64(limit) {
		t.Errorf("%d bytes allocated, at most %d", least, limit)
	}
}

// unflushedBytes bounds the size of the small allocations that the runtime metrics do not include yet: one span for
// each size class that a decoder uses.
const unflushedBytes = 32 << 10

// approximate returns the bytes that f allocated, except for uncounted small objects. It does not stop the world.
func approximate(f func()) uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	before := sample[0].Value.Uint64()
	f()
	metrics.Read(sample)
	return sample[0].Value.Uint64() - before
}

// exact returns the bytes allocated while f ran. It stops the world twice.
func exact(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}
