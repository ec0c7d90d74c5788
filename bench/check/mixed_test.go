package check

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

// simulateMixed returns a linearizable history of n concurrent operations of the given kinds on one key, followed by a
// final read.
func simulateMixed(random *rand.Rand, n int, kinds ...loadgen.OpKind) []Op {
	type step struct {
		at time.Duration
		op *Op
	}
	ops := make([]Op, n+1)
	var steps []step

	for i := range n {
		op := &ops[i]
		sent := time.Duration(random.IntN(10 * n))
		latency := time.Duration(1 + random.IntN(40))
		*op = Op{
			Seq:  uint64(i),
			Kind: kinds[random.IntN(len(kinds))],
			Key:  "k",
			Sent: sent,
			Done: sent + latency,
		}

		at := sent + time.Duration(random.IntN(int(latency)+1))
		if op.Kind.Writes() {
			op.Outcome = []loadgen.Outcome{0, 0, 0, loadgen.Unknown, loadgen.Unknown, loadgen.Failed}[random.IntN(6)]
			if op.Outcome == loadgen.Unknown {
				at = sent + time.Duration(random.IntN(200))
			}
			if op.Outcome == loadgen.Failed || (op.Outcome == loadgen.Unknown && random.IntN(2) == 0) {
				at = loadgen.Forever // the write never takes effect
			}
		}
		if op.Kind == loadgen.Set || op.Kind == loadgen.CAS {
			op.Value = fmt.Sprint("v", i)
		}
		if op.Kind == loadgen.CAS {
			op.Old = fmt.Sprint("v", random.IntN(n)) // usually a mismatch, unless applyOp replaces it
		}
		if at != loadgen.Forever {
			steps = append(steps, step{at, op})
		}
	}

	end := time.Duration(10*n + 300)
	ops[n] = Op{Seq: uint64(n), Key: "k", Final: true, Sent: end, Done: end + 1}
	steps = append(steps, step{end, &ops[n]})
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	value := ""
	number := int64(0)
	for _, s := range steps {
		applyOp(s.op, random.IntN(2) == 0, &value, &number)
	}
	return ops
}

// applyOp executes op on the register *value or on the counter *number. If expectCurrent is set, a CAS expects the
// current value, so that it succeeds.
func applyOp(op *Op, expectCurrent bool, value *string, number *int64) {
	switch op.Kind {
	case loadgen.Set:
		*value = op.Value
	case loadgen.CAS:
		if expectCurrent && *value != "" {
			op.Old = *value
		}
		if op.Old == *value {
			op.Swapped = op.Outcome == loadgen.OK
			*value = op.Value
		}
	case loadgen.Incr:
		*number++
		*value = strconv.FormatInt(*number, 10)
		if op.Outcome == loadgen.OK {
			op.Value = *value
		}
	case loadgen.Get:
		op.Value = *value
	}
}

// workloadMixes returns the operation kinds of a CAS workload and of a counter workload.
func workloadMixes() map[string][]loadgen.OpKind {
	return map[string][]loadgen.OpKind{
		"cas":     {loadgen.Get, loadgen.Set, loadgen.CAS, loadgen.CAS},
		"counter": {loadgen.Incr, loadgen.Incr, loadgen.Get},
	}
}

func TestCorrectCASAndCountersPass(t *testing.T) {
	for name, kinds := range workloadMixes() {
		random := rand.New(rand.NewPCG(3, 3))
		swaps := 0
		mismatches := 0
		for round := range 300 {
			h := &History{Ops: simulateMixed(random, 2+random.IntN(120), kinds...)}
			if report := LostWrites(h); report.Verdict() != VerdictOK {
				t.Fatalf("%s, round %d: LostWrites returned %+v, want verdict ok", name, round, report)
			}
			if got := Linearizable(h, time.Minute); got.Verdict != VerdictOK || got.Checked != got.Ops {
				t.Fatalf("%s, round %d: Linearizable returned %+v, want verdict ok with all operations checked", name, round, got)
			}
			for _, op := range h.Ops {
				if op.Kind == loadgen.CAS && op.Outcome == loadgen.OK && op.Swapped {
					swaps++
				} else if op.Kind == loadgen.CAS && op.Outcome == loadgen.OK {
					mismatches++
				}
			}
		}

		if name == "cas" && (swaps < 1000 || mismatches < 1000) {
			t.Errorf("got %d successful and %d failed CAS comparisons, want at least 1000 of each", swaps, mismatches)
		}
	}
}

// counterModel is a Porcupine model of a counter. An INCR without a reply may or may not take effect.
func counterModel() porcupine.Model {
	nondeterministic := porcupine.NondeterministicModel{
		Init: func() []any { return []any{int64(0)} },
		Step: func(state, in, _ any) []any {
			n, _ := state.(int64)
			op, _ := in.(*Op)
			replyValue, ok := op.number()
			switch {
			case op.Kind == loadgen.Incr && op.Outcome == loadgen.Unknown:
				return []any{n, n + 1}
			case op.Kind == loadgen.Incr && ok && replyValue == n+1:
				return []any{n + 1}
			case op.Kind == loadgen.Get && ok && replyValue == n:
				return []any{n}
			}
			return nil
		},
	}
	return nondeterministic.ToModel()
}

