package capacity

import (
	"testing"

	"github.com/raftmark/raftmark/bench/internal/run"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestRateThatSaturatesTheLoadHasAFinding(t *testing.T) {
	r := &levels{Run: &run.Run{}}
	p := result.OpenPoint{OfferedPerS: 2000, Held: 1}
	r.noteLoadLimit(&p, []result.Finding{result.NewFinding(finding.LoadLimited, 1, nil)})

	got := r.Findings()
	if !p.Disturbed || len(got) != 1 || got[0].Values[finding.At] == nil || got[0].Values[finding.OpenRate] != 2000.0 {
		t.Errorf("got %+v and %v, want a bound, and %s with its rate", p, got, finding.LoadLimited)
	}
}
