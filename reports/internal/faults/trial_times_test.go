package faults

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/reports/internal/model"
)

func withPlainSpaces(text string) string { return strings.ReplaceAll(text, "\u00a0", " ") }

func TestTrialTextAddsUp(t *testing.T) {
	const phases = "detect 5.00 ms, elect 3.00 ms, first commit 2.00 ms, client 2.00 ms"
	for _, c := range []struct {
		lastAckUs, outageEndUs int64
		outageMs               float64
		want                   string
	}{
		{1_000_000, 1_012_000, 12, "12.0 ms (" + phases + ")"},
		{998_000, 1_012_000, 14, "14.0 ms (2.00 ms since the last ack, " + phases + ")"},
		{1_002_000, 1_012_000, 10, "10.0 ms (" + phases + ", minus 2.00 ms until the last ack)"},
		{1_000_000, 1_557_000, 57, "57.0 ms, 500 ms after the fault; the failover took 12.0 ms (" + phases + ")"},
		{1_000_000, 2_157_000, 57, "57.0 ms, 100 ms after the healing; the failover took 12.0 ms (" + phases + ")"},
		{1_000_000, -1, 57, "57.0 ms; the failover took 12.0 ms (" + phases + ")"},
	} {
		trial := result.Trial{
			Kind:        faultkind.LeaderKill,
			InjectUs:    1_000_000,
			LastAckUs:   c.lastAckUs,
			DetectUs:    1_005_000,
			ElectUs:     1_008_000,
			CommitUs:    1_010_000,
			FirstAckUs:  1_012_000,
			CommandUs:   1_000_000,
			RecoverUs:   max(1_012_000, c.outageEndUs),
			HealUs:      2_000_000,
			OutageEndUs: c.outageEndUs,
			OutageMs:    c.outageMs,
		}
		if got := withPlainSpaces(trialText(trial)); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
		if float64(trial.RecoveryUs()) < 1e3*c.outageMs {
			t.Errorf("%s: got a recovery time of %d µs, want at least the outage", c.want, trial.RecoveryUs())
		}
	}
}

// An earlier release took a gap 2.7 s after the loss of a region without the leader as its outage.
func TestStoredTrialWithSparedLeaderHasOnlyBounds(t *testing.T) {
	const kind = faultkind.RegionLoss
	for lastAckUs, want := range map[int64]result.BoundCause{3_700_000: result.ByOldStall, 1_200_000: ""} {
		trial := result.Trial{
			Arm:         "a",
			Kind:        kind,
			Trial:       1,
			CommandUs:   1_000_000,
			InjectUs:    1_000_000,
			LastAckUs:   lastAckUs,
			CommitUs:    -1,
			FirstAckUs:  lastAckUs + 80_000,
			HealUs:      4_000_000,
			RecoverUs:   4_005_000,
			EndUs:       5_000_000,
			OutageMs:    80,
			OutageEndUs: -1,
			NormalMs:    -1,
		}
		summary := result.FaultSummary{Kind: kind, Trials: 1, OutageMs: result.Quantiles{N: 1, P50: new(80.0)}}
		s := Of(model.New(&result.Result{
			Summary: result.Summary{Arms: []result.Arm{{Name: "a", Faults: []result.FaultSummary{summary}}}},
			Trials:  []result.Trial{trial},
		}))

		if got := s.value(s.Arms[0], metric.Outage, kind); got.Value == 0 || got.Cause != want {
			t.Errorf("gap at %d µs: got the outage %+v, want the cause %q", lastAckUs, got, want)
		}
		if got := resumedUs(&trial); got != -1 {
			t.Errorf("got a first acknowledgement at %d µs, want no mark", got)
		}

		for normalMs, want := range map[float64]string{-1: "not measured", 0: "until healed + 5.00 ms", 2900: "105 ms"} {
			trial.NormalMs = normalMs
			if got := withPlainSpaces(recoveryCell(recoveryUs(s.Study, trial), trial).Text); got != want {
				t.Errorf("normal for %v ms: got the recovery time %q, want %q", normalMs, got, want)
			}
		}
	}
}
