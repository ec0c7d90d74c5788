package hostwatch

import (
	"math"
	"testing"
	"time"
)

func TestBusyAndRestOnAnyNumberOfCPUs(t *testing.T) {
	for _, c := range []struct {
		cpus       int
		busy, rest float64 // the limits, in CPUs
	}{{1, 0.25, 0.2}, {2, 0.5, 0.4}, {8, 2, 0.4}, {64, 4, 0.4}} {
		for factor, above := range map[float64]bool{0.95: false, 1.05: true} {
			w := Window{{
				Span:   Span{0, time.Second},
				CPUs:   c.cpus,
				Others: factor * c.busy / float64(c.cpus),
				Own:    factor * c.rest / float64(c.cpus),
				Top:    "cc",
			}}
			if w[0].AtRest() == above {
				t.Errorf("%+v: at rest: %t, want %t", w[0], above, !above)
			}

			got := w.Findings()
			if (len(got) > 0) != above || (len(w.Interference().Foreign) > 0) != above {
				t.Fatalf("%+v: got %v, want a busy host: %t", w[0], got, above)
			}
			if above && (got[0].Values["percent"] != 100*c.busy/float64(c.cpus) || got[0].Values["process"] != "cc") {
				t.Errorf("%+v: got %v, want the limit and the process", w[0], got)
			}
		}
	}
}

func TestIdleCPUsDoNotHideSteal(t *testing.T) {
	for _, c := range []struct {
		cpus              int
		busy, steal, want float64
	}{{1, 0.5, 0.5, 0.5}, {2, 0.5, 0.5, 0.25}, {8, 4, 4, 0.5}, {64, 4, 4, 0.25}, {64, 60, 4, 0.0625}} {
		now := CPUTimes{CPUs: c.cpus, Total: float64(c.cpus), Busy: c.busy, Steal: c.steal}
		if got := now.StealSince(CPUTimes{}); math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
