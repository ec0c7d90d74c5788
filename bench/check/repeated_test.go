package check

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

// referenceCheck checks the linearizability of one key by a full search, with a model that shares no code with the
// checker.
func referenceCheck(ops []Op) Verdict {
	model := porcupine.Model{
		Init: func() any { return "" },
		Step: func(state, input, _ any) (bool, any) {
			op, _ := input.(Op)
			oldValue, _ := state.(string)
			replayedOp := op
			newValue := applyToRegister(&replayedOp, oldValue)
			return op.Outcome != loadgen.OK || replayedOp == op, newValue
		},
	}

	var operations []porcupine.Operation
	for _, op := range ops {
		switch op.Outcome {
		case loadgen.OK:
			operations = append(operations, porcupine.Operation{Input: op, Call: int64(op.Sent), Return: int64(op.Done)})
		case loadgen.Unknown:
			operations = append(operations, porcupine.Operation{Input: op, Call: int64(op.Sent), Return: int64(loadgen.Forever)})
		}
	}

	if porcupine.CheckOperations(model, operations) {
		return VerdictOK
	}
	return VerdictViolation
}

// applyToRegister applies op to a register that holds value. It stores the reply in op and returns the new value.
func applyToRegister(op *Op, value string) string {
	switch op.Kind {
	case loadgen.Get:
		op.Value = value
	case loadgen.Set:
		value = op.Value
	case loadgen.CAS:
		op.Swapped = op.Old == value && op.Outcome == loadgen.OK
		if op.Old == value {
			value = op.Value
		}
	case loadgen.Incr:
		n, _ := strconv.Atoi(value)
		value = strconv.Itoa(n + 1)
		if op.Outcome == loadgen.OK {
			op.Value = value
		}
	}
	return value
}

// simulateRepeatedValues returns a linearizable history in which several writes have the same value. The values come
// from a small set, which may include the empty value of a missing key.
func simulateRepeatedValues(random *rand.Rand, n int, kinds []loadgen.OpKind) []Op {
	values := []string{"1", "2", "3", "", "4", "5", "6", "7", "8", "9"}[:2+random.IntN(9)]
	var ops []Op
	value := ""
	for i := range n {
		at := time.Duration(1000 + 10*i)
		op := Op{
			Seq:  uint64(i),
			Kind: kinds[random.IntN(len(kinds))],
			Key:  "k",
			Sent: at - time.Duration(random.IntN(12)),
			Done: at + time.Duration(random.IntN(12)),
		}
		if op.Kind == loadgen.Set || op.Kind == loadgen.CAS {
			op.Value = values[random.IntN(len(values))]
		}
		if op.Kind == loadgen.CAS {
			op.Old = []string{value, values[random.IntN(len(values))]}[random.IntN(2)]
		}
		if op.Kind.Writes() && random.IntN(n) < 4 {
			op.Outcome = []loadgen.Outcome{loadgen.Unknown, loadgen.Unknown, loadgen.Failed}[random.IntN(3)]
			op.Sent -= time.Duration(random.IntN(60))
			op.Done = op.Sent + 1 // the write may take effect after its client gave up
		}
		if op.Outcome == loadgen.OK || (op.Outcome == loadgen.Unknown && random.IntN(2) == 0) {
			value = applyToRegister(&op, value)
		}
		ops = append(ops, op)
	}

	end := time.Duration(2000 + 10*n)
	return append(ops, Op{Seq: uint64(n), Key: "k", Final: true, Value: value, Sent: end, Done: end + 1})
}

func TestRepeatedValuesAgreeWithTheReference(t *testing.T) {
	for _, kinds := range [][]loadgen.OpKind{
		{loadgen.Get, loadgen.Set},
		{loadgen.Get, loadgen.Set, loadgen.CAS},
		{loadgen.Get, loadgen.Get, loadgen.Set, loadgen.CAS, loadgen.Incr},
	} {
		t.Run(fmt.Sprint(kinds), func(t *testing.T) {
			random := rand.New(rand.NewPCG(6, 6))
			rounds := race.Pick(2000, 200)
			violations := 0
			for round := range rounds {
				n := 2 + random.IntN(14)
				if round%50 == 0 {
					n = 3 * segmentOpsMin // long enough to be split into segments
				}

				ops := simulateRepeatedValues(random, n, kinds)
				for range random.IntN(4) {
					corruptReply(random, ops)
				}

				h := &History{Ops: slices.Clone(ops)}
				want := referenceCheck(ops)
				if got := Linearizable(h, time.Hour).Verdict; got != want {
					t.Fatalf("round %d: got %s, want %s for %+v", round, got, want, ops)
				}
				if want == VerdictViolation {
					violations++
				} else if report := LostWrites(h); report.Verdict() != VerdictOK {
					t.Fatalf("round %d: got lost-write report %+v for the linearizable history %+v, want verdict ok", round, report,
						ops)
				}
			}

			if violations < rounds/10 || violations > rounds*9/10 {
				t.Errorf("%d of %d histories were violations, want between 10 and 90 percent", violations, rounds)
			}
		})
	}
}

func TestLostWritesWithRepeatedValues(t *testing.T) {
	for name, c := range map[string]struct {
		ops             []Op
		lost, checkable int64
	}{
		"the first write has an unknown outcome and takes effect last": {
			[]Op{set("a", 0, 1, loadgen.Unknown), set("a", 2, 3, 0), set("b", 4, 5, 0), finalRead("a")}, 0, 0,
		},
		"both writes were overwritten": {[]Op{set("a", 0, 1, 0), set("a", 2, 3, 0),
			set("b", 4, 5, 0), finalRead("a")}, 1, 1},
		"losing the second of two equal writes is undetectable": {[]Op{set("a", 0, 1, 0), set("a", 2, 3, 0), finalRead("a")},
			0,
			0},
	} {
		if r := LostWrites(&History{Ops: c.ops}); r.Lost != c.lost || r.Checkable != c.checkable || r.Phantom != 0 {
			t.Errorf("%s: got %+v, want %d lost and %d checkable writes", name, r, c.lost, c.checkable)
		}
	}
}
