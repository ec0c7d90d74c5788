package check

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/loadgen"
)

// examplesMax is the maximum number of violations that a report describes. All of them are counted.
const examplesMax = 20

// Verdict is the outcome of a check.
type Verdict string

// The verdicts. VerdictUnknown means that the check could not be completed; it is not a pass.
const (
	VerdictOK        Verdict = "ok"
	VerdictViolation Verdict = "violation"
	VerdictUnknown   Verdict = "unknown"
)

// LostReport is the result of LostWrites.
type LostReport struct {
	Acked     int64    `json:"acked"`     // acknowledged writes
	Checkable int64    `json:"checkable"` // acknowledged writes whose loss the final read would reveal
	Lost      int64    `json:"lost"`      // acknowledged writes that are missing and were not overwritten
	Phantom   int64    `json:"phantom"`   // final values that no acknowledged or unanswered write produced
	Keys      int      `json:"keys"`      // keys with an acknowledged or unanswered write
	Unread    int      `json:"unread"`    // the subset of Keys without a successful final read
	Dropped   int64    `json:"dropped"`   // operations missing from the history
	Examples  []string `json:"examples"`  // descriptions of the first few violations

	// Witness shows one lost write to a register. It is nil if there is none, or if operations were dropped.
	Witness *result.Witness `json:"witness,omitempty"`

	Sent []time.Duration `json:"-"` // sorted send times of the lost writes; unknown for counters
}

// Verdict summarizes the report.
func (r LostReport) Verdict() Verdict {
	switch {
	case r.Lost > 0 || (r.Phantom > 0 && r.Dropped == 0):
		return VerdictViolation
	case r.Unread > 0 || r.Dropped > 0:
		return VerdictUnknown
	}
	return VerdictOK
}

func (r *LostReport) example(format string, args ...any) {
	if len(r.Examples) < examplesMax {
		r.Examples = append(r.Examples, fmt.Sprintf(format, args...))
	}
}

// LostWrites compares the final read of every key with the writes in the history. The final value must come from a
// write w that was acknowledged or has an unknown outcome. Any acknowledged write that began after w completed should
// have overwritten w, and counts as lost. A write with an unknown outcome is treated as never completing. If the key is
// missing, all its acknowledged writes are lost.
//
// A counter's final value must be at least the number of acknowledged INCRs, and at most the number of INCRs that may
// have taken effect.
//
// For each key, the final read can detect the loss of only one write on its own: an acknowledged write that began after
// all others completed. Such writes count as checkable. If every key is written once, all acknowledged writes are
// checkable.
func LostWrites(h *History) LostReport {
	report := LostReport{Dropped: h.Dropped}
	for _, ops := range h.byKey() {
		if isCounter(ops) {
			report.checkCounter(ops)
		} else {
			report.checkKey(h, ops)
		}
	}
	slices.Sort(report.Sent)
	return report
}

func (r *LostReport) checkKey(h *History, ops []*Op) {
	writes, acked := make([]*Op, 0, 4), make([]*Op, 0, 4) // sorted, like ops
	var final *Op
	for _, op := range ops {
		switch {
		case op.hasWritten():
			writes, acked = append(writes, op), append(acked, op)
		case op.mayHaveWritten():
			writes = append(writes, op)
		case op.Final && op.Outcome == loadgen.OK:
			final = op
		}
	}

	r.Acked += int64(len(acked))
	if len(writes) > 0 {
		r.Keys++
	}
	if final == nil {
		r.Unread += min(1, len(writes))
		return
	}
	if lastIsAlone(writes) {
		r.Checkable++
	}

	// If several writes could have produced the value, choose the last to complete, which minimizes the lost count.
	var source *Op
	for _, w := range writes {
		if w.wrote(final.Value) && (source == nil || w.ended() > source.ended()) {
			source = w
		}
	}

	switch {
	case source != nil:
		lost := slices.DeleteFunc(acked, func(w *Op) bool { return w.Sent <= source.ended() })
		r.lose(h, lost, "has the older value "+final.Value, final, source.asSet())
	case final.Value == "":
		r.lose(h, acked, "is missing", final)
	default:
		r.Phantom++
		r.example("key %s: the final value %s comes from no write that could have taken effect", final.Key, final.Value)
	}
}

// lose records the lost writes of one key. evidence is the final read, and the write of its value.
func (r *LostReport) lose(h *History, lost []*Op, state string, evidence ...*Op) {
	if len(lost) == 0 {
		return
	}

	r.Lost += int64(len(lost))
	for _, w := range lost {
		r.Sent = append(r.Sent, w.Sent)
	}

	first := lost[0]
	node := "the server"
	if first.Node > 0 {
		node = fmt.Sprint("node ", first.Node)
	}

	r.example("key %s %s at the end, but %s acknowledged %s at %.3f s; lost writes to this key: %d",
		first.Key, state, node, first.Value, (first.Done - h.Began).Seconds(), len(lost))
	if r.Witness == nil && h.Dropped == 0 && evidence[0].Sent > first.Done {
		r.Witness = witness(result.WitnessLost, append(evidence, first.asSet()))
	}
}

// wrote reports whether op may have written value. The result of an unanswered INCR is not known.
func (op *Op) wrote(value string) bool {
	if op.Kind == loadgen.Incr && op.Outcome == loadgen.Unknown {
		_, err := strconv.ParseInt(value, 10, 64)
		return err == nil
	}
	return op.Value == value
}

// lastIsAlone reports whether the last write was acknowledged, began after all others had completed, and has a unique
// value. Only then can the final read detect its loss. writes must be sorted by send time.
func lastIsAlone(writes []*Op) bool {
	if len(writes) == 0 {
		return false
	}
	last := writes[len(writes)-1]
	return last.hasWritten() && last.Value != "" && !slices.ContainsFunc(writes[:len(writes)-1], func(w *Op) bool {
		return w.ended() >= last.Sent || w.Value == last.Value
	})
}
