package check

import (
	"fmt"
	"slices"
	"strconv"
	"time"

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

	Sent []time.Duration `json:"-"` // sorted send times of the lost writes; unknown for counters
}

// Verdict summarizes the report.
func (r LostReport) Verdict() Verdict {
	switch {
	case r.Lost > 0 || r.Phantom > 0 && r.Dropped == 0:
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
			report.checkKey(ops)
		}
	}
	slices.Sort(report.Sent)
	return report
}

// writer is a write that may have taken effect.
type writer struct {
	value       string
	anyValue    bool          // an unanswered INCR, whose result is not known
	sent, ended time.Duration // ended is Forever if the outcome is unknown
	acked       bool
}

func (r *LostReport) checkKey(ops []*Op) {
	var writes []writer
	var ackedSent []time.Duration // sorted, like ops
	var final *Op
	for _, op := range ops {
		switch {
		case op.hasWritten():
			writes = append(writes, writer{value: op.Value, sent: op.Sent, ended: op.Done, acked: true})
			ackedSent = append(ackedSent, op.Sent)
		case op.mayHaveWritten():
			writes = append(writes, writer{
				value: op.Value, anyValue: op.Kind == loadgen.Incr, sent: op.Sent, ended: loadgen.Forever,
			})
		case op.Final && op.Outcome == loadgen.OK:
			final = op
		}
	}
	r.Acked += int64(len(ackedSent))
	if final != nil && lastIsAlone(writes) {
		r.Checkable++
	}
	if len(writes) > 0 {
		r.Keys++
	}
	switch {
	case final == nil && len(writes) > 0:
		r.Unread++
	case final == nil:
	case final.Value == "" && !slices.ContainsFunc(writes, func(w writer) bool { return w.wrote("") }):
		if lost := len(ackedSent); lost > 0 {
			r.Lost += int64(lost)
			r.Sent = append(r.Sent, ackedSent...)
			r.example("key %s: missing at the end, after %d acknowledged writes", final.Key, lost)
		}
	default:
		r.checkFinal(final, writes, ackedSent)
	}
}

// wrote reports whether w may have written value.
func (w writer) wrote(value string) bool {
	if w.anyValue {
		_, err := strconv.ParseInt(value, 10, 64)
		return err == nil
	}
	return w.value == value
}

// lastIsAlone reports whether the last write was acknowledged, began after all others had completed, and has a unique
// value. Only then can the final read detect its loss. writes must be sorted by send time.
func lastIsAlone(writes []writer) bool {
	if len(writes) == 0 {
		return false
	}
	last := writes[len(writes)-1]
	return last.acked && last.value != "" && !slices.ContainsFunc(writes[:len(writes)-1], func(w writer) bool {
		return w.ended >= last.sent || w.value == last.value
	})
}

func (r *LostReport) checkFinal(final *Op, writes []writer, ackedSent []time.Duration) {
	// If several writes could have produced the value, choose the last to complete, which minimizes the lost count.
	var w writer
	written := false
	for _, candidate := range writes {
		if candidate.wrote(final.Value) && (!written || candidate.ended > w.ended) {
			w, written = candidate, true
		}
	}
	if !written {
		r.Phantom++
		r.example("key %s: the final value %s comes from no write that could have taken effect", final.Key, final.Value)
		return
	}
	// Find the acknowledged writes that began after w completed.
	first, _ := slices.BinarySearchFunc(ackedSent, w.ended, func(sent, ended time.Duration) int {
		if sent > ended {
			return 1
		}
		return -1
	})
	if lost := len(ackedSent) - first; lost > 0 {
		r.Lost += int64(lost)
		r.Sent = append(r.Sent, ackedSent[first:]...)
		r.example("key %s: %s at the end, written at %v and acknowledged at %v; %d acknowledged writes began after that, "+
			"the last at %v", final.Key, final.Value, w.sent, w.ended, lost, ackedSent[len(ackedSent)-1])
	}
}
