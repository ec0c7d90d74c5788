package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// Limits of the search for a witness. A violation whose witness exceeds one is reported without a witness.
const (
	witnessOpsMax = 16
	witnessLimit  = 10 * time.Second
)

// witness returns the stored form of ops, in the order of their calls.
func witness(kind string, ops []*Op) *result.Witness {
	if len(ops) == 0 || len(ops) > witnessOpsMax {
		return nil
	}
	w := &result.Witness{Kind: kind, Key: ops[0].Key}
	for _, op := range slices.SortedStableFunc(slices.Values(ops), byCall) {
		w.Ops = append(w.Ops, op.stored())
	}
	return w
}

// stored returns op as part of a witness.
func (op *Op) stored() result.WitnessOp {
	stored := result.WitnessOp{
		Seq:     op.Seq,
		Node:    op.Node,
		Value:   op.Value,
		Old:     op.Old,
		Outcome: op.Outcome.String(),
		SentUs:  op.Sent.Microseconds(),
		DoneUs:  (max(op.Sent, op.Done) + time.Microsecond - 1).Microseconds(),
	}
	stored.Kind, _ = op.columns()
	return stored
}

// explain returns a witness for a key that is not linearizable.
func explain(ops []*Op, deadline time.Time) *result.Witness {
	if isCounter(ops) {
		culprits, _ := checkCounterOrder(ops)
		if len(culprits) == 1 {
			culprits = append(culprits, ruledOut(ops, culprits[0])...)
		}
		return witness(result.WitnessCounter, culprits)
	}
	return witness(result.WitnessOrder, reduce(ops, deadline))
}

// ruledOut returns INCRs that were sent in time to contribute to the value that op saw, but returned a higher value. It
// returns just enough of them that all other INCRs cannot add up to that value, whatever their replies.
func ruledOut(ops []*Op, op *Op) (higher []*Op) {
	saw, ok := op.number()
	if !ok || saw == 0 {
		return nil // the reply is invalid in itself
	}
	var sent int64
	for _, other := range ops {
		if other.mayHaveWritten() && other.Sent <= op.Done {
			sent++
			if n, _ := other.number(); other.hasWritten() && n > saw {
				higher = append(higher, other)
			}
		}
	}
	return higher[:min(int64(len(higher)), max(0, sent-saw+1))]
}

// reduction describes the whole history of a register.
type reduction struct {
	writes   []*Op
	repeated map[string]bool
	incr     bool // INCR derives values from each other, so no write can be omitted or weakened
}

// reduce returns a few operations of a register that are not linearizable, and whose contradiction no other operation
// can resolve. It removes chunks of decreasing size, the later ones first, while the closure of the rest is illegal.
func reduce(ops []*Op, deadline time.Time) []*Op {
	writes := slices.DeleteFunc(slices.Clone(ops), func(op *Op) bool { return !op.Kind.Writes() || op.refused() })
	kept := slices.DeleteFunc(slices.Clone(ops), func(op *Op) bool {
		return op.Outcome != loadgen.OK && !op.mayHaveWritten()
	})
	r := reduction{writes, repeatedValues(ops), hasIncr(ops)}
	try := func(fewer []*Op) bool {
		if time.Now().After(deadline) {
			return false
		}
		verdict, _ := checkOrder(r.closure(fewer), time.Now().Add(time.Until(deadline)/8))
		if verdict == VerdictViolation {
			kept = fewer
		}
		return verdict == VerdictViolation
	}
	// Almost any write can explain a refused CAS, so a witness with one is larger.
	if !try(slices.DeleteFunc(slices.Clone(kept), (*Op).refused)) && !r.incr {
		if three := r.refusedInVain(ops); three != nil {
			return three
		}
	}

	for size, again := len(kept), true; again && time.Now().Before(deadline); {
		size = (size + 1) / 2
		again = size > 1
		for end := len(kept); end > 0 && time.Now().Before(deadline); end -= size {
			again = try(slices.Concat(kept[:max(0, end-size)], kept[end:])) || again
		}
	}

	// A read that only brought in its write is not needed once that write is kept itself.
	if all := r.closure(kept); len(all) <= 2*witnessOpsMax && try(all) {
		for _, op := range slices.Backward(all) {
			try(slices.DeleteFunc(slices.Clone(kept), func(other *Op) bool { return other == op && !op.Kind.Writes() }))
		}
	}

	for i := range min(len(kept), witnessOpsMax) {
		if op := kept[i]; op.Kind == loadgen.CAS && !op.refused() && !r.incr {
			try(slices.Replace(slices.Clone(kept), i, i+1, op.asSet()))
		}
	}
	return r.closure(kept)
}

