package check

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// segmentOpsMin is the minimum number of operations per segment when a key's history is split into segments.
const segmentOpsMin = 64

// searchBytesMax bounds the memory of one search. At each forward step Porcupine caches one bit per operation of the
// segment, and it never evicts them, so a long unsuccessful search would exhaust memory.
const searchBytesMax = 256 << 20

// Result is the result of Linearizable.
type Result struct {
	Verdict Verdict `json:"verdict"`
	Ops     int64   `json:"ops"`     // successful reads, and successful or observed writes
	Checked int64   `json:"checked"` // the subset of Ops whose keys were checked completely
	Keys    int     `json:"keys"`
	// Violation describes a key that is not linearizable: that of Witness, or else the first in sorted order.
	Violation string `json:"violation,omitempty"`
	// Witness proves a violation. It is nil if no key was reduced to 16 operations within 10 s after the check.
	Witness *result.Witness `json:"witness,omitempty"`
}

// Linearizable checks every key, including its final read, as a register that is initially missing. INCR treats a
// missing key as 0. Failed writes never take effect. Writes with an unknown outcome may take effect at any time after
// they were sent. If the timeout expires or a key needs too much memory, the verdict is unknown, unless a violation was
// found.
//
// A register with unique values is checked directly if possible, and otherwise with Porcupine. Three reductions keep
// the search small without changing the verdict. First, an unknown write of a unique value must have taken effect
// before the first read of that value returned; an unknown write of a repeated value stays pending forever. Second, an
// unknown write that no operation observed is omitted, unless it is needed to explain a failed CAS comparison. Third,
// the history is split after any operation that overlaps no other on its key and determines the register's value.
func Linearizable(h *History, timeout time.Duration) Result { return linearizable(h, timeout, true) }

func linearizable(h *History, timeout time.Duration, wantWitness bool) Result {
	r := Result{Verdict: VerdictOK}
	deadline := time.Now().Add(timeout)
	groups := h.byKey()
	verdicts := make([]Verdict, len(groups))
	sizes := make([]int64, len(groups))
	var next atomic.Int64
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for at := next.Add(1) - 1; at < int64(len(groups)); at = next.Add(1) - 1 {
				verdicts[at], sizes[at] = checkOrder(groups[at], deadline)
			}
		})
	}

	workers.Wait()
	deadline = time.Now().Add(witnessLimit)
	for i, verdict := range verdicts {
		r.Keys++
		r.Ops += sizes[i]
		if verdict != VerdictUnknown {
			r.Checked += sizes[i]
		}

		r.Verdict = Worse(r.Verdict, verdict)
		if verdict != VerdictViolation || r.Witness != nil {
			continue
		}
		if wantWitness && h.Dropped == 0 && time.Now().Before(deadline) {
			r.Witness = explain(groups[i], deadline)
		}
		if r.Violation == "" || r.Witness != nil {
			r.Violation = fmt.Sprintf("key %s: no valid order of its %d operations", groups[i][0].Key, sizes[i])
		}
	}

	if h.Dropped > 0 {
		r.Verdict = VerdictUnknown // even after a violation, which a dropped write may explain
	}
	return r
}

// checkOrder checks one key for linearizability and returns the number of operations checked.
func checkOrder(ops []*Op, deadline time.Time) (Verdict, int64) {
	if isCounter(ops) {
		culprits, n := checkCounterOrder(ops)
		if culprits != nil {
			return VerdictViolation, n
		}
		return VerdictOK, n
	}

	if legalInSequence(ops) && time.Now().Before(deadline) {
		return VerdictOK, int64(len(ops))
	}
	if hasIncr(ops) {
		// INCR derives one value from another, so any unanswered write may be the source of any later value.
		all := registerOps(ops, nil, true)
		return checkRegister(all, deadline), int64(len(all))
	}

	seen, refused := observed(ops)
	constraining := registerOps(ops, seen, false)
	if !refused || time.Now().After(deadline) {
		return checkRegister(constraining, deadline), int64(len(constraining))
	}

	all := registerOps(ops, seen, true)
	verdict := verdictOf(checkValues(all, ""))
	if verdict == VerdictUnknown {
		verdict = checkRegister(constraining, deadline)
		if verdict == VerdictViolation && len(all) > len(constraining) {
			verdict = checkRegister(all, deadline)
		}
	}
	return verdict, int64(len(constraining))
}

