package observe

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// The warm-up is too short for a p99. The steady phase has 10 operations per bin, an outage, and a remainder.
func TestEveryBinHasTheP99OfItsWindow(t *testing.T) {
	entries := benchtest.Ops(0, 3000*ms, func(e *loadgen.Entry) {
		e.Done = e.Intended + time.Duration(e.Seq*37%900)*time.Microsecond
		if e.Intended >= 1000*ms && e.Intended < 1500*ms {
			e.Done = 1505 * ms
		}
	})
	phases := newPhaseLog(span{PhaseWarmup, 0, 0}, span{PhaseSteady, 200 * ms, 3000 * ms})

	for _, b := range Timeline(OpsOf(entries), withoutFaults(phases, 0, 3000*ms), Clock{}) {
		if b.Phase == PhaseWarmup || b.OK == 0 {
			if b.P99Us != -1 {
				t.Fatalf("got %+v, want no p99", b)
			}
			continue
		}

		var window []int64
		for _, e := range entries {
			if us := e.Done.Microseconds(); us >= b.P99FromUs && us < b.P99ToUs {
				window = append(window, e.Response().Microseconds())
			}
		}
		slices.Sort(window)
		if len(window) < stats.MinSample(0.99) || b.P99Us != stats.Quantile(window, 0.99) ||
			b.P99FromUs < 200_000 || b.P99FromUs > b.StartUs || b.P99ToUs <= b.StartUs {
			t.Fatalf("got %+v, want the p99 of a window in the phase that has the bin; it has %d values", b, len(window))
		}
		if b.OK >= int64(stats.MinSample(0.99)) && b.P99ToUs-b.P99FromUs != b.WidthUs {
			t.Fatalf("got %+v, want the bin's own p99", b)
		}
	}
}
