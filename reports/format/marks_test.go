package format_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

func TestLegendGivesEachMarkItsOwnCause(t *testing.T) {
	var l format.Legend
	l.Add("exact", result.Value{Value: 100, Undisturbed: 99})
	l.Add("range", result.Value{Value: 100, UpTo: 200, Bound: result.AtLeast, Cause: result.ByFlatCurve})
	if got := l.String(); got != "" {
		t.Errorf("got %q without a mark, want no legend", got)
	}

	l.Add("ohio", result.Value{Bound: result.AtMost, Cause: result.BySparseLoad})
	l.Add("oregon", result.Value{Bound: result.AtMost, Cause: result.BySendLag})
	l.Add("virginia", result.Value{Bound: result.AtLeast, Cause: result.ByOverload})
	want := "≤ marks an upper bound, because " + result.BySparseLoad.Reason() + " (ohio), or because " +
		result.BySendLag.Reason() + " (oregon). ≥ marks a lower bound, because " + result.ByOverload.Reason() + "."
	if got := l.String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