// checkCounterByFullSearch checks a counter without optimizations: it runs Porcupine on all operations of the key, and
// treats INCRs without a reply as never returning.
func checkCounterByFullSearch(ops []Op) Verdict {
	var operations []porcupine.Operation
	for i := range ops {
		op := &ops[i]
		done := op.Done
		switch {
		case op.Outcome == loadgen.OK:
		case op.mayHaveWritten():
			done = loadgen.Forever
		default:
			continue
		}
		operations = append(operations, porcupine.Operation{Input: op, Call: int64(op.Sent), Return: int64(done)})
	}
	if porcupine.CheckOperations(counterModel(), operations) {
		return VerdictOK
	}
	return VerdictViolation
}

// The optimized check must agree with the full search on small, randomly falsified histories.
func TestOptimizedCheckMatchesFullSearchForCASAndCounters(t *testing.T) {
	for name, kinds := range workloadMixes() {
		random := rand.New(rand.NewPCG(4, 4))
		violations := 0
		rounds := race.Pick(1500, 200)
		for round := range rounds {
			ops := simulateMixed(random, 2+random.IntN(12), kinds...)
			for range random.IntN(3) {
				corruptReply(random, ops)
			}
			want := checkByFullSearch(ops)
			if isCounterOps(ops) {
				want = checkCounterByFullSearch(ops)
			}
			if got := Linearizable(&History{Ops: ops}, time.Minute); got.Verdict != want {
				t.Fatalf("%s: round %d: got %s, want %s for %+v", name, round, got.Verdict, want, ops)
			}
			if want == VerdictViolation {
				violations++
			}
		}

		if violations < rounds/10 || violations > rounds*9/10 {
			t.Errorf("%s: %d of %d histories were violations, want between 10 and 90 percent", name, violations, rounds)
		}
	}
}

func isCounterOps(ops []Op) bool {
	return slices.ContainsFunc(ops, func(op Op) bool { return op.Kind == loadgen.Incr })
}

// corruptReply changes the reply of one random operation, which may make the history non-linearizable.
func corruptReply(random *rand.Rand, ops []Op) {
	op := &ops[random.IntN(len(ops))]
	otherOp := &ops[random.IntN(len(ops))]
	switch {
	case op.Outcome != loadgen.OK:
	case op.Kind == loadgen.Get:
		op.Value = otherOp.Value
	case op.Kind == loadgen.Incr && otherOp.Value != "":
		op.Value = otherOp.Value
	case op.Kind == loadgen.CAS:
		op.Swapped = !op.Swapped
	}
}

func TestLostAndDoubledIncrementsAreFound(t *testing.T) {
	incr := func(n string, sent, done time.Duration, outcome loadgen.Outcome) Op {
		return Op{Kind: loadgen.Incr, Key: "k", Value: n, Sent: sent, Done: done, Outcome: outcome}
	}
	finalRead := func(n string) Op { return Op{Key: "k", Value: n, Sent: 100, Done: 101, Final: true} }

	for _, c := range []struct {
		name                     string
		ops                      []Op
		lost, phantom, checkable int64
		linearizable             Verdict
	}{
		{"all increments present", []Op{incr("1", 0, 1, 0), incr("2", 2, 3, 0), finalRead("2")}, 0, 0, 2, VerdictOK},
		{"one increment lost", []Op{incr("1", 0, 1, 0), incr("2", 2, 3, 0), finalRead("1")}, 1, 0, 2, VerdictViolation},
		{"all increments lost", []Op{incr("1", 0, 1, 0), incr("2", 2, 3, 0), finalRead("")}, 2, 0, 2, VerdictViolation},
		{"one increment applied twice", []Op{incr("1", 0, 1, 0), incr("3", 2, 3, 0), finalRead("3")}, 0, 1, 2,
			VerdictViolation},
		{"increment with unknown outcome applied", []Op{incr("1", 0, 1, 0), incr("", 2, 3, loadgen.Unknown), finalRead("2")},
			0,
			0, 0, VerdictOK},
		{"increment with unknown outcome not applied",
			[]Op{incr("1", 0, 1, 0), incr("", 2, 3, loadgen.Unknown), finalRead("1")},
			0, 0, 0, VerdictOK},
		{"increment with unknown outcome applied twice", []Op{
			incr("1", 0, 1, 0), incr("", 2, 3, loadgen.Unknown), finalRead("3"),
		}, 0, 1, 0, VerdictViolation},
		{"failed increment applied", []Op{incr("1", 0, 1, 0), incr("", 2, 3, loadgen.Failed), finalRead("2")}, 0, 1, 1,
			VerdictViolation},
		{"two increments return the same number", []Op{incr("1", 0, 1, 0), incr("1", 2, 3, 0), finalRead("2")}, 0, 0, 2,
			VerdictViolation},
		{"a later increment returns a lower number", []Op{incr("2", 0, 1, 0), incr("1", 2, 3, 0), finalRead("2")}, 0, 0, 2,
			VerdictViolation},
		{"increment observed before it was sent", []Op{
			incr("", 50, 60, loadgen.Unknown), incr("2", 2, 3, 0), finalRead("2"),
		}, 0, 0, 0, VerdictViolation},
		{"final value is not a number", []Op{incr("1", 0, 1, 0), finalRead("foreign")}, 0, 1, 1, VerdictViolation},
	} {
		h := &History{Ops: c.ops}
		if r := LostWrites(h); r.Lost != c.lost || r.Phantom != c.phantom || r.Checkable != c.checkable || r.Keys != 1 {
			t.Errorf("%s: got %+v, want %d lost, %d phantom and %d checkable writes", c.name, r, c.lost, c.phantom, c.checkable)
		}
		if got := Linearizable(h, time.Minute); got.Verdict != c.linearizable {
			t.Errorf("%s: got %s, want %s", c.name, got.Verdict, c.linearizable)
		}
	}
}

