package check

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/loadgen"
)

// value describes the interval in which a register held one value. The write and the reads of that value must take
// effect with no other write in between.
type value struct {
	written int64 // call time of the write
	ended   int64 // earliest return time of the write and its reads
	called  int64 // latest call time of the write and its reads
}

// spans reports whether the register must hold the value throughout the interval [v.ended, v.called]. Otherwise the
// write and its reads can all take effect at one instant in [v.called, v.ended].
func (v value) spans() bool { return v.ended < v.called }

// checkValues checks a register that has only reads and writes of unique values. ok is false for any other history.
//
// Two values conflict if each has an operation that returned before an operation of the other was called. The history
// is linearizable if no two values conflict and no value was read before it was written. Checking pairs is sufficient:
// in any longer cycle, the value with the earliest return conflicts with its predecessor (Gibbons and Korach, Testing
// Shared Memories, 1997). The cost therefore depends on the number of operations, not on their overlap. On a slow host
// all operations overlap, and a search over their possible orders would not finish.
func checkValues(ops []porcupine.Operation, initial string) (found porcupine.CheckResult, ok bool) {
	values := map[string]value{initial: {written: math.MinInt64, ended: math.MinInt64, called: math.MinInt64}}
	for _, op := range ops {
		a, _ := op.Input.(access)
		if a.kind == loadgen.Get {
			continue
		}
		if _, twice := values[a.value]; twice || a.kind != loadgen.Set {
			return porcupine.Unknown, false
		}
		values[a.value] = value{written: op.Call, ended: op.Return, called: op.Call}
	}
	for _, op := range ops {
		a, _ := op.Input.(access)
		if a.kind != loadgen.Get {
			continue
		}
		v, written := values[a.value]
		if !written || op.Return < v.written {
			return porcupine.Illegal, true
		}
		v.ended, v.called = min(v.ended, op.Return), max(v.called, op.Call)
		values[a.value] = v
	}
	if contradict(values) {
		return porcupine.Illegal, true
	}
	return porcupine.Ok, true
}

// contradict reports whether any two values conflict.
func contradict(values map[string]value) bool {
	var spans []value
	for _, v := range values {
		if v.spans() {
			spans = append(spans, v)
		}
	}
	slices.SortFunc(spans, func(a, b value) int { return cmp.Compare(a.ended, b.ended) })
	for i := 1; i < len(spans); i++ {
		if spans[i].ended < spans[i-1].called {
			return true
		}
	}
	for _, v := range values {
		if v.spans() {
			continue
		}
		// The spans are disjoint, so only the last one that began before v can extend past v.
		i := sort.Search(len(spans), func(i int) bool { return spans[i].ended >= v.called }) - 1
		if i >= 0 && v.ended < spans[i].called {
			return true
		}
	}
	return false
}
