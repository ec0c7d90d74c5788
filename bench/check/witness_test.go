package check

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
)

// witnessOps returns the operations of a witness, which is the small counterexample reported with a violation. Each
// operation must occur in the history, except that the witness may show any write as a plain SET.
func witnessOps(t *testing.T, w *result.Witness, history []Op) (ops []Op) {
	t.Helper()
	for _, got := range w.Ops {
		op := history[slices.IndexFunc(history, func(op Op) bool { return op.Seq == got.Seq })]
		if got.Kind == "set" && op.Kind.Writes() && !op.refused() {
			op = *op.asSet()
		}
		if want := witness("", []*Op{&op}).Ops[0]; got != want {
			t.Fatalf("got %+v in the witness, want %+v", got, want)
		}
		ops = append(ops, op)
	}
	return ops
}

// The reference checker must find the operations of a witness non-linearizable, even after any other writes from the
// history are added to them.
func TestWitnessesProveTheViolation(t *testing.T) {
	registerKinds := []loadgen.OpKind{loadgen.Get, loadgen.Get, loadgen.Set}
	for name, generate := range map[string]func(*rand.Rand, int) []Op{
		"register": func(r *rand.Rand, n int) []Op { return simulateMixed(r, n, registerKinds...) },
		"cas":      func(r *rand.Rand, n int) []Op { return simulateMixed(r, n, workloadMixes()["cas"]...) },
		"counter":  func(r *rand.Rand, n int) []Op { return simulateMixed(r, n, workloadMixes()["counter"]...) },
		"repeats":  func(r *rand.Rand, n int) []Op { return simulateRepeatedValues(r, n, workloadMixes()["cas"]) },
		"incr": func(r *rand.Rand, n int) []Op {
			return simulateRepeatedValues(r, n, append(workloadMixes()["cas"], loadgen.Incr))
		},
	} {
		random := rand.New(rand.NewPCG(7, 7))
		rounds := race.Pick(400, 100)
		sizes := []int{}
		for round := range rounds {
			ops := generate(random, 2+random.IntN(14))
			for range random.IntN(4) {
				corruptReply(random, ops)
			}

			h := &History{Ops: ops}
			got := Linearizable(h, time.Hour)
			want := referenceCheck(ops)
			if got.Verdict != want || (got.Witness != nil) != (want == VerdictViolation) {
				t.Fatalf("%s, round %d: got %+v, want verdict %s for history %+v", name, round, got, want, ops)
			}

			for _, w := range []*result.Witness{got.Witness, LostWrites(h).Witness} {
				if w == nil {
					continue
				}
				sizes = append(sizes, len(w.Ops))
				counterexample := witnessOps(t, w, ops)

				// A witness for a counter relies on the total number of INCRs. Add all other INCRs, with unknown outcomes, before
				// checking it.
				isCounterWitness := w.Kind == result.WitnessCounter
				for _, i := range random.Perm(len(ops)) {
					if !isCounterWitness && referenceCheck(counterexample) != VerdictViolation {
						t.Fatalf("%s, round %d: the operations %+v are linearizable, which disproves the witness %+v", name, round,
							counterexample, w)
					}
					op := ops[i]
					if !op.mayHaveWritten() || slices.ContainsFunc(counterexample, func(p Op) bool { return p.Seq == op.Seq }) {
						continue
					}
					if isCounterWitness {
						op.Outcome = loadgen.Unknown
					} else if op.Kind == loadgen.CAS {
						op = *op.asSet()
					}
					counterexample = append(counterexample, op)
				}

				if referenceCheck(counterexample) != VerdictViolation {
					t.Fatalf("%s, round %d: the operations %+v are linearizable, which disproves the witness %+v", name, round,
						counterexample,
						w)
				}
			}
		}

		slices.Sort(sizes)
		if n := len(sizes); n < rounds/10 || (name != "incr" && (sizes[n/2] > 3 || sizes[n*9/10] > 6)) {
			t.Errorf("%s: got %d witnesses, of size p50 %d and p90 %d; want at least 1 per 10 rounds, p50 <= 3 and p90 <= 6",
				name, n, sizes[n/2], sizes[n*9/10])
		}
	}
}

// simulateOutages returns a linearizable history of one contended key. In each outage, hundreds of operations wait and
// then take effect in any order, and many writes get no reply. As in loadgen, a CAS expects the last observed value.
// requestDelayMax and replyDelayMax limit the network delays, in multiples of the interval between two sends.
func simulateOutages(random *rand.Rand, n int, requestDelayMax, replyDelayMax time.Duration) []Op {
	const sendInterval, outagePeriod, outageDuration = 10 * time.Microsecond, 10 * time.Millisecond, 3 * time.Millisecond
	type event struct {
		at         time.Duration
		phase, seq int
	}
	ops := make([]Op, n)
	var events []event

	for i := range ops {
		op := &ops[i]
		*op = Op{Seq: uint64(i), Node: uint64(1 + i%3), Key: "k", Sent: sendInterval * time.Duration(i)}
		op.Kind = []loadgen.OpKind{loadgen.Get, loadgen.Get, loadgen.Set, loadgen.CAS}[random.IntN(4)]
		outageWait := max(0, outageDuration-op.Sent%outagePeriod)
		at := op.Sent + outageWait + time.Duration(random.Int64N(int64(requestDelayMax*sendInterval)))
		op.Done = at + time.Duration(random.Int64N(int64(replyDelayMax*sendInterval)))
		if op.Kind.Writes() {
			op.Value = fmt.Sprint("v", i)
		}
		if op.Kind.Writes() && outageWait > 0 && random.IntN(2) == 0 && i > n/2 {
			op.Outcome = loadgen.Unknown
		}
		events = append(events, event{op.Sent, 0, i}, event{op.Done, 2, i})
		if op.Outcome == loadgen.OK || random.IntN(2) == 0 {
			events = append(events, event{at, 1, i})
		}
	}

	slices.SortFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), a.phase-b.phase) })
	value := ""
	lastObservedValue := "none"
	for _, e := range events {
		switch op := &ops[e.seq]; {
		case e.phase == 0 && op.Kind == loadgen.CAS:
			op.Old = lastObservedValue
		case e.phase == 1:
			value = applyToRegister(op, value)
		case e.phase == 2 && op.Outcome == loadgen.OK && !op.refused() && op.Value != "":
			lastObservedValue = op.Value
		}
	}
	return ops
}

