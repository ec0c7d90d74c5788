package model

import (
	"slices"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

// MethodChange is a difference in how two results were measured.
type MethodChange struct{ Was, Now string }

func (c MethodChange) String() string { return c.Now + ", not " + c.Was }

// Method describes how a result was measured, other than the lengths of its phases. An aspect that does not apply is
// empty.
type Method [3]string

// MethodOf returns the method of a result.
func MethodOf(r *result.Result) Method {
	return Method{turns(r), search(r), readBack(r)}
}

// Changes returns the aspects in which another method differs.
func (m Method) Changes(other Method) (all []MethodChange) {
	for i := range m {
		if c := (MethodChange{m[i], other[i]}); c.Was != c.Now && c.Was != "" && c.Now != "" {
			all = append(all, c)
		}
	}
	return all
}

// turns says how the arms of a result shared the host.
func turns(r *result.Result) string {
	has := func(code result.FindingCode) bool {
		return slices.ContainsFunc(r.Summary.Findings, func(f result.Finding) bool { return f.Code == code })
	}
	switch {
	case analysis.NextToIdleClusters(r):
		return "interleaved slices next to idle clusters"
	case has(finding.InSlices):
		return "interleaved slices with the waiting clusters paused"
	case has(finding.TrialsInTurns):
		return "trials in turns with the waiting clusters paused"
	}
	return "whole runs"
}

// search says how the sustained rate was found, or returns "" if the result has none.
func search(r *result.Result) string {
	for i := range r.Summary.Arms {
		switch s := r.Summary.Arms[i].Saturation; {
		case s == nil || s.ConfirmS == 0:
		case s.Method == result.MethodDescent:
			return "one falling load"
		default:
			return "one constant rate after another"
		}
	}
	return ""
}

// SampleKey is the setting that [Method] describes in words.
const SampleKey = "capacity.check_one_in"

// readBack says which of the written keys were checked for loss.
func readBack(r *result.Result) string {
	for i := range r.Summary.Arms {
		if n := Settings(r.Summary.Arms[i].Config)[SampleKey]; n != "" && n != "1" {
			return "one key in " + n + " read back"
		}
	}
	return "all keys read back"
}
