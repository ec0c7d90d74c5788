package sim

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/raft/simworld"
)

// checkHistory checks the client history for linearizability, key by key. Registers are checked with Porcupine.
// Counters have their own exact check, which also detects duplicate execution.
//
// The benchmark's history checker (package check) is not used here. It retains failed CAS operations that only an
// unobserved write can explain, and therefore reaches its memory limit on runs with many crashes, such as seed 2077.
func checkHistory(ops []*op) (simworld.Rule, error) {
	byKey := map[int][]*op{}
	keys := 0
	for _, o := range ops {
		byKey[o.key] = append(byKey[o.key], o)
		keys = max(keys, o.key+1)
	}

	for key := range keys {
		r, err := simworld.RuleOnce, error(nil)
		if isCounter(key) {
			err = checkCounter(byKey[key])
		} else {
			r, err = simworld.RuleLinearizable, checkRegister(byKey[key], linearizeTimeout)
		}
		if err != nil {
			return r, fmt.Errorf("key %d: %w", key, err)
		}
	}

	return "", nil
}

// linearizeTimeout limits the wall time per key. A timeout counts as a failure.
const linearizeTimeout = 20 * time.Second

// registerInput is the input of one operation on a register.
type registerInput struct {
	kind       opKind
	value, old int64
}

// register is the model of a key with get, set and CAS.
func register(initial int64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, input, output any) (bool, any) {
			in, _ := input.(registerInput)
			value, _ := state.(int64)
			got, _ := output.(int64)
			switch in.kind {
			case opSet:
				return true, in.value
			case opCAS:
				if got == 1 {
					return value == in.old, in.value
				}
				return value != in.old, state
			default:
				return got == value, state
			}
		},
	}
}

// checkRegister checks one register with Porcupine. Values are unique, so a write with an unknown outcome must have
// taken effect by the time its value was first observed. If no operation observed the value, the write is omitted,
// together with the failed CAS operations that it might have caused.
func checkRegister(ops []*op, timeout time.Duration) error {
	seen := firstSeen(ops)
	unseenFrom := time.Duration(math.MaxInt64)
	for _, o := range ops {
		if _, was := seen[o.value]; o.writes() && o.result == unknown && !was {
			unseenFrom = min(unseenFrom, o.call)
		}
	}

	var all []porcupine.Operation
	for _, o := range ops {
		back := o.back
		got := o.got
		switch {
		case o.result == failed, o.result == unknown && !o.writes():
			continue
		case o.result == unknown:
			at, was := seen[o.value]
			if !was {
				continue
			}
			back = max(at, o.call)
			got = 1
		case o.kind == opCAS && o.got == 0 && o.back >= unseenFrom:
			continue
		}

		all = append(all, porcupine.Operation{
			Input:  registerInput{o.kind, o.value, o.old},
			Output: got,
			Call:   int64(o.call),
			Return: int64(back),
		})
	}

	return linearize(all, timeout)
}

// firstSeen returns, for each value, the earliest return time of an operation that observed it.
func firstSeen(ops []*op) map[int64]time.Duration {
	seen := map[int64]time.Duration{}
	for _, o := range ops {
		value := int64(missing)
		switch {
		case o.result != ok:
		case o.kind == opGet:
			value = o.got
		case o.kind == opCAS && o.got == 1:
			value = o.old
		}
		if at, was := seen[value]; value != missing && (!was || o.back < at) {
			seen[value] = o.back
		}
	}

	// If the new value of a CAS was observed, the CAS had observed its old value by then. Values only increase, so one
	// backward pass is enough.
	for _, o := range slices.Backward(ops) {
		at, was := seen[o.value]
		if o.kind != opCAS || o.result != unknown || !was {
			continue
		}
		if other, also := seen[o.old]; !also || at < other {
			seen[o.old] = at
		}
	}
	return seen
}

// linearize checks the operations with Porcupine in segments. Each segment ends at an operation that overlaps no other,
// where the value is known.
func linearize(ops []porcupine.Operation, timeout time.Duration) error {
	slices.SortFunc(ops, func(a, b porcupine.Operation) int {
		return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.Return, b.Return))
	})
	initial := int64(missing)
	for len(ops) > 0 {
		n := cut(ops)
		switch porcupine.CheckOperationsTimeout(register(initial), slices.Clone(ops[:n]), timeout) {
		case porcupine.Illegal:
			return fmt.Errorf("%d operations from %v on are not linearizable", n, time.Duration(ops[0].Call))
		case porcupine.Unknown:
			return fmt.Errorf("the linearizability check of %d operations from %v on timed out after %v", n,
				time.Duration(ops[0].Call), timeout)
		case porcupine.Ok:
		}
		initial = valueAfter(ops[n-1])
		ops = ops[n:]
	}

	return nil
}

