package bench

import (
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
)

func TestBoundFromBusyHostCannotFailThreshold(t *testing.T) {
	latency := func(us float64) result.Quantiles { return result.Quantiles{N: 1000, P50: &us} }
	bound := result.Arm{
		Steady: &result.Steady{ResponseUs: latency(27118), CommitUs: latency(20_000), Disturbed: true, DiskBytes: 2 << 20},
		Closed: []result.ClosedPoint{{Proposers: 1, PerS: 1000, N: 1000, Disturbed: true}},
		Faults: []result.FaultSummary{{Kind: result.KindLeaderKill, OutageMs: latency(300), Disturbed: true}},
	}
	oneBusyRun := result.Arm{Steady: &result.Steady{ResponseUs: latency(1000)}, SteadyRuns: []result.SteadyRun{
		{Run: 1, ResponseUs: latency(1000)}, {Run: 2, ResponseUs: latency(27118), Disturbed: true},
	}}
	for _, c := range []struct {
		arm  result.Arm
		text string
		want Held
	}{
		{bound, "response.p50<5ms", HeldUnknown}, {bound, "response.p50<50ms", HeldYes},
		{bound, "response.p50>5ms", HeldUnknown}, {bound, "commit.p50<5ms", HeldUnknown},
		{bound, "outage.p50<200ms", HeldUnknown}, {bound, "throughput>2000/s", HeldUnknown},
		{bound, "disk_use<1MiB", HeldNo},
		{oneBusyRun, "response.p50<5ms", HeldYes}, {oneBusyRun, "response.p50<500us", HeldNo},
	} {
		threshold, err := ParseThreshold(c.text)
		if err != nil {
			t.Fatal(err)
		}
		if got, sentence := threshold.Check(c.arm); got != c.want || strings.Contains(sentence, "0000000") ||
			!strings.Contains(sentence, ": "+c.want.word()+" with ") {
			t.Errorf("%s: got %q, want %s, with rounded numbers", c.text, sentence, c.want)
		}
	}
}
