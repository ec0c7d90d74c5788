package sim

import (
	"strings"
	"testing"
	"time"
)

// timedOp returns an operation on key 1, a register, with start and end times in seconds. Key 0 is a counter.
func timedOp(kind opKind, start, end int, result outcome) *op {
	return &op{
		kind:   kind,
		key:    1,
		call:   time.Duration(start) * time.Second,
		back:   time.Duration(end) * time.Second,
		result: result,
		done:   true,
	}
}

func set(value int64, start, end int, result outcome) *op {
	o := timedOp(opSet, start, end, result)
	o.value = value
	return o
}

func get(value int64, start, end int) *op {
	o := timedOp(opGet, start, end, ok)
	o.got = value
	return o
}

func cas(old, value, swapped int64, start, end int, result outcome) *op {
	o := timedOp(opCAS, start, end, result)
	o.old = old
	o.value = value
	o.got = swapped
	return o
}

func incr(count int64, start, end int, result outcome) *op {
	o := timedOp(opIncr, start, end, result)
	o.key = 0
	o.got = count
	return o
}

// readCounter returns a read of the counter.
func readCounter(value int64, start, end int) *op {
	o := get(value, start, end)
	o.key = 0
	return o
}

// TestHistoryCheckersGiveExpectedVerdicts runs the history checkers on valid and invalid client histories. An "unknown"
// operation is one whose outcome the client never learned, so it may or may not have taken effect.
func TestHistoryCheckersGiveExpectedVerdicts(t *testing.T) {
	for _, c := range []struct {
		name    string
		ops     []*op
		wantErr bool
	}{
		{"empty history", nil, false},
		{"a write and its read", []*op{set(1, 0, 1, ok), get(1, 2, 3)}, false},
		{"a stale read", []*op{set(1, 0, 1, ok), set(2, 2, 3, ok), get(1, 4, 5)}, true},
		{"a read that overlaps the write", []*op{set(1, 0, 1, ok), set(2, 2, 6, ok), get(1, 4, 5)}, false},
		{"a read of the old value after a read of the new value",
			[]*op{set(1, 0, 1, ok), set(2, 2, 9, ok), get(2, 3, 4), get(1, 5, 6)}, true},
		{"a lost write", []*op{set(1, 0, 1, ok), get(missing, 2, 3)}, true},
		{"a read of a value that was never written", []*op{get(5, 2, 3)}, true},
		{"an unknown write that took effect late", []*op{set(1, 0, 1, unknown), get(missing, 2, 3), get(1, 4, 5)}, false},
		{"an unknown write without effect", []*op{set(1, 0, 1, unknown), get(missing, 2, 3)}, false},
		{"an unknown write that took effect twice",
			[]*op{set(1, 0, 1, unknown), get(1, 2, 3), set(2, 4, 5, ok), get(2, 6, 7), get(1, 8, 9)}, true},
		{"a failed write that took effect", []*op{set(1, 0, 1, failed), get(1, 2, 3)}, true},
		{"a read of a value before it is written", []*op{get(1, 0, 1), set(1, 2, 3, ok)}, true},
		{"a successful CAS", []*op{set(1, 0, 1, ok), cas(1, 2, 1, 2, 3, ok), get(2, 4, 5)}, false},
		{"a CAS that succeeds although the old value differs", []*op{set(1, 0, 1, ok), cas(7, 2, 1, 2, 3, ok)}, true},
		{"a CAS that fails although the old value matches", []*op{set(1, 0, 1, ok), cas(1, 2, 0, 2, 3, ok)}, true},
		{"two successful CAS operations on the same old value",
			[]*op{set(1, 0, 1, ok), cas(1, 2, 1, 2, 5, ok), cas(1, 3, 1, 2, 5, ok)}, true},
		{"a read explained by an unknown write and an unknown CAS",
			[]*op{set(1, 0, 1, unknown), cas(1, 2, 0, 2, 3, unknown), get(2, 4, 5)}, false},
		{"a failed CAS explained by an unknown write",
			[]*op{set(1, 0, 1, ok), set(2, 2, 3, unknown), cas(1, 3, 0, 4, 5, ok), set(4, 6, 7, ok), get(4, 8, 9)}, false},

		{"increments in order", []*op{incr(1, 0, 1, ok), incr(2, 2, 3, ok), readCounter(2, 4, 5)}, false},
		{"two increments return the same count", []*op{incr(1, 0, 1, ok), incr(1, 0, 1, ok)}, true},
		{"an increment applied twice", []*op{incr(1, 0, 1, ok), incr(3, 2, 3, ok)}, true},
		{"a skipped count explained by an unknown increment",
			[]*op{incr(1, 0, 1, ok), incr(0, 1, 2, unknown), incr(3, 4, 5, ok)}, false},
		{"an unknown increment starts too late to explain a skipped count",
			[]*op{incr(1, 0, 1, ok), incr(3, 2, 3, ok), incr(0, 4, 5, unknown)}, true},
		{"a failed increment cannot explain a skipped count",
			[]*op{incr(1, 0, 1, ok), incr(0, 1, 2, failed), incr(3, 4, 5, ok)}, true},
		{"increments out of real-time order", []*op{incr(2, 0, 1, ok), incr(1, 2, 3, ok)}, true},
		{"a stale counter read", []*op{incr(1, 0, 1, ok), incr(2, 2, 3, ok), readCounter(1, 4, 5)}, true},
		{"a counter read that includes a later increment", []*op{readCounter(1, 0, 1), incr(1, 2, 3, ok)}, true},
		{"a lost increment", []*op{incr(1, 0, 1, ok), readCounter(missing, 2, 3)}, true},
	} {
		_, err := checkHistory(c.ops)
		if (err != nil) != c.wantErr {
			t.Errorf("%s: got error %v, want an error: %v", c.name, err, c.wantErr)
		}
	}
}

// A linearizability check (Porcupine) that times out must not count as a pass.
func TestCheckerTimeoutIsNotAPass(t *testing.T) {
	var ops []*op
	for i := range int64(40) {
		ops = append(ops, set(i+1, 0, 100, ok), get(i+1, 0, 100))
	}
	ops = append(ops, get(1, 101, 102), get(2, 103, 104))
	if err := checkRegister(ops, time.Nanosecond); err == nil || !strings.Contains(err.Error(), "timed out") {
		t.Errorf("got %v, want a timeout error", err)
	}
}
