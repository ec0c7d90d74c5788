package observe

import (
	"math"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/loadgen"
)

func TestSlowestOf100SeesRecurringTailAndStallsAreCounted(t *testing.T) {
	stallAt := func(starts ...time.Duration) func(*loadgen.Entry) {
		return func(e *loadgen.Entry) {
			for _, from := range starts {
				if e.Intended >= from && e.Intended < from+100*ms {
					e.Done = from + 100*ms
				}
			}
		}
	}

	for name, c := range map[string]struct {
		change    func(*loadgen.Entry)
		slowestUs float64
		stalls    int
	}{
		"constant": {func(*loadgen.Entry) {}, 500, 0},
		"1% at five times the latency": {func(e *loadgen.Entry) {
			if e.Seq%100 == 7 {
				e.Done = e.Intended + 2500*time.Microsecond
			}
		}, 2500, 0},
		"one stall":      {stallAt(1000 * ms), 500 * math.Pow(200, 1.0/40), 1},
		"two stalls":     {stallAt(1000*ms, 3000*ms), 500 * math.Pow(200, 2.0/40), 2},
		"slow, no stall": {func(e *loadgen.Entry) { e.Done = e.Intended + 60*ms }, 60_000, 0},
	} {
		s := Pool(SteadyPhase{Ops: OpsOf(benchtest.Ops(0, 4000*ms, c.change)), To: 4000 * ms}.Record(1, nil))
		if got, _ := s.Summary(); math.Abs(got.SlowestOf100Us-c.slowestUs) > 0.01 || got.Stalls != c.stalls {
			t.Errorf("%s: got %.2f µs and %d stalls, want %.2f and %d", name, got.SlowestOf100Us, got.Stalls,
				c.slowestUs, c.stalls)
		}
	}
}

func TestEveryScalarLatencyIsMeasuredAndAveraged(t *testing.T) {
	var runs []Period
	for run := 1; run <= 2; run++ {
		vary := func(e *loadgen.Entry) { e.Done += time.Duration(run) * time.Duration(e.Seq%10) * ms }
		runs = append(runs, SteadyPhase{Ops: OpsOf(benchtest.Ops(0, 4000*ms, vary)), To: 4000 * ms}.Record(run, nil))
	}

	s := Pool(runs...)
	summary, _ := s.Summary()

	for _, f := range metric.ScalarLatencies() {
		first, _ := f.Value(&s.Runs[0])
		second, _ := f.Value(&s.Runs[1])
		if first == 0 || second == 0 {
			t.Errorf("%s: got %v and %v µs, want a measurement per run", f.Name, first, second)
		}

		for _, record := range []any{summary, pooledLatencies(s.Histograms, nil, s.wholeRuns())} {
			if got, _ := f.Value(record); math.Abs(got-(first+second)/2) > 0.01 {
				t.Errorf("%s in %T: got %v µs, want the mean of %v and %v", f.Name, record, got, first, second)
			}
		}
	}
}
