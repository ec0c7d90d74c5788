package observe

import (
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/loadgen"
)

const ms = time.Millisecond

// steadyBaseline holds the steady-state latency and throughput of the operations in these tests.
var steadyBaseline = Baseline{P50: ms / 2, P99: ms / 2, PerS: 1000}

func TestOutageIsTheLongestGapThatOverlapsTheTrial(t *testing.T) {
	o := Observations{acks: []time.Duration{10 * ms, 900 * ms, 1000 * ms, 1100 * ms, 1400 * ms, 1500 * ms, 4000 * ms}}
	for _, c := range []struct {
		from, to time.Duration
		want     Gap
	}{
		{900 * ms, 1600 * ms, Gap{From: 1100 * ms, To: 1400 * ms}},
		{950 * ms, 1600 * ms, Gap{From: 1100 * ms, To: 1400 * ms}},
		{20 * ms, 1600 * ms, Gap{From: 10 * ms, To: 900 * ms}},         // starts at the last earlier acknowledgement
		{5 * ms, 20 * ms, Gap{From: 10 * ms, To: 20 * ms, Open: true}}, // no earlier acknowledgement
		{950 * ms, 3000 * ms, Gap{From: 1500 * ms, To: 3000 * ms, Open: true}},
		{950 * ms, 4000 * ms, Gap{From: 1500 * ms, To: 4000 * ms}},
		{5000 * ms, 5100 * ms, Gap{From: 4000 * ms, To: 5100 * ms, Open: true}},
	} {
		if got := o.Outage(c.from, c.to); got != c.want {
			t.Errorf("Outage(%v, %v) = %+v, want %+v", c.from, c.to, got, c.want)
		}
	}
}

// The system has not recovered while earlier operations are still pending, even if new operations are fast again.
func TestRecoveryWaitsForBacklog(t *testing.T) {
	o := New(benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Intended < 1400*ms {
			e.Done = 1400 * ms
			if e.Intended >= 1300*ms {
				e.Done = 1900 * ms
			}
		}
	}), nil, steadyBaseline)
	if got := o.Recovery(500*ms, 1400*ms, 3000*ms); got != 1900*ms {
		t.Errorf("got recovery at %v, want 1.9s", got)
	}
}

func TestPersistentFailuresNeverRecover(t *testing.T) {
	o := New(benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		if e.Intended >= 1000*ms && e.Seq%20 == 0 { // 5 failures in each 100 ms window
			e.Outcome = loadgen.Failed
			e.Done = e.Intended + ms/10
		}
	}), nil, steadyBaseline)
	if got := o.Recovery(500*ms, 1400*ms, 3000*ms); got != Never {
		t.Errorf("got recovery at %v, want Never, because every window has failed operations", got)
	}
}

// The expected ranks come from the standard tables of distribution-free confidence intervals for the median.
func TestMedianRank(t *testing.T) {
	medianRank := func(n int) (int, bool) {
		values := make([]float64, n)
		for i := range values {
			values[i] = float64(i)
		}
		if m := MedianOf(values); m.Low != nil && *m.Low+*m.High == float64(n-1) {
			return int(*m.Low), true
		}
		return 0, false
	}

	for n, want := range map[int]int{6: 0, 9: 1, 10: 1, 12: 2, 20: 5, 100: 39} {
		if k, ok := medianRank(n); !ok || k != want {
			t.Errorf("n=%d: got lower rank %d (interval exists: %v), want %d", n, k, ok, want)
		}
	}

	for _, n := range []int{0, 1, 5} {
		if _, ok := medianRank(n); ok {
			t.Errorf("n=%d: got a confidence interval, want none for so few values", n)
		}
	}
}