func TestMixedHistoryFileRoundTrip(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	for name, kinds := range workloadMixes() {
		h := &History{Ops: simulateMixed(random, 200, kinds...)}
		for i := range h.Ops {
			h.Ops[i].Sent, h.Ops[i].Done = h.Ops[i].Sent*time.Microsecond, h.Ops[i].Done*time.Microsecond
		}
		var file bytes.Buffer
		if err := h.Write(&file); err != nil {
			t.Fatal(err)
		}
		got, err := Read(&file, ReadLimits{})
		if err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(got, h) {
			t.Errorf("%s: the history changed in a write and read round trip", name)
		}
	}
}

func TestFailedCASRequiresInterveningWrite(t *testing.T) {
	write := func(value string, sent time.Duration, outcome loadgen.Outcome) Op {
		return Op{Kind: loadgen.Set, Key: "k", Value: value, Sent: sent, Done: sent + 1, Outcome: outcome}
	}
	cas := func(old, value string, sent time.Duration, outcome loadgen.Outcome, swapped bool) Op {
		return Op{
			Kind:    loadgen.CAS,
			Key:     "k",
			Old:     old,
			Value:   value,
			Sent:    sent,
			Done:    sent + 1,
			Outcome: outcome,
			Swapped: swapped,
		}
	}

	finalRead := func(value string) Op { return Op{Key: "k", Value: value, Sent: 100, Done: 101, Final: true} }
	for _, c := range []struct {
		name         string
		ops          []Op
		linearizable Verdict
		lost         int64
	}{
		{"no write in between", []Op{write("a", 0, 0), cas("a", "c", 4, 0, false), finalRead("a")}, VerdictViolation, 0},
		{"an unobserved write in between", []Op{
			write("a", 0, 0), write("b", 2, loadgen.Unknown), cas("a", "c", 4, 0, false), write("d", 6, 0), finalRead("d"),
		}, VerdictOK, 0},
		{"a later write cannot explain the failed comparison", []Op{
			write("a", 0, 0), cas("a", "c", 4, 0, false), write("b", 6, loadgen.Unknown), write("d", 8, 0), finalRead("d"),
		}, VerdictViolation, 0},
		{"a CAS without a reply is observed by the next CAS", []Op{
			write("a", 0, 0), cas("a", "b", 2, loadgen.Unknown, false), cas("b", "c", 4, 0, true), finalRead("c"),
		}, VerdictOK, 0},
		{"a CAS succeeds although its expected value was overwritten", []Op{
			write("a", 0, 0), write("b", 2, 0), cas("a", "c", 4, 0, true), finalRead("c"),
		}, VerdictViolation, 0},
		{"a successful CAS is lost", []Op{write("a", 0, 0), cas("a", "c", 4, 0, true), finalRead("a")}, VerdictViolation, 1},
		{"a CAS whose comparison failed is not a lost write", []Op{
			write("a", 0, 0), write("b", 2, 0), cas("a", "c", 4, 0, false), finalRead("b"),
		}, VerdictOK, 0},
	} {
		h := &History{Ops: c.ops}
		if got := Linearizable(h, time.Minute); got.Verdict != c.linearizable {
			t.Errorf("%s: got %s, want %s", c.name, got.Verdict, c.linearizable)
		}
		if got := LostWrites(h); got.Lost != c.lost || got.Phantom != 0 {
			t.Errorf("%s: got %+v, want %d lost writes and no phantom value", c.name, got, c.lost)
		}
	}
}
