package steady_test

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/internal/steady"
)

func TestCommitRateIsLabelledAndIsALowerBoundWithReads(t *testing.T) {
	for readShare, wantBound := range map[float64]bool{0: false, .5: true} {
		r := &result.Result{}
		r.Summary.Findings = []result.Finding{{Arm: "a", Severity: result.SeverityOverload}}
		r.Summary.Arms = []result.Arm{{
			Name:   "a",
			Config: map[string]any{"load": map[string]any{"read_share": readShare}},
			Steady: &result.Steady{OfferedPerS: 2000, CommittedPerS: 280, Unknown: 100},
		}}

		s := model.New(r)
		got := steady.Finding(s, s.Arms[0])
		committed := strings.HasPrefix(got, "the cluster commits") && strings.Contains(got, "280/s")
		if !committed || strings.Contains(got, "lower bound") != wantBound {
			t.Errorf("read share %v: got %q, want the commit rate, and a lower bound = %v", readShare, got, wantBound)
		}
	}
}
