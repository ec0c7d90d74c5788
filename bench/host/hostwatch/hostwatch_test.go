package hostwatch

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

const ms = time.Millisecond

// meterWithSamples returns a Meter with 200 samples of 100 ms each. It calls modifySample on each sample.
func meterWithSamples(modifySample func(i int, s *Sample)) *Meter {
	m := &Meter{}
	for i := range 200 {
		s := Sample{Span: Span{time.Duration(i) * 100 * ms, time.Duration(i+1) * 100 * ms}}
		modifySample(i, &s)
		m.Add(s)
	}
	return m
}

// A finding is a warning about the host. A disturbance is a finding that justifies repeating the measurement.
func TestFindingReportsPauseLengthAndPeriod(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, periodic := range []bool{true, false} {
		window := meterWithSamples(func(_ int, s *Sample) {
			end := s.To - time.Duration(random.IntN(1000))*time.Microsecond
			if !periodic {
				end -= time.Duration(random.IntN(90)) * ms
			}
			if random.IntN(4) > 0 { // a cgroup's CPU quota is not exhausted in every period
				s.Pauses = []Span{{end - 8*ms, end}}
			}
		}).Between(0, time.Minute)
		got := window.Findings()
		if len(got) != 1 || got[0].Values["median_ms"] != 8.0 || (got[0].Values["period_ms"] == 100.0) != periodic ||
			(!periodic && got[0].Values["period_ms"] != nil) || len(window.Disturbances()) != 0 {
			t.Errorf("periodic = %v: got findings %v and disturbances %v; "+
				"want one finding of 8 ms pauses, with a period only if periodic, and no disturbance", periodic, got,
				window.Disturbances())
		}
	}
}

func TestHighCPUStealIsReportedAsDisturbance(t *testing.T) {
	for steal, want := range map[float64]bool{0: false, 0.4: false, 0.6: true} {
		got := meterWithSamples(func(i int, s *Sample) { s.Steal = steal * float64(i%2) }).Between(0,
			time.Minute).Disturbances()
		if (len(got) == 1 && got[0].Code == finding.CPUSteal) != want {
			t.Errorf("CPU steal of %v for half of the time: got disturbances %v, want a disturbance only at a steal of 0.6",
				steal,
				got)
		}
	}
}

// CPU steal during a host pause is ignored, because the benchmark's own load can cause cgroup throttling.
func TestModerateCPUStealIsReportedUnlessCausedByThrottling(t *testing.T) {
	for _, c := range []struct {
		steal      float64
		pausedTime time.Duration // paused time per second
		want       bool
	}{{0.05, 0, false}, {0.15, 0, true}, {0.15, 90 * ms, false}, {0.3, 0, true}} {
		window := Window{{Span: Span{0, time.Second}, Steal: c.steal, Pauses: []Span{{0, c.pausedTime}}}}
		if got := window.CapacityLosses(); (len(got) == 1 && got[0].Code == finding.CPUSteal) != c.want {
			t.Errorf("%+v: got capacity losses %v, want a CPU steal finding only if the case expects one", c, got)
		}
		if got := window.Interruptions(); (len(got) > 0 && got[0].Code == finding.CPUSteal) != c.want {
			t.Errorf("%+v: got interruptions %v, want a CPU steal finding only if the case expects one", c, got)
		}
	}
}

func TestCPUStealBurstCountsAsStallUnlessCausedByThrottling(t *testing.T) {
	window := Window{
		{Span: Span{0, 200 * ms}, Steal: 0.1},
		{Span: Span{200 * ms, 400 * ms}, Steal: 0.6},
		{Span: Span{400 * ms, 600 * ms}, Steal: 0.3, Pauses: []Span{{470 * ms, 500 * ms}, {570 * ms, 600 * ms}}},
		{Span: Span{600 * ms, time.Minute}},
	}
	if got := window.Stalls(); len(got) != 1 || got[0] != window[1].Span {
		t.Errorf("got stalls %v, want only %v", got, window[1].Span)
	}
}

func TestSendLagIsAttributedToLoadGeneratorUnlessHostPaused(t *testing.T) {
	pausedHost := meterWithSamples(func(_ int, s *Sample) { s.Pauses = []Span{{s.To - 8*ms, s.To}} })
	for _, c := range []struct {
		name          string
		host          *Meter
		lag, p50, p99 float64 // the service time is 1 ms at p50, and 20 ms at p99
		want          string
	}{
		{"lag is small compared with the p99", nil, 1400, 1000, 21_400, ""},
		{"lag inflates the p99", nil, 8000, 1000, 28_000, finding.LatencyInflated},
		{"lag inflates the median", nil, 8000, 4000, 28_000, finding.GeneratorLate},
		{"host pauses explain the lag", pausedHost, 8000, 4000, 28_000, ""},
		{"lag exceeds the host pauses", pausedHost, 30_000, 1000, 50_000, finding.LatencyInflated},
	} {
		got := ""
		for _, f := range c.host.Check(loadgen.Stats{
			To:         20 * time.Second,
			OK:         1,
			SendLagUs:  loadgen.Quantiles{P99: &c.lag},
			ResponseUs: loadgen.Quantiles{P50: &c.p50, P99: &c.p99},
			ServiceUs:  loadgen.Quantiles{P50: new(1000.0), P99: new(20_000.0)},
		}) {
			got += string(f.Code)
		}
		if got != c.want {
			t.Errorf("%s: got finding codes %q, want %q", c.name, got, c.want)
		}
	}
}

func TestThrottlingIsWeightedByTime(t *testing.T) {
	w := Window{{Span: Span{0, time.Second}, Throttled: 50}, {Span: Span{time.Second, 4 * time.Second}}}
	if got := w.Interruptions(); len(got) != 1 || got[0].Code != finding.CPUThrottled || got[0].Values["percent"] != 12.5 {
		t.Errorf("got %v, want a warning about 12.5%% of the periods", got)
	}
	if got := append(w[1:].Interruptions(), w.Disturbances()...); len(got) > 0 {
		t.Errorf("got %v, want no warning without throttling, and no repeated run", got)
	}
}

func TestClaimedProcessesAreNotInterference(t *testing.T) {
	m := &Meter{}
	busySecond := func(from time.Duration) Window {
		m.Add(Sample{Span: Span{from, from + time.Second}, Others: 0.5, Top: "server"})
		return m.Latest()
	}

	releaseFirst := m.ClaimAll()
	releaseSecond := m.ClaimAll()
	releaseFirst()
	releaseFirst()
	if w := busySecond(0); len(w.Interference().Suspect)+len(w.Findings()) > 0 || w[0].Own != 0.5 {
		t.Errorf("with a claim: got %+v, want only the benchmark's own work", w)
	}

	releaseSecond()
	if w := busySecond(time.Second); len(w.Interference().Foreign) == 0 {
		t.Errorf("without a claim: got %+v, want a busy host", w)
	}
}