// segmentOpsMin is the minimum number of operations in a segment.
const segmentOpsMin = 32

// cut returns the length of the first segment, which ends with an operation that overlaps no other and determines the
// value. If there is no such operation, it returns len(ops).
func cut(ops []porcupine.Operation) int {
	ended := int64(math.MinInt64)
	for i := range ops {
		alone := ops[i].Call > ended && (i+1 == len(ops) || ops[i].Return < ops[i+1].Call)
		in, _ := ops[i].Input.(registerInput)
		tells := in.kind != opCAS || ops[i].Output == int64(1)
		if alone && tells && i+1 >= segmentOpsMin {
			return i + 1
		}
		ended = max(ended, ops[i].Return)
	}
	return len(ops)
}

// valueAfter returns the register's value after the last operation of a segment. It is unused for the final segment.
func valueAfter(o porcupine.Operation) int64 {
	in, _ := o.Input.(registerInput)
	if in.kind == opGet {
		got, _ := o.Output.(int64)
		return got
	}
	return in.value
}

// checkCounter checks a key that is only incremented and read. Each counter value must be returned by at most one
// increment, and the values must follow real-time order. Each value that no increment returned must be explained by a
// separate increment with an unknown outcome, invoked before any client observed that value or a higher one.
func checkCounter(ops []*op) error {
	var known, unsure []*op
	highest := int64(0)
	for _, o := range ops {
		switch {
		case o.result == ok:
			o.got = max(o.got, 0) // a missing key counts as 0
			known = append(known, o)
			highest = max(highest, o.got)
		case o.result == unknown && o.kind == opIncr:
			unsure = append(unsure, o)
		}
	}

	told := map[int64]int{}
	for _, o := range known {
		if o.kind != opIncr {
			continue
		}
		if other, twice := told[o.got]; twice {
			return fmt.Errorf("operations %d and %d both counted to %d", other, o.id, o.got)
		}
		told[o.got] = o.id
	}

	if err := checkCountOrder(known); err != nil {
		return err
	}

	slices.SortFunc(unsure, func(a, b *op) int { return cmp.Compare(a.call, b.call) })
	latest := latestCall(known, highest)
	used := 0
	for count := int64(1); count <= highest; count++ {
		if _, was := told[count]; was {
			continue
		}
		if used == len(unsure) || unsure[used].call > latest[count] {
			return fmt.Errorf("a client saw the count %d, which no increment can have produced: %d of %d increments have an "+
				"unknown outcome",
				count, len(unsure), len(ops))
		}
		used++
	}

	return nil
}

// latestCall returns, for each count, an upper bound on the invocation time of the increment that produced it. The
// bound is the earliest return time of an operation that observed this count or a higher one.
func latestCall(known []*op, highest int64) []time.Duration {
	latest := make([]time.Duration, highest+2)
	for i := range latest {
		latest[i] = math.MaxInt64
	}
	for _, o := range known {
		latest[o.got] = min(latest[o.got], o.back)
	}
	for i := highest - 1; i >= 0; i-- {
		latest[i] = min(latest[i], latest[i+1])
	}
	return latest
}

// checkCountOrder checks that an operation invoked after another one returned observes no lower count. An increment
// must observe a higher count.
func checkCountOrder(known []*op) error {
	byBack := slices.Clone(known)
	slices.SortFunc(byBack, func(a, b *op) int { return cmp.Compare(a.back, b.back) })
	byCall := slices.Clone(known)
	slices.SortFunc(byCall, func(a, b *op) int { return cmp.Compare(a.call, b.call) })
	ended := 0
	highest := int64(0)
	which := -1
	for _, o := range byCall {
		for ended < len(byBack) && byBack[ended].back < o.call {
			if byBack[ended].got > highest {
				highest = byBack[ended].got
				which = byBack[ended].id
			}
			ended++
		}
		if o.got < highest || (o.kind == opIncr && o.got == highest) {
			return fmt.Errorf("operation %d has %d, after operation %d had %d", o.id, o.got, which, highest)
		}
	}

	return nil
}
