package check

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"github.com/anishathalye/porcupine"

	"github.com/raftmark/raftmark/loadgen"
)

const forever = int64(loadgen.Forever)

// value describes the interval in which a register held one value. The write and the reads of that value must take
// effect with no other write in between. The same is true of a chain: a SET and the CAS operations that continue it.
type value struct {
	written int64  // call time of the write
	ended   int64  // earliest return time of the write and its reads
	called  int64  // latest call time of the write and its reads
	gone    int64  // the time by which a refused CAS shows that the value was overwritten
	next    *value // the value that a CAS put in its place
}

// spans reports whether the register must hold the value throughout the interval [v.ended, v.called]. Otherwise the
// write and its reads can all take effect at one instant in [v.called, v.ended].
func (v value) spans() bool { return v.ended < v.called }

// checkValues checks a register with unique values and no INCR. It returns Unknown for any other history, and for the
// rare ones whose refused CAS operations need a full search.
//
// Two chains conflict if each has an operation that returned before an operation of the other was called. Without a
// refused CAS, the history is linearizable if each chain is in order and no two conflict. Checking pairs is sufficient:
// in any longer cycle, the chain with the earliest return conflicts with its predecessor (Gibbons and Korach, Testing
// Shared Memories, 1997). The cost therefore depends on the number of operations, not on their overlap. During an
// outage all operations overlap, and a search over their possible orders would not finish.
//
// A refused CAS took effect before its expected value was written, or after that value was overwritten. If both are
// possible, assuming the second can prove the history legal, and ignoring the CAS can prove it illegal.
func checkValues(ops []porcupine.Operation, initial string) porcupine.CheckResult {
	found, assumed := checkChains(ops, initial, true)
	if found == porcupine.Ok || !assumed {
		return found
	}
	found, _ = checkChains(ops, initial, false)
	if found == porcupine.Illegal {
		return found
	}
	return porcupine.Unknown
}

// values indexes the writes of a register.
type values struct {
	of       map[string]*value              // the writes that took effect
	heads    []*value                       // the subset that begins a chain
	optional map[string]porcupine.Operation // unanswered writes that no operation observed
}

// indexValues returns false if a value is not unique.
func indexValues(ops []porcupine.Operation, initial string) (values, bool) {
	first := &value{written: math.MinInt64, ended: math.MinInt64, called: math.MinInt64, gone: forever}
	all := values{map[string]*value{initial: first}, []*value{first}, map[string]porcupine.Operation{}}
	for _, op := range ops {
		a, _ := op.Input.(access)
		switch _, twice := all.optional[a.value]; {
		case a.kind == loadgen.Get || a.refused():
		case twice || all.of[a.value] != nil || a.kind == loadgen.Incr:
			return values{}, false
		case !a.answered && op.Return == forever:
			all.optional[a.value] = op
		default:
			all.of[a.value] = &value{written: op.Call, ended: op.Return, called: op.Call, gone: forever}
			if a.kind == loadgen.Set {
				all.heads = append(all.heads, all.of[a.value])
			}
		}
	}

	return all, true
}

// checkChains implements checkValues. assumed reports whether any refused CAS has both explanations.
func checkChains(ops []porcupine.Operation, initial string, assume bool) (_ porcupine.CheckResult, assumed bool) {
	all, unique := indexValues(ops, initial)
	if !unique {
		return porcupine.Unknown, false
	}

	var refusals []porcupine.Operation
	for _, op := range ops {
		a, _ := op.Input.(access)
		read := a.value
		if a.kind == loadgen.CAS {
			read = a.old
		}

		_, optional := all.optional[read]
		switch v := all.of[read]; {
		case a.refused():
			refusals = append(refusals, op)
		case a.kind == loadgen.Set || (!a.answered && op.Return == forever):
		case optional: // the value is repeated in another segment
			return porcupine.Unknown, false
		case v == nil || (a.kind == loadgen.CAS && v.next != nil):
			return porcupine.Illegal, false
		case a.kind == loadgen.CAS:
			v.next = all.of[a.value]
			v.ended = min(v.ended, op.Return)
		default:
			v.ended = min(v.ended, op.Return)
			v.called = max(v.called, op.Call)
		}
	}

	for _, op := range refusals {
		a, _ := op.Input.(access)
		_, optional := all.optional[a.old]
		v := all.of[a.old]
		if !optional && (v == nil || op.Call < v.written) {
			continue
		}

		ambiguous := optional || op.Call <= v.ended
		switch assumed = assumed || ambiguous; {
		case ambiguous && !assume:
		case optional:
			delete(all.optional, a.old)
		default:
			v.ended = min(v.ended, op.Return)
			v.gone = min(v.gone, op.Return)
		}
	}

	return all.order(), assumed
}

// order decides whether the values can be put in sequence.
func (all values) order() porcupine.CheckResult {
	var chains []value
	var spare []int64 // call times of the optional SETs
	replaced := map[*value]bool{}
	for _, op := range all.optional {
		a, _ := op.Input.(access)
		if v := all.of[a.old]; a.kind == loadgen.Set {
			spare = append(spare, op.Call)
		} else if v != nil && op.Call <= v.gone {
			replaced[v] = true
		}
	}

	linked := 0
	for _, head := range all.heads {
		chain := value{written: head.written, ended: forever, called: head.written, gone: forever}
		for v := head; v != nil; v = v.next {
			by := min(v.ended, chain.gone)
			if max(chain.called, v.written) > by || max(chain.called, v.called) > v.gone {
				return porcupine.Illegal
			}
			chain.ended = min(chain.ended, by)
			chain.called = max(chain.called, v.called)
			chain.gone = v.gone
			linked++
			if v.next == nil && replaced[v] {
				chain.gone = forever
			}
		}

		chains = append(chains, chain)
	}

	if linked < len(all.of) || contradict(chains) { // values that no head reaches form a cycle
		return porcupine.Illegal
	}
	return overwrite(chains, spare)
}

// contradict reports whether any two chains conflict.
func contradict(chains []value) bool {
	spans := slices.DeleteFunc(slices.Clone(chains), func(v value) bool { return !v.spans() })
	slices.SortFunc(spans, func(a, b value) int { return cmp.Compare(a.ended, b.ended) })
	for i := 1; i < len(spans); i++ {
		if spans[i].ended < spans[i-1].called {
			return true
		}
	}
	return slices.ContainsFunc(chains, func(v value) bool {
		// The spans are disjoint, so only the last one that began before v can extend past v.
		i := sort.Search(len(spans), func(i int) bool { return spans[i].ended >= v.called }) - 1
		return !v.spans() && i >= 0 && v.ended < spans[i].called
	})
}
