package analysis_test

import (
	"testing"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestMissIsExplainedOnlyIfNoWriteCanBeLost(t *testing.T) {
	passed := result.Safety{Linearizable: result.SafetyOK}
	for _, c := range []struct {
		misses int64
		safety result.Safety
		code   result.FindingCode
		want   string
	}{
		{0, passed, "", "7032 hits, no misses"},
		{1, passed, "", "7032 hits, 1 miss (a key not yet written)"},
		{5, passed, "", "7032 hits, 5 misses (keys not yet written)"},
		{5, passed, finding.ServerEvicted, "7032 hits, 5 misses"},
		{5, passed, finding.KeysSkipped, "7032 hits, 5 misses"},
		{5, result.Safety{Linearizable: result.SafetyOK, Lost: 1}, "", "7032 hits, 5 misses"},
		{5, result.Safety{Linearizable: result.SafetyUnknown}, "", "7032 hits, 5 misses"},
	} {
		s := &result.Summary{
			Arms:     []result.Arm{{Reads: result.ReadCounts{Hits: 7032, Misses: c.misses}, Safety: c.safety}},
			Findings: []result.Finding{{Code: c.code}},
		}
		if got := analysis.ReadsText(s); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
