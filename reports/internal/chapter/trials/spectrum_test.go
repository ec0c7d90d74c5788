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

// The percentile chart shades the range between the fastest and the slowest run. That range ends at the highest
// percentile for which the shortest run has enough operations.
func TestRunToRunRangeSpansFastestToSlowestRun(t *testing.T) {
	runs := []result.SteadyRun{
		{ResponseUs: result.Quantiles{P50: new(100.0), P90: new(150.0), P99: new(900.0)}},
		{ResponseUs: result.Quantiles{P50: new(200.0), P90: new(450.0)}},
		{ResponseUs: result.Quantiles{P50: new(300.0), P90: new(350.0), P99: new(500.0)}},
	}

	want := []plot.PercentileRange{{Q: .5, LowUs: 100, HighUs: 300}, {Q: .9, LowUs: 150, HighUs: 450}}
	if got := runBand(runs); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if runBand(runs[:1]) != nil {
		t.Error("got a run-to-run range for a single run, want nil")
	}
}

// The recorded operations include disturbed time, and are a sample. The curve must be that of the tables instead.
func TestCurveAgreesWithTheTables(t *testing.T) {
	quoted := hdrhistogram.New(1, 1e9, 3)
	for i := range int64(20_000) {
		if err := quoted.RecordValue(500 + i/4); err != nil {
			t.Fatal(err)
		}
	}

	q := result.Quantiles(stats.OrderOfHistogram(quoted))

	for name, c := range map[string]struct {
		disturbedS float64
		exported   bool
		pointsMin  int
	}{
		"disturbed":                      {1, true, 40},
		"undisturbed, with a sample":     {0, true, 40},
		"disturbed, without the exports": {1, false, 6},
	} {
		t.Run(name, func(t *testing.T) {
			r := &result.Result{Dir: t.TempDir()}
			r.Summary.Arms = []result.Arm{{
				Name:   "transport=quic,nodes=5",
				Steady: &result.Steady{DurationS: 10, DisturbedS: c.disturbedS, ResponseUs: q},
			}}
			if c.exported {
				w, err := result.Create(r.Dir)
				if err == nil {
					err = errors.Join(w.WritePercentiles("response-transport-quic_nodes-5", quoted), w.Close())
				}
				if err != nil {
					t.Fatal(err)
				}
			}

			x := newSpectrum(model.New(r))
			for range 1000 {
				x.seen[x.Arms[0]].faultFree.Add(&result.OpRow{SampledOneIn: 1, Outcome: "ok"}, 12_500)
			}

			line := x.panels()[0].Arms[0].Response
			ascending := slices.IsSortedFunc(line, func(a, b plot.Percentile) int { return cmp.Compare(a.Us, b.Us) })
			if len(line) < c.pointsMin || !ascending || line[len(line)-1].Us > *q.Max {
				t.Errorf("got %v, want at least %d ascending points up to %v", line, c.pointsMin, *q.Max)
			}
			if p99 := (plot.Percentile{Q: .99, Us: *q.P99}); !slices.Contains(line, p99) {
				t.Errorf("got %v, want a line through %v", line, p99)
			}
		})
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
