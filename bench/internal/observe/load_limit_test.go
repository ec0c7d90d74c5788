package observe

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
)

func TestSteadyPhaseRecordsALimitOfTheLoad(t *testing.T) {
	for code, want := range map[result.FindingCode]bool{finding.LoadLimited: true, finding.WireInflated: false} {
		p := Period{Duration: time.Second, Run: &result.SteadyRun{Run: 1}}
		p.Amend(0, []result.Finding{result.NewFinding(code, 1, finding.Values{"quantile": "p50"})})

		if got := Pool(p).Sums().LoadLimited; got != want {
			t.Errorf("with %s: got LoadLimited = %t, want %t", code, got, want)
		}
	}
}
