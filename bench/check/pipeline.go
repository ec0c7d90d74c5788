package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// roundOpsMax limits the size of a round, because its check takes cubic time.
const roundOpsMax = 64

// Pipelined reports whether the history consists of rounds of pipelines. [PipelineOrder] checks such a history.
func (h *History) Pipelined() bool { return len(h.Ops) > 0 && h.Ops[0].Round > 0 }

// PipelineOrder checks that the commands of each connection took effect in the order sent, which is that of Op.Seq.
//
// Each round is checked separately. It has its own keys, which are initially missing. Only one connection writes each
// key, and all written values differ. The replies and the order sent then determine which commands precede which, and
// a cycle of that relation is a violation. The check uses no timestamps. The verdict is unknown if a round has another
// form, or more than 64 commands.
//
// A failed command has no effect. An unconfirmed write counts only if a read returned its value, and may take effect
// after the later commands of its connection.
func PipelineOrder(h *History) Result {
	r := Result{Verdict: VerdictOK}
	if h.Dropped > 0 {
		return Result{Verdict: VerdictUnknown, Ops: int64(len(h.Ops))}
	}

	all := make([]*Op, len(h.Ops))
	for i := range h.Ops {
		all[i] = &h.Ops[i]
	}

	slices.SortFunc(all, func(a, b *Op) int { return cmp.Or(cmp.Compare(a.Round, b.Round), cmp.Compare(a.Seq, b.Seq)) })
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].Round == all[0].Round {
			n++
		}
		r.Add(checkRound(all[:n]))
		all = all[n:]
	}
	return r
}

// checkRound checks the commands of one round, which are sorted by Seq.
func checkRound(round []*Op) Result {
	keys, ok := roundKeys(round)
	if !ok {
		return Result{Verdict: VerdictUnknown, Ops: int64(len(round))}
	}

	ops := slices.DeleteFunc(slices.Clone(round), func(op *Op) bool {
		seen := func(read *Op) bool { return readsFrom(read, op) }
		return op.Outcome != loadgen.OK && !(op.mayHaveWritten() && slices.ContainsFunc(round, seen))
	})
	r := Result{Verdict: VerdictOK, Ops: int64(len(ops)), Checked: int64(len(ops)), Keys: keys}
	source := map[*Op]*Op{} // the write that a read returned
	for _, read := range ops {
		if read.Kind != loadgen.Get || read.Value == "" {
			continue
		}
		at := slices.IndexFunc(ops, func(write *Op) bool { return readsFrom(read, write) })
		if at < 0 {
			r.Verdict, r.Witness = VerdictViolation, witness(result.WitnessOrder, []*Op{read})
			r.Violation = fmt.Sprintf("round %d: a read of %s returned a value that no write stored", read.Round, read.Key)
			return r
		}
		source[read] = ops[at]
	}

	cycle := shortestCycle(ops, func(a, b *Op) bool {
		overwrites := a.Kind == loadgen.Get && b.Kind == loadgen.Set && a.Key == b.Key &&
			(source[a] == nil || sentBefore(source[a], b))
		return sentBefore(a, b) || source[b] == a || overwrites
	})
	if cycle == nil {
		return r
	}

	r.Verdict = VerdictViolation
	r.Witness = &result.Witness{Kind: result.WitnessPipeline}
	r.Violation = fmt.Sprintf("round %d: the replies to %d commands contradict that order", cycle[0].Round, len(cycle))
	for _, op := range cycle {
		stored := op.stored()
		stored.Key = op.Key
		stored.Connection = int(op.Connection)
		r.Witness.Ops = append(r.Witness.Ops, stored)
	}
	return r
}

// roundKeys returns the number of written keys, or false if the round does not have the form that PipelineOrder needs.
func roundKeys(round []*Op) (int, bool) {
	writer := map[string]uint32{}
	written := map[string]bool{"": true}
	for _, op := range round {
		if op.Kind == loadgen.Get {
			continue
		}
		if other, ok := writer[op.Key]; op.Kind != loadgen.Set || written[op.Value] || (ok && other != op.Connection) {
			return 0, false
		}
		writer[op.Key], written[op.Value] = op.Connection, true
	}
	return len(writer), len(round) <= roundOpsMax
}

func readsFrom(read, write *Op) bool {
	return read.Kind == loadgen.Get && read.Outcome == loadgen.OK && write.Kind == loadgen.Set &&
		read.Key == write.Key && read.Value == write.Value
}

// sentBefore reports whether the order of a connection requires that a takes effect before b.
func sentBefore(a, b *Op) bool {
	return a.Connection == b.Connection && a.Seq < b.Seq && a.Outcome == loadgen.OK
}

// shortestCycle returns a shortest cycle of the relation, or nil. It searches breadth-first from each operation.
func shortestCycle(ops []*Op, precedes func(a, b *Op) bool) (shortest []*Op) {
	for _, start := range ops {
		parent := map[*Op]*Op{}
		for queue := []*Op{start}; len(queue) > 0 && parent[start] == nil; queue = queue[1:] {
			for _, next := range ops {
				if parent[next] == nil && precedes(queue[0], next) {
					parent[next], queue = queue[0], append(queue, next)
				}
			}
		}

		if parent[start] == nil {
			continue
		}

		cycle := []*Op{start}
		for op := parent[start]; op != start; op = parent[op] {
			cycle = slices.Insert(cycle, 1, op)
		}

		if shortest == nil || len(cycle) < len(shortest) {
			shortest = cycle
		}
	}

	return shortest
}
