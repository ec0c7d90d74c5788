package check

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

func TestKeyWithoutOverlapMustReadTheLatestValue(t *testing.T) {
	for read, want := range map[string]Verdict{"b": VerdictOK, "a": VerdictViolation, "": VerdictViolation} {
		h := &History{Ops: []Op{
			{Kind: loadgen.Set, Key: "k", Value: "a", Sent: 1, Done: 2},
			{Kind: loadgen.Set, Key: "k", Value: "b", Sent: 3, Done: 4},
			{Kind: loadgen.Get, Key: "k", Value: read, Sent: 5, Done: 6, Final: true},
		}}
		if got := Linearizable(h, time.Minute); got.Verdict != want || got.Checked != 3 {
			t.Errorf("read of %q: got %+v, want %s for 3 operations", read, got, want)
		}
	}
}

func TestHistoryFileQuotesKeysAndValues(t *testing.T) {
	h := &History{}
	for _, text := range []string{"plain", "a,b", `a"b`, "a\nb", " a"} {
		h.Ops = append(h.Ops, Op{Kind: loadgen.Set, Key: text, Value: text, Sent: time.Second, Done: -1})
	}
	var file bytes.Buffer
	if err := h.Write(&file); err != nil {
		t.Fatal(err)
	}
	if got, err := Read(&file, ReadLimits{}); err != nil || !slices.Equal(got.Ops, h.Ops) {
		t.Errorf("got %+v, %v, want %+v", got, err, h)
	}
}
