package hostwatch

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/loadgen"
)

const ms = time.Millisecond

// record returns 20 s of samples of 100 ms each, modified by change.
func record(change func(i int, s *Sample)) *Meter {
	m := &Meter{}
	for i := range 200 {
		s := Sample{Span: Span{time.Duration(i) * 100 * ms, time.Duration(i+1) * 100 * ms}}
		change(i, &s)
		m.Add(s)
	}
	return m
}

func TestFindingReportsPauseLengthAndPeriod(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, periodic := range []bool{true, false} {
		w := record(func(_ int, s *Sample) {
			end := s.To - time.Duration(random.IntN(1000))*time.Microsecond
			if !periodic {
				end -= time.Duration(random.IntN(90)) * ms
			}
			if random.IntN(4) > 0 { // a quota is not exhausted in every period
				s.Pauses = []Span{{end - 8*ms, end}}
			}
		}).Between(0, time.Minute)
		got := w.Findings()
		if len(got) != 1 || got[0].Values["median_ms"] != 8.0 || (got[0].Values["period_ms"] == 100.0) != periodic ||
			!periodic && got[0].Values["period_ms"] != nil || len(w.Disturbances()) != 0 {
			t.Errorf("periodic %v: got %v and the disturbances %v", periodic, got, w.Disturbances())
		}
	}
}

func TestHeavyStealIsADisturbance(t *testing.T) {
	for steal, want := range map[float64]bool{0: false, 0.4: false, 0.6: true} {
		got := record(func(i int, s *Sample) { s.Steal = steal * float64(i%2) }).Between(0, time.Minute).Disturbances()
		if (len(got) == 1 && got[0].Code == finding.CPUSteal) != want {
			t.Errorf("%v steal for half of the time: got %v", steal, got)
		}
	}
}

func TestModerateStealLowersCapacityUnlessItIsThrottling(t *testing.T) {
	for _, c := range []struct {
		steal  float64
		paused time.Duration // per second
		want   bool
	}{{0.05, 0, false}, {0.15, 0, true}, {0.15, 90 * ms, false}, {0.3, 0, true}} {
		w := Window{{Span: Span{0, time.Second}, Steal: c.steal, Pauses: []Span{{0, c.paused}}}}
		if got := w.CapacityLosses(); (len(got) == 1 && got[0].Code == finding.CPUSteal) != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
		if got := w.Interruptions(); (len(got) > 0 && got[0].Code == finding.CPUSteal) != c.want {
			t.Errorf("%+v: got the warnings %v", c, got)
		}
	}
}

func TestBurstOfStealIsAStallUnlessItIsThrottling(t *testing.T) {
	w := Window{
		{Span: Span{0, 200 * ms}, Steal: 0.1},
		{Span: Span{200 * ms, 400 * ms}, Steal: 0.6},
		{Span: Span{400 * ms, 600 * ms}, Steal: 0.3, Pauses: []Span{{470 * ms, 500 * ms}, {570 * ms, 600 * ms}}},
		{Span: Span{600 * ms, time.Minute}},
	}
	if got := w.Stalls(); len(got) != 1 || got[0] != w[1].Span {
		t.Errorf("got %v, want %v", got, w[1].Span)
	}
}

func TestLagIsAttributedToGeneratorUnlessHostPaused(t *testing.T) {
	paused := record(func(_ int, s *Sample) { s.Pauses = []Span{{s.To - 8*ms, s.To}} })
	for _, c := range []struct {
		name          string
		host          *Meter
		lag, p50, p99 float64 // the service time is 1 ms at p50, and 20 ms at p99
		want          string
	}{
		{"small compared with the tail", nil, 1400, 1000, 21_400, ""},
		{"inflates the tail", nil, 8000, 1000, 28_000, finding.LatencyInflated},
		{"inflates the median", nil, 8000, 4000, 28_000, finding.GeneratorLate},
		{"host pauses", paused, 8000, 4000, 28_000, ""},
		{"more than the pauses", paused, 30_000, 1000, 50_000, finding.LatencyInflated},
	} {
		got := ""
		for _, f := range c.host.Check(loadgen.Stats{
			To: 20 * time.Second, OK: 1, SendLagUs: loadgen.Quantiles{P99: &c.lag},
			ResponseUs: loadgen.Quantiles{P50: &c.p50, P99: &c.p99},
			ServiceUs:  loadgen.Quantiles{P50: new(1000.0), P99: new(20_000.0)},
		}) {
			got += string(f.Code)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOnlyAHostThatStaysBusyIsInvalid(t *testing.T) {
	for busySamples, want := range map[int]exit.Code{0: exit.OK, 20: exit.OK, 200: exit.Invalid} {
		synctest.Test(t, func(t *testing.T) {
			m, start := &Meter{}, time.Now()
			all := record(func(i int, s *Sample) {
				if i < busySamples {
					s.Others, s.Top = 1, "spin"
				}
			})
			err := m.awaitQuiet(t.Context(), func() time.Duration {
				m.samples = all.Between(0, time.Since(start)) // as they arrive
				return time.Since(start)
			}, 15*time.Second)
			if exit.Of(err) != want || err != nil && !strings.Contains(err.Error(), `"spin", used 100%`) {
				t.Errorf("%d busy samples: got %v, want exit code %d", busySamples, err, want)
			}
		})
	}
}