// legalInSequence reports whether ops are successful GETs and SETs that never overlap, and each GET returns the latest
// value. That is true of most keys if a load has millions, and is decided without an allocation.
func legalInSequence(ops []*Op) bool {
	state := ""
	for i, op := range ops {
		switch {
		case op.Outcome != loadgen.OK || op.Done < op.Sent || (i > 0 && op.Sent <= ops[i-1].Done):
			return false
		case op.Kind == loadgen.Set:
			state = op.Value
		case op.Kind != loadgen.Get || op.Value != state:
			return false
		}
	}
	return true
}

// access is the input of one register operation. The model's state is the ID of the value, or "" if it is missing.
type access struct {
	kind       loadgen.OpKind
	value, old string
	answered   bool
	swapped    bool
}

func (a access) refused() bool { return a.kind == loadgen.CAS && a.answered && !a.swapped }

func verdictOf(found porcupine.CheckResult) Verdict {
	switch found {
	case porcupine.Ok:
		return VerdictOK
	case porcupine.Illegal:
		return VerdictViolation
	default:
		return VerdictUnknown
	}
}

// register returns the model of one key with the given initial value.
func register(initial string) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, input, _ any) (bool, any) {
			a, _ := input.(access)
			switch {
			case a.kind == loadgen.Set:
				return true, a.value
			case a.kind == loadgen.CAS && a.answered:
				if swaps := state == a.old; swaps != a.swapped {
					return false, state
				}
				return true, a.leaves(state)
			case a.kind == loadgen.CAS:
				return true, a.leaves(state)
			case a.kind == loadgen.Incr:
				next, isNumber := incremented(state)
				return !a.answered || (isNumber && next == a.value), next
			}

			return state == a.value, state
		},
	}
}

// leaves returns the state after a CAS.
func (a access) leaves(state any) any {
	if state == a.old {
		return a.value
	}
	return state
}

// incremented returns the state after an INCR, and false if INCR rejects the state and leaves it unchanged.
func incremented(state any) (any, bool) {
	text, _ := state.(string)
	n, err := strconv.ParseInt(cmp.Or(text, "0"), 10, 64)
	if err != nil || n == math.MaxInt64 {
		return state, false
	}
	return strconv.FormatInt(n+1, 10), true
}

// known returns the register's value after a, or false if that depends on the previous value.
func (a access) known() (value string, ok bool) {
	return a.value, a.kind == loadgen.Set || (a.answered && (a.kind != loadgen.CAS || a.swapped))
}

// repeatedValues returns the values that more than one write may have produced. The initial state counts as a write of
// "".
func repeatedValues(ops []*Op) map[string]bool {
	written := map[string]bool{"": true}
	repeated := map[string]bool{}
	for _, op := range ops {
		if op.mayHaveWritten() {
			if written[op.Value] {
				repeated[op.Value] = true
			}
			written[op.Value] = true
		}
	}
	return repeated
}

// observed returns, for each observed value, the time by which it must have been written. A value is observed by a read
// that returned it, or by a successful CAS that replaced it. An unanswered CAS also observes its old value if its new
// value was observed. A repeated value maps to Forever, because an observation does not identify the write. refused
// reports whether any CAS comparison failed.
func observed(ops []*Op) (seen map[string]time.Duration, refused bool) {
	seen = map[string]time.Duration{}
	repeated := repeatedValues(ops)
	earlier := func(value string, at time.Duration) bool {
		if repeated[value] {
			at = loadgen.Forever
		}
		if before, ok := seen[value]; ok && before <= at {
			return false
		}
		seen[value] = at
		return true
	}

	for _, op := range ops {
		switch {
		case op.Outcome != loadgen.OK:
		case op.Kind == loadgen.Get:
			earlier(op.Value, op.Done)
		case op.Kind == loadgen.CAS && op.Swapped:
			earlier(op.Old, op.Done)
		case op.Kind == loadgen.CAS:
			refused = true
		}
	}

	for changed := true; changed; {
		changed = false
		for _, op := range ops {
			if op.Kind == loadgen.CAS && op.Outcome == loadgen.Unknown {
				if at, ok := seen[op.Value]; ok && earlier(op.Old, at) {
					changed = true
				}
			}
		}
	}

	return seen, refused
}