func TestContendedKeyGetsVerdictAndSmallWitness(t *testing.T) {
	for seed := range uint64(race.Pick(2, 1)) {
		ops := simulateOutages(rand.New(rand.NewPCG(seed, 8)), 30_000, 8, 8)
		h := &History{Ops: ops}
		if got := Linearizable(h, time.Minute); got.Verdict != VerdictOK || got.Witness != nil {
			t.Fatalf("seed %d: got %+v, want ok", seed, got)
		}

		firstReadFrom := func(index int) *Op {
			return &ops[index+slices.IndexFunc(ops[index:], func(op Op) bool { return op.Kind == loadgen.Get })]
		}
		staleRead := firstReadFrom(25_500)
		staleRead.Value = firstReadFrom(25_400).Value
		got := Linearizable(h, time.Minute)
		if race.Enabled && got.Verdict == VerdictViolation { // the detector's slowdown can use up witnessLimit
			got.Witness = explain(h.byKey()[0], time.Now().Add(10*time.Minute))
		}
		if got.Witness == nil || len(got.Witness.Ops) > 4 {
			t.Fatalf("seed %d: got result %+v and witness %+v, want a witness of at most 4 operations", seed, got, got.Witness)
		}
		if counterexample := witnessOps(t, got.Witness, ops); !slices.Contains(counterexample, *staleRead) ||
			referenceCheck(counterexample) != VerdictViolation {
			t.Errorf("seed %d: got witness %+v, want non-linearizable operations that include the stale read %+v", seed,
				counterexample,
				*staleRead)
		}
	}
}

func TestStaleReadWitnessHasThreeOperations(t *testing.T) {
	ops := []Op{set("a", 0, 1, loadgen.OK), set("b", 2, 3, loadgen.OK), get("b", 4, 5), get("a", 6, 7), get("b", 8, 9)}
	if w := Linearizable(&History{Ops: ops}, time.Minute).Witness; len(w.Ops) != 3 {
		t.Errorf("got witness %+v, want two writes and the stale read", w)
	}
}

func TestCounterWitnessIncludesConflictingReplies(t *testing.T) {
	ops := []Op{set("2", 0, 10, loadgen.OK), get("1", 1, 2), set("", 5, 6, loadgen.Unknown)}
	ops[0].Kind, ops[2].Kind = loadgen.Incr, loadgen.Incr
	if w := Linearizable(&History{Ops: ops}, time.Minute).Witness; len(w.Ops) != 2 || w.Ops[0].Value != "2" {
		t.Errorf("got witness %+v, want the acknowledged INCR and the read", w)
	}
}

func TestViolationNamesTheKeyOfTheWitness(t *testing.T) {
	invalidHistory := func(key string, dropped int64) *History {
		read := get("a", 0, 1)
		read.Key = key
		return &History{Ops: []Op{read}, Dropped: dropped}
	}
	var r Result
	r.Check(invalidHistory("unexplained", 1), time.Minute)
	r.Check(invalidHistory("first", 0), time.Minute)
	r.Check(invalidHistory("second", 0), time.Minute)
	if r.Keys != 3 || r.Witness.Key != "first" || !strings.HasPrefix(r.Violation, "key first:") {
		t.Errorf("got result %+v and witness %+v, want both to name the first key that has a witness", r, r.Witness)
	}
}

func TestLostWriteReportNamesAcknowledgingNodeAndTime(t *testing.T) {
	lostWrite := set("b", 12*time.Second, 12500*time.Millisecond, loadgen.OK)
	lastRead := finalRead("a")
	lostWrite.Node = 2
	lastRead.Sent = time.Minute
	lastRead.Done = time.Minute
	h := &History{
		Began: 10 * time.Second,
		Ops: []Op{set("a", 10*time.Second, 11*time.Second, loadgen.OK), lostWrite,
			lastRead},
	}

	got := LostWrites(h)
	want := result.WitnessOp{Kind: "set", Node: 2, Value: "b", Outcome: "ok", SentUs: 12e6, DoneUs: 12.5e6}
	if !strings.Contains(got.Examples[0], "node 2 acknowledged b at 2.500 s") || got.Witness.Ops[1] != want {
		t.Errorf("got examples %q and witness %+v, want both to identify the lost write %+v", got.Examples, got.Witness, want)
	}

	h.Dropped = 1
	if LostWrites(h).Witness != nil || Linearizable(h, time.Minute).Witness != nil {
		t.Error("got a witness for an incomplete history, in which a dropped write could explain the reads")
	}
}
