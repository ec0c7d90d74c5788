package loadgen

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
)

func TestSelfMonitorDetectsGCPausesAndClockSteps(t *testing.T) {
	w := newSelfWatch(clock.New())
	w.begin()
	for range 5 {
		runtime.GC()
	}
	if health := w.end(); health.GCPauses < 5 || health.GCPauseMaxUs <= 0 || health.GCPauseMaxUs < health.GCPauseP99Us ||
		len((Stats{Self: &health}).disturbed()) != 0 {
		t.Errorf("got health data %+v and warnings %v, want at least 5 GC pauses and no warning", health,
			Stats{Self: &health}.disturbed())
	}

	for _, step := range []time.Duration{-time.Second, 50 * time.Millisecond} {
		w := newSelfWatch(clock.New())
		w.begin()
		w.wall = func() time.Time { return time.Now().Add(step) }
		health := w.end()
		measuredStep := time.Duration(health.ClockStepUs) * time.Microsecond
		if (measuredStep-step).Abs() > 10*time.Millisecond || len((Stats{Self: &health}).disturbed()) != 1 {
			t.Errorf("clock step of %v: got a measured step of %v and warnings %v, want a matching step and one warning", step,
				measuredStep, Stats{Self: &health}.disturbed())
		}
	}
}

func TestGCPauseQuantiles(t *testing.T) {
	bucketEdges := []float64{0, 0.0001, 0.002, 0.1, 1}
	for _, c := range []struct {
		counts   []uint64
		p99, max float64 // µs
	}{
		{[]uint64{0, 0, 0, 0}, 0, 0},
		{[]uint64{0, 50, 1, 0}, 0, 2000}, // too few pauses for a p99
		{[]uint64{0, 199, 1, 0}, 100, 2000},
		{[]uint64{0, 195, 4, 1}, 2000, 100_000},
	} {
		var health Self
		health.pauses(c.counts, bucketEdges)
		if health.GCPauseP99Us != c.p99 || health.GCPauseMaxUs != c.max {
			t.Errorf("bucket counts %v: got %+v, want p99 %v and maximum %v", c.counts, health, c.p99, c.max)
		}
	}
}

// Violating any single validity condition of the generator invalidates the result. See rule R16 in
// docs/contributing/rules.md.
func TestEachViolatedConditionInvalidatesResult(t *testing.T) {
	us := func(v float64) *float64 { return &v }
	validStats := Stats{
		OK:           1000,
		Offered:      1000,
		OfferedPerS:  1000,
		AchievedPerS: 1000,
		ResponseUs:   Quantiles{P50: us(500)},
		ServiceUs:    Quantiles{P50: us(450)},
		SendLagUs:    Quantiles{N: 1000, P99: us(5000)},
		Self:         &Self{},
	}
	if got := validStats.Invalid(); len(got) != 0 {
		t.Fatalf("valid stats: Invalid() = %q, want no reasons", got)
	}

	for _, c := range []struct {
		violate func(*Stats)
		want    string
	}{
		{func(s *Stats) { s.Self = &Self{ClockStepUs: -20_000} }, "moved by -20 ms"},
		{func(s *Stats) { s.AchievedPerS = 989 }, "achieved 989.0 of"},
		{func(s *Stats) { s.SendLagUs.P99, s.ResponseUs.P50 = us(1001), us(1600) }, "send lag p99"},
		{func(s *Stats) { s.Early = 1 }, "dispatched early"},
		{func(s *Stats) { s.OK = 0 }, "none of"},
	} {
		s := validStats
		c.violate(&s)
		if got := s.Invalid(); len(got) != 1 || !strings.Contains(got[0], c.want) {
			t.Errorf("got %q, want only %q", got, c.want)
		}
		s.Closed = true // a closed loop has no schedule, so send lag does not apply
		if got := s.Invalid(); strings.Contains(c.want, "send lag") && len(got) != 0 {
			t.Errorf("closed loop: Invalid() = %q, want no reasons", got)
		}
	}
}
