package eviction

import (
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/loadgen"
)

// RemoveEvicted finds up to limit keys that were absent after they had existed, and returns their number. It
// removes the operations that show their absence, or all operations of a counter or a key that stayed absent. It
// also removes every refused CAS, whose reply does not tell whether the key was absent, and counts its key.
func RemoveEvicted(h *check.History, limit int64) (keys int64) {
	_, keys = removeEvicted(h, limit)
	return keys
}

// removeEvicted also returns the number of keys that count against the limit.
func removeEvicted(h *check.History, limit int64) (absent, keys int64) {
	if limit <= 0 {
		return 0, 0
	}

	created := map[string]time.Duration{} // the first reply that shows that the key exists
	counters := map[string]bool{}
	for _, op := range h.Ops {
		hit := op.Kind == loadgen.Get && op.Value != ""
		exists := op.Outcome == loadgen.OK && (op.Kind == loadgen.Set || op.Kind == loadgen.Incr || hit)
		if at, ok := created[op.Key]; exists && (!ok || op.Done < at) {
			created[op.Key] = op.Done
		}
		if op.Kind == loadgen.Incr {
			counters[op.Key] = true
		}
	}

	whole := map[string]bool{} // for each evicted key, whether all its operations are removed
	for _, op := range h.Ops {
		at, written := created[op.Key]
		all, known := whole[op.Key]
		if written && showsAbsence(op) && op.Sent >= at && (known || int64(len(whole)) < limit) {
			whole[op.Key] = all || op.Final || counters[op.Key]
		}
	}

	unverified := map[string]bool{}
	h.Ops = slices.DeleteFunc(h.Ops, func(op check.Op) bool {
		all, evicted := whole[op.Key]
		refused := op.Kind == loadgen.CAS && op.Outcome == loadgen.OK && !op.Swapped
		if evicted || refused {
			unverified[op.Key] = true
		}
		return all || refused || (evicted && showsAbsence(op))
	})
	return int64(len(whole)), int64(len(unverified))
}

// showsAbsence reports whether op is a read that missed, or an increment that created its counter.
func showsAbsence(op check.Op) bool {
	return op.Outcome == loadgen.OK &&
		((op.Kind == loadgen.Get && op.Value == "") || (op.Kind == loadgen.Incr && op.Value == "1"))
}
