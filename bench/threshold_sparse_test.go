package bench

import (
	"testing"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
)

// A limit between the bounds of a coarse outage is undecided. Bounds that are close do not weaken a threshold.
func TestThresholdOnCoarseOutage(t *testing.T) {
	for _, c := range []struct {
		lowMs     float64
		threshold string
		want      Held
	}{
		{100, "outage.p50<500ms", HeldYes},
		{100, "outage.p50<300ms", HeldUnknown},
		{100, "outage.p50>300ms", HeldUnknown},
		{100, "outage.p50<50ms", HeldNo},
		{395, "outage.p50<398ms", HeldNo},
	} {
		threshold, err := ParseThreshold(c.threshold)
		if err != nil {
			t.Fatal(err)
		}

		got, line := threshold.Check(result.Arm{Faults: []result.FaultSummary{{
			Kind:        faultkind.LeaderKill,
			Trials:      10,
			OutageMs:    result.Quantiles{N: 10, P50: new(400.0)},
			OutageLowMs: result.Quantiles{N: 10, P50: &c.lowMs},
		}}})
		if got != c.want {
			t.Errorf("between %v and 400 ms: got %s, want %s", c.lowMs, line, c.want)
		}
	}
}