// registerOps returns the operations of one key that constrain a register, in call order. If all is set, it includes
// unanswered writes whose values were never observed.
func registerOps(ops []*Op, seen map[string]time.Duration, all bool) []porcupine.Operation {
	var out []porcupine.Operation
	for _, op := range ops {
		done := op.Done
		switch {
		case op.Outcome == loadgen.OK:
		case op.mayHaveWritten():
			at, ok := seen[op.Value]
			switch {
			case ok:
				done = max(at, op.Sent) // the model rejects an observation before Sent
			case all:
				done = loadgen.Forever
			default:
				continue
			}
		default:
			continue
		}

		out = append(out, porcupine.Operation{
			Input: access{
				kind:     op.Kind,
				value:    op.Value,
				old:      op.Old,
				answered: op.Outcome == loadgen.OK,
				swapped:  op.Swapped,
			},
			Call:   int64(op.Sent),
			Return: int64(done),
		})
	}

	return out
}

// checkRegister checks the operations of one key, segment by segment.
func checkRegister(ops []porcupine.Operation, deadline time.Time) Verdict {
	initial := ""
	for len(ops) > 0 {
		n := cut(ops)
		left := time.Until(deadline)
		if left <= 0 {
			return VerdictUnknown
		}

		found := checkValues(ops[:n], initial)
		if found == porcupine.Unknown { // clone, because Porcupine sorts its input
			found = search(slices.Clone(ops[:n]), initial, left, searchBytesMax)
		}
		if found != porcupine.Ok {
			return verdictOf(found)
		}

		last, _ := ops[n-1].Input.(access)
		initial, _ = last.known() // cut guarantees a known value, except for the last segment
		ops = ops[n:]
	}

	return VerdictOK
}

// stepBytes is Porcupine's memory per forward step in addition to the bit set: headers, the state and a map entry.
const stepBytes = 160

// search runs Porcupine with time and memory limits.
//
// Porcupine has no memory limit of its own. Once the budget is spent, the model rejects every step, which stops the
// search quickly. The result is then reported as unknown.
func search(ops []porcupine.Operation, initial string, limit time.Duration, bytesMax int) porcupine.CheckResult {
	model := register(initial)
	step := model.Step
	var forward atomic.Int64
	stepsMax := int64(bytesMax / (len(ops)/8 + stepBytes))
	model.Step = func(state, input, output any) (bool, any) {
		if forward.Load() > stepsMax {
			return false, state
		}
		legal, next := step(state, input, output)
		if legal {
			forward.Add(1)
		}
		return legal, next
	}

	found := porcupine.CheckOperationsTimeout(model, ops, limit)
	if found == porcupine.Illegal && forward.Load() > stepsMax {
		return porcupine.Unknown
	}
	return found
}

// cut returns the length of the first segment. A segment ends with an operation that overlaps no other and determines
// the register's value, which becomes the initial value of the next segment. If there is no such operation, ops is one
// segment.
func cut(ops []porcupine.Operation) int {
	var ended int64 = -1 << 62 // latest return among the operations before i
	for i, op := range ops {
		alone := op.Call > ended && (i+1 == len(ops) || op.Return < ops[i+1].Call)
		if a, _ := op.Input.(access); alone && i+1 >= segmentOpsMin {
			if _, known := a.known(); known {
				return i + 1
			}
		}
		ended = max(ended, op.Return)
	}
	return len(ops)
}
