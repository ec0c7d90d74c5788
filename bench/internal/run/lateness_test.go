package run

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/cpuwait"
	"github.com/raftmark/raftmark/bench/internal/benchtest"
	"github.com/raftmark/raftmark/bench/internal/observe"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/internal/stats"
	"github.com/raftmark/raftmark/loadgen"
)

// Each case adds the lateness of two packets to every operation of a run on a 10 ms round trip.
func TestLatenessIsJudgedByItsEffect(t *testing.T) {
	race.SkipSequential(t)
	need.FullSuite(t)
	for _, c := range []struct {
		name      string
		tail      time.Duration // the system's own latency, for one operation in 20; the others take 11 ms
		lateShare float64
		late      time.Duration
		spread    time.Duration // the width of a uniform distribution that is added to the latency
		rttUs     float64       // the configured round trip, if it is not 10 ms
		cpuWait   *cpuwait.Meter
		want      result.FindingCode
		inflated  string
	}{
		{name: "immaterial for a round trip", tail: 11 * ms, lateShare: .2, late: ms / 2},
		{name: "next to a step in the distribution", tail: 200 * ms, lateShare: .012, late: 3 * ms, inflated: "p95"},
		{name: "small compared with every quantile", tail: 0, lateShare: .02, late: 3 * ms},
		{name: "visible in the tail", tail: 11 * ms, lateShare: .015, late: 5 * ms, inflated: "p99"},
		{name: "visible in the median", tail: 11 * ms, lateShare: .4, late: 3 * ms, want: finding.WireLate},
		{name: "with CPU waits", tail: 11 * ms, lateShare: .4, late: 3 * ms, cpuWait: &cpuwait.Meter{}, inflated: "p50"},
		{name: "every packet, behind a long queue", tail: 0, lateShare: 1, late: 2 * ms, want: finding.WireLate},
		{name: "on a slower link", tail: 11 * ms, lateShare: .4, late: 3 * ms, rttUs: 150e3, want: finding.WireLate},
		{name: "with the client's two packets", tail: 11 * ms, lateShare: .18, late: 3 * ms, want: finding.WireLate},
		{name: "a noisy host", tail: 11 * ms, lateShare: .04, late: 5 * ms, inflated: "p95"},
		{name: "a noisy host and a long link", tail: 0, lateShare: .04, late: 5 * ms, rttUs: 150e3},
		{name: "a noisy host and a wide distribution", tail: 11 * ms, spread: 200 * ms, lateShare: .03, late: 5 * ms},
		{name: "longer than a heartbeat", tail: 11 * ms, lateShare: .02, late: 80 * ms, want: finding.WireLate},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		var packets, punctual []float64
		r := &Run{Scenario: scenario.Default(), Number: 1, cpuWait: c.cpuWait}
		m := r.observing()
		m.SteadyTo = 10_000 * ms
		m.Ops = observe.OpsOf(benchtest.Ops(0, m.SteadyTo, func(e *loadgen.Entry) {
			took := 11 * ms
			if c.tail == 0 { // a queue
				took = time.Second
			} else if e.Seq%20 == 0 {
				took = c.tail
			}
			if c.spread > 0 {
				took += time.Duration(random.Int64N(int64(c.spread)))
			}

			punctual = append(punctual, float64(took.Microseconds()))
			for range 2 {
				var late time.Duration
				if random.Float64() < c.lateShare {
					late = c.late
				}
				packets = append(packets, float64(late.Microseconds()))
				took = took + late
			}
			e.Done = e.Intended + took
		}))

		slices.Sort(packets)
		slices.Sort(punctual)
		late := func(q float64) float64 { return stats.Quantile(packets, q) }
		r.judgeLateness(late, cmp.Or(c.rttUs, 10_000))
		var got result.FindingCode
		if len(r.Findings()) > 0 {
			got = r.Findings()[0].Code
		}

		period := observe.SteadyPhase{Ops: m.Ops, To: m.SteadyTo}.Record(1, nil)
		period.Amend(0, m.inflated)
		steady := observe.Pool(period)
		sum, _ := steady.Summary()
		if got != c.want || sum.Inflated != c.inflated || steady.Runs[0].Inflated != c.inflated {
			t.Errorf("%s: got finding %q and inflated quantile %q, want %q and %q", c.name, got, sum.Inflated, c.want,
				c.inflated)
		}

		waited := observe.WaitedUs(m.Ops, 0, m.SteadyTo)
		for _, q := range []float64{.5, .9, .95, .99} {
			added := waited(q) - stats.Quantile(punctual, q)
			if bound := addedMax(waited, q, late, 2); bound < added {
				t.Errorf("%s: got a bound of %v µs at quantile %v, but lateness added %v µs", c.name, bound, q, added)
			}
		}
	}
}

func TestRunWhoseRepliesAreAllLateReportsItsCommitRate(t *testing.T) {
	m := &Measurement{SteadyTo: 2000 * ms}
	m.Ops = observe.OpsOf(benchtest.Ops(0, m.SteadyTo, func(e *loadgen.Entry) { e.Outcome = loadgen.Unknown }))
	m.steady = m.Ops.Stats(0, m.SteadyTo)
	before := wireReading{at: time.Second, leader: 1, commit: 30}
	m.committedPerS = commitRate(before, wireReading{at: 3 * time.Second, leader: 1, commit: 600})
	const want = "committed 285/s, acknowledged in time 0/s"
	if got := m.steadySummary(result.SteadyRun{}); got[:min(len(got), len(want))] != want {
		t.Errorf("got %q, want the prefix %q", got, want)
	}
	if got := commitRate(wireReading{}, before); got != 0 {
		t.Errorf("got %v commits per second although no node answered at first, want 0", got)
	}
}

func TestProgressLineQuotesTheRecordedLatencies(t *testing.T) {
	m := &Measurement{SteadyTo: 1000 * ms}
	m.Ops = observe.OpsOf(benchtest.Ops(0, m.SteadyTo, func(e *loadgen.Entry) { e.Done += 3 * ms }))
	m.steady = m.Ops.Stats(0, m.SteadyTo)
	recorded := result.SteadyRun{ResponseUs: result.Quantiles{P99: new(2900.0)}, Whole: &result.RunLatencies{}}

	const want = "p99 2.9ms (undisturbed time)"
	if got := m.steadySummary(recorded); !strings.HasSuffix(got, want) {
		t.Errorf("got %q, want the suffix %q", got, want)
	}
}
