package trials

import (
	"slices"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/plot"
)

// The percentile chart shades the range between the fastest and the slowest run. That range ends at the highest
// percentile for which the shortest run has enough operations.
func TestRunToRunRangeSpansFastestToSlowestRun(t *testing.T) {
	a := &armSpectrum{}
	for run, n := range []int{1000, 100, 1000} {
		for i := range n {
			op := result.OpRow{SampledOneIn: 1, Outcome: "ok"}
			a.run(run).Add(&op, float64(100*(run+1))+float64(i)/float64(n))
		}
	}
	runRanges := runBand(a.runs)
	if len(runRanges) != len(plot.SpectrumQuantiles(100)) {
		t.Fatalf("got %d percentiles, want as many as the shortest run supports", len(runRanges))
	}
	for _, r := range runRanges {
		if r.LowUs < 100 || r.LowUs > 101 || r.HighUs < 300 || r.HighUs > 301 {
			t.Errorf("got %+v, want a range from about 100 µs (first run) to about 300 µs (third run)", r)
		}
	}
	if runBand(a.runs[:1]) != nil {
		t.Error("got a run-to-run range for a single run, want nil")
	}
}

// Operations that a leader kill interrupts were scheduled before the kill, and fail before the process has exited. The
// chart of latency during faults must include these operations, so each time window (returned by faults.Struck) starts
// when the kill command is issued.
func TestFaultWindowIncludesInFlightOperations(t *testing.T) {
	a := &model.Arm{Trials: map[string][]result.Trial{
		"leader-kill":   {{CommandUs: 1_000_000, InjectUs: 1_005_000, EndUs: 3_000_000}},
		result.KindNoOp: {{CommandUs: 5_000_000, InjectUs: 5_000_000, EndUs: 6_000_000}},
	}}
	windows := faults.Struck(a)
	if want := []model.Window{{From: 1_000_000, To: 3_000_000}}; !slices.Equal(windows, want) {
		t.Errorf("got %v, want %v", windows, want)
	}
}