// asSet returns a write without its comparison, which is a weaker claim about the register.
func (op *Op) asSet() *Op {
	set := *op
	set.Kind = loadgen.Set
	set.Old = ""
	set.Swapped = false
	return &set
}

// closure returns kept, and each other write whose value an operation in kept can have seen. Every linearization of the
// whole history is therefore also one of the closure, so an illegal closure proves the violation.
//
// An operation cannot have seen a write that began after it returned, or that an acknowledged write in kept replaced
// before it began. A read or a successful CAS saw one value, and a refused CAS can have seen any. kept must be sorted
// by call.
func (r reduction) closure(kept []*Op) []*Op {
	acked := slices.DeleteFunc(slices.Clone(kept), func(op *Op) bool { return !op.hasWritten() })
	slices.SortFunc(acked, func(a, b *Op) int { return cmp.Compare(a.Done, b.Done) })
	type sight struct {
		value string
		any   bool
	}
	type window struct{ from, to time.Duration }
	windows := map[sight]window{}
	has := map[Op]bool{}
	replaced := -loadgen.Forever // the writes that completed before this time are overwritten
	for _, op := range kept {
		for ; len(acked) > 0 && acked[0].Done < op.Sent; acked = acked[1:] {
			replaced = max(replaced, acked[0].Sent)
		}
		saw := sight{value: op.Value}
		if op.Kind.Writes() {
			has[*op.asSet()], saw.value = true, op.Old
		}
		if op.refused() {
			saw = sight{any: true}
		}

		if op.Kind != loadgen.Set {
			w, ok := windows[saw]
			if !ok {
				w = window{replaced, op.ended()}
			}
			windows[saw] = window{w.from, max(w.to, op.ended())}
		}
	}

	all := slices.Clone(kept)
	for _, op := range r.writes {
		w, read := windows[sight{value: op.Value}]
		other, refused := windows[sight{any: true}]
		seen := r.incr || (read && w.from <= op.ended() && op.Sent <= w.to) ||
			(refused && other.from <= op.ended() && op.Sent <= other.to)
		// The only write of a value shows its origin, even if that write was replaced, was sent later, or failed.
		origin := read && !r.repeated[op.Value] && op.Sent >= 0
		switch {
		case (!origin && (!seen || !op.mayHaveWritten())) || has[*op.asSet()]:
		case r.incr:
			all = append(all, op)
		default:
			all = append(all, op.asSet())
		}
	}

	slices.SortStableFunc(all, byCall)
	return all
}

// refusedInVain returns the write of a unique value, a CAS that did not find that value, and a later read that did. If
// the write was not acknowledged before the CAS, it adds the earliest read. It returns nil if there is no such CAS.
func (r reduction) refusedInVain(ops []*Op) []*Op {
	writer, first, last := map[string]*Op{}, map[string]*Op{}, map[string]*Op{}
	for _, op := range ops {
		if op.mayHaveWritten() {
			writer[op.Value] = op.asSet()
		}
		if op.Outcome != loadgen.OK || op.refused() {
			continue
		}
		if before := first[op.Value]; before == nil || op.Done < before.Done {
			first[op.Value] = op
		}
		if op.Kind == loadgen.Get {
			last[op.Value] = op
		}
	}

	for _, op := range ops {
		w := writer[op.Old]
		read := last[op.Old]
		switch {
		case !op.refused() || w == nil || read == nil || r.repeated[op.Old] || read.Sent <= op.Done:
		case w.ended() < op.Sent:
			return []*Op{w, op, read}
		case first[op.Old].Done < op.Sent:
			return []*Op{w, first[op.Old], op, read}
		}
	}

	return nil
}
