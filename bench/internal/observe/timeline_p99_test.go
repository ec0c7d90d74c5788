package observe

import (
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/hostwatch"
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

	for _, b := range Timeline(OpsOf(entries), withoutFaults(phases, 0, 3000*ms), Clock{}, nil) {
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

func TestP99OfAStepOmitsTheNextStep(t *testing.T) {
	entries := benchtest.Ops(0, 2000*ms, func(e *loadgen.Entry) {
		e.Done = e.Intended + 100*time.Microsecond
		if e.Intended >= 1000*ms {
			e.Done += 5 * ms
		}
	})
	phases := newPhaseLog(span{PhaseSteady, 0, 2000 * ms})
	labels := NewLabels(phases, []Window{
		{hostwatch.Span{From: 0, To: 1000 * ms}, Label{Step: 1}},
		{hostwatch.Span{From: 1000 * ms, To: 2000 * ms}, Label{Step: 2}},
	})

	for _, b := range Timeline(OpsOf(entries), withoutFaults(phases, 0, 2000*ms), Clock{}, labels)[:100] {
		if b.P99Us != 100 {
			t.Fatalf("got %+v, want the p99 of the first step, 100 us", b)
		}
	}
}
