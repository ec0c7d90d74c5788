package faults

import (
	"math"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Under a load of 1,000 ops/s, an outage lasts from 2.0 to 2.3 s, and the backlog drains in the next 10 ms bin.
func TestRecoveryFromAKnownTimeline(t *testing.T) {
	const kind = faultkind.LeaderKill
	r := &result.Result{
		Summary: result.Summary{Arms: []result.Arm{{Name: "a"}}},
		Trials: []result.Trial{
			{Arm: "a", Kind: kind, Trial: 1, CommandUs: 2_000_000, RecoverUs: 2_350_000, EndUs: 4_000_000},
		},
	}

	for i := range int64(400) {
		b := result.TimelineBin{Arm: "a", StartUs: i * 10_000, WidthUs: 10_000, Offered: 10, OK: 10}
		if i >= 200 && i < 230 {
			b.OK = 0
			b.InFlight = 10 * (i - 199)
		} else if i == 230 {
			b.OK = 310
		}
		r.Timeline = append(r.Timeline, b)
	}

	s := model.New(r)
	got := RecoveryOf(s, s.Arms[0], kind)
	if got.Dip100ms != 1 || math.Abs(got.Dip1s-.3) > 1e-9 || got.BacklogText() != "300" || got.Us != 350_000 ||
		got.Failure() != "" {
		t.Errorf("got %+v, want relative throughput drops of 1 (over 100 ms) and 0.3 (over 1 s), "+
			"a backlog of 300 operations, and recovery in 350 ms",
			got)
	}

	notRecovered := result.NewFinding(finding.NotRecovered, 1, finding.Values{finding.Fault: kind, finding.Trial: 1})
	notRecovered.Arm, s.Arms[0].Trials[kind][0].Shed = "a", 1
	r.Summary.Findings = []result.Finding{notRecovered}
	got = RecoveryOf(s, s.Arms[0], kind)
	if !math.IsInf(got.Us, 1) || got.WaitedUs != 2e6 || got.Unrecovered != 1 || got.BacklogText() != "≥ 300" {
		t.Errorf("after a recovery timeout with shed operations: got %+v, want no recovery and backlog ≥ 300", got)
	}
}
