package allocation

import (
	"fmt"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
)

// errorRecorder is a testing.TB that records errors instead of failing.
type errorRecorder struct {
	testing.TB
	errors []string
}

func (r *errorRecorder) Helper() {}

func (r *errorRecorder) Errorf(format string, args ...any) {
	r.errors = append(r.errors, fmt.Sprintf(format, args...))
}

func TestAtMostDetectsExcessAllocation(t *testing.T) {
	if race.Enabled {
		t.Log("allocations are not counted under the race detector")
		return
	}

	var sink []byte
	for _, c := range []struct {
		name                      string
		size, limit               int
		smallObjects, wantFailure bool
	}{
		{"no allocation", 0, Slack, false, false},
		{"one large object", 1 << 20, Slack, false, true},
		{"one large object within its limit", 1 << 20, 1<<20 + Slack, false, false},
		{"many small objects", 100 << 10, Slack, true, true},
		{"small allocation", 1 << 10, 4 << 10, false, false},
		{"small allocations above a small limit", 16 << 10, 4 << 10, true, true},
	} {
		r := &errorRecorder{TB: t}
		AtMost(r, c.limit, func() {
			objectSize := c.size
			if c.smallObjects {
				objectSize = 64
			}
			for n := 0; n < c.size; n += objectSize {
				sink = make([]byte, objectSize)
			}
		})
		if failed := len(r.errors) > 0; failed != c.wantFailure {
			t.Errorf("%s: got errors %q from AtMost, want errors: %v", c.name, r.errors, c.wantFailure)
		}
	}
	_ = sink
}
