package trials

import (
	"cmp"
	"errors"
	"slices"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/raftmark/raftmark/bench/fault/faultkind"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/reports/internal/faults"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/plot"
)

// The curve must be that of all operations.
func TestCurveAgreesWithTheTables(t *testing.T) {
	quoted := hdrhistogram.New(1, 1e9, 3)
	for i := range int64(20_000) {
		if err := quoted.RecordValue(500 + i/4); err != nil {
			t.Fatal(err)
		}
	}

	q := result.Quantiles(stats.OrderOfHistogram(quoted))

	r := &result.Result{Dir: t.TempDir()}
	r.Summary.Arms = []result.Arm{{Name: "transport=quic,nodes=5", Steady: &result.Steady{DurationS: 10, ResponseUs: q}}}
	w, err := result.Create(r.Dir)
	if err == nil {
		err = errors.Join(w.WritePercentiles("response-transport-quic_nodes-5", quoted), w.Close())
	}
	if err != nil {
		t.Fatal(err)
	}

	curve := func() []plot.Percentile { return newSpectrum(model.New(r)).panels()[0].Arms[0].Response }

	line := curve()
	ascending := slices.IsSortedFunc(line, func(a, b plot.Percentile) int { return cmp.Compare(a.Us, b.Us) })
	if len(line) < 40 || !ascending || line[len(line)-1].Us > *q.Max {
		t.Errorf("got %v, want at least 40 ascending points up to %v", line, *q.Max)
	}
	if p99 := (plot.Percentile{Q: .99, Us: *q.P99}); !slices.Contains(line, p99) {
		t.Errorf("got %v, want a line through %v", line, p99)
	}

	// The export of an earlier release omits disturbed time, which the result's table includes.
	r.Summary.Arms[0].Steady.Whole = &result.RunLatencies{ResponseUs: result.Quantiles{
		N: 21_000, P50: new(3100.0), P99: new(12_500.0), Max: new(13_000.0),
	}}
	if got, want := curve(), []plot.Percentile{{Q: .5, Us: 3100}, {Q: .99, Us: 12_500}}; !slices.Equal(got, want) {
		t.Errorf("with disturbed time: got %v, want %v", got, want)
	}
}

// Operations that a leader kill interrupts were scheduled before the kill, and fail before the process has exited. The
// chart of latency during faults must include these operations, so each time window (returned by faults.Struck) starts
// when the kill command is issued.
func TestFaultWindowIncludesInFlightOperations(t *testing.T) {
	a := &model.Arm{Trials: map[string][]result.Trial{
		"leader-kill":  {{CommandUs: 1_000_000, InjectUs: 1_005_000, EndUs: 3_000_000}},
		faultkind.NoOp: {{CommandUs: 5_000_000, InjectUs: 5_000_000, EndUs: 6_000_000}},
	}}
	windows := faults.Struck(a)
	if want := []model.Window{{From: 1_000_000, To: 3_000_000}}; !slices.Equal(windows, want) {
		t.Errorf("got %v, want %v", windows, want)
	}
}
