package resp

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// These tests check the whole measurement path (generator, client, sockets and histograms) against a server with known
// latencies. A busy host can only add delay, so the injected latency is always a lower bound. For the upper bound, the
// tests measure the additional delay of each operation, using the server's own timestamps.

// runWithDelay runs the load described by opts against a server that delays each request. It returns the statistics and
// the client's and server's records of each operation. If beforeLoad is not nil, it is called just before the load
// starts.
func runWithDelay(
	t *testing.T, opts loadgen.Options, conns int, delay resptest.Delay, beforeLoad func(*resptest.Known),
) (
	loadgen.Stats, []measuredOp,
) {
	t.Helper()
	opts.Clock = clock.New()
	server, err := resptest.StartKnown(delay, opts.Clock)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })

	target := startTarget(t, Options{Addrs: []string{server.Addr()}, Conns: conns, Clock: opts.Clock})
	waitReady(t, target)
	h := loadgen.NewHistograms()
	trace := loadgen.NewTrace(1, 0)
	g, err := loadgen.New(opts, target, loadgen.Tee(h, trace))
	if err != nil {
		t.Fatal(err)
	}
	if beforeLoad != nil {
		beforeLoad(server)
	}
	if err := g.Run(t.Context()); err != nil {
		t.Fatal(err)
	}

	exchanges := map[string]resptest.Exchange{}
	for _, e := range server.Exchanges() {
		exchanges[e.Value] = e
	}

	var ops []measuredOp
	for _, e := range trace.Entries() {
		exchange, ok := exchanges[loadgen.FormatValueID(trace.Run(), e.Seq)]
		if !ok || e.Outcome != loadgen.OK {
			t.Fatalf("operation %d: got outcome %v and recorded by the server = %v, want OK and true", e.Seq, e.Outcome, ok)
		}
		ops = append(ops, measuredOp{e, exchange})
	}
	return h.Stats(), ops
}

// measuredOp pairs the client's and the server's record of one operation.
type measuredOp struct {
	loadgen.Entry
	server resptest.Exchange
}

func (m measuredOp) serviceTime() time.Duration  { return m.Done - m.Sent }
func (m measuredOp) timeInServer() time.Duration { return m.server.Answered - m.server.Arrived }

// exactQuantile returns the order statistic of rank ceil(q·n).
func exactQuantile(sorted []time.Duration, q float64) time.Duration {
	return sorted[int(math.Ceil(q*float64(len(sorted))))-1]
}

// quantileUpperBound returns an upper bound on quantile q of the sum of the injected and added delays, for any pairing
// of the two sorted samples. Ignoring the k largest added delays shifts the rank by at most k. So for each k, the
// quantile is at most the injected delay at rank+k plus the largest remaining added delay.
func quantileUpperBound(injectedDelays, addedDelays []time.Duration, q float64) time.Duration {
	bound := loadgen.Forever
	rank := int(math.Ceil(q*float64(len(injectedDelays)))) - 1
	for k := 0; rank+k < len(injectedDelays); k++ {
		bound = min(bound, injectedDelays[rank+k]+addedDelays[len(addedDelays)-1-k])
	}
	return bound
}

func sortedBy(ops []measuredOp, metric func(measuredOp) time.Duration) []time.Duration {
	values := make([]time.Duration, len(ops))
	for i, m := range ops {
		values[i] = metric(m)
	}
	slices.Sort(values)
	return values
}

// With one request in flight, the measured latency distribution must match the injected one.
func TestMeasuredLatencyMatchesInjectedLatency(t *testing.T) {
	need.FullSuite(t)
	const ms = time.Millisecond
	for name, delay := range map[string]resptest.Delay{
		"constant":    resptest.Constant(3 * ms),
		"bimodal":     resptest.Bimodal(7, 2*ms, 25*ms, 0.05),
		"exponential": resptest.Exponential(9, 3*ms),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			opts := loadgen.Options{Closed: true, Clients: 1, Duration: 1800 * ms}
			stats, ops := runWithDelay(t, opts, 1, delay, nil)
			for _, m := range ops {
				if m.Sent > m.server.Arrived || m.server.Answered > m.Done || m.timeInServer() < m.server.Delay {
					t.Fatalf("operation %d: the latency measured by the client is below the latency in the server: %+v", m.Seq, m)
				}
			}

			injectedDelays := sortedBy(ops, func(m measuredOp) time.Duration { return m.server.Delay })
			serverTimes := sortedBy(ops, measuredOp.timeInServer)
			addedDelays := sortedBy(ops, func(m measuredOp) time.Duration { return m.serviceTime() - m.server.Delay })
			for _, c := range []struct {
				q   float64
				got *float64
			}{{0.5, stats.ServiceUs.P50}, {0.9, stats.ServiceUs.P90}, {0.95, stats.ServiceUs.P95}, {0.99, stats.ServiceUs.P99}} {
				if c.got == nil {
					continue // the host is so busy that the sample is too small
				}
				got := time.Duration(*c.got * float64(time.Microsecond))
				// Histograms have a precision of 0.1 % and round up to whole microseconds.
				low := exactQuantile(serverTimes, c.q)
				high := quantileUpperBound(injectedDelays, addedDelays, c.q)
				if c.q == 0.5 { // the median may lie between the two middle samples
					high = quantileUpperBound(injectedDelays, addedDelays, min(1, 0.5+1/float64(len(ops))))
				}
				if float64(got) < 0.999*float64(low) || float64(got) > 1.001*float64(high)+2000 ||
					low < exactQuantile(injectedDelays, c.q) {
					t.Errorf("p%v: got %v, want between %v (the time spent in the server) and %v", c.q*100, got, low, high)
				}
			}

			if median := exactQuantile(addedDelays, 0.5); median > 20*ms {
				t.Errorf("the host added a median delay of %v, too much for a meaningful comparison", median)
			}
			t.Logf("%d operations: p50 %v (injected %v), p95 %v (injected %v), added p50 %v, p95 %v", len(ops),
				exactQuantile(sortedBy(ops, measuredOp.serviceTime), 0.5), exactQuantile(injectedDelays, 0.5),
				exactQuantile(sortedBy(ops, measuredOp.serviceTime), 0.95), exactQuantile(injectedDelays, 0.95),
				exactQuantile(addedDelays, 0.5), exactQuantile(addedDelays, 0.95))
		})
	}
}

// This test uses real sockets. At 1,000 operations/s, a server stall of 0.2 s delays 200 operations by 100 ms on
// average, so the open-loop p99 is about 0.18 s. Closed-loop percentiles, which other tools report, do not show the
// stall. See measurement trap T4 in docs/contributing/testing.md.
func TestOnlyOpenLoopPercentilesShowStall(t *testing.T) {
	need.FullSuite(t)
	const ms = time.Millisecond
	var stall resptest.Gap
	scheduleStall := func(server *resptest.Known) {
		now := server.Now()
		stall = resptest.Gap{From: now + 500*ms, To: now + 700*ms}
		server.SetGap(stall)
	}

	stats, ops := runWithDelay(t, loadgen.Options{Rate: 1000, Duration: 2 * time.Second}, 4,
		resptest.Constant(ms), scheduleStall)
	dueDuringStall := 0
	for _, m := range ops {
		responseTime := m.Done - m.Intended
		if responseTime < m.server.Answered-m.Intended {
			t.Fatalf("operation %d: response time %v is too short for a reply sent at %v: %+v",
				m.Seq, responseTime, m.server.Answered, m)
		}
		if m.Intended >= stall.From && m.Intended < stall.To {
			dueDuringStall++
			if responseTime < stall.To-m.Intended {
				t.Fatalf("operation %d was due %v before the end of the stall, but waited only %v",
					m.Seq, stall.To-m.Intended, responseTime)
			}
		}
	}

	if dueDuringStall < 199 || dueDuringStall > 201 || len(ops) != 2000 {
		t.Errorf("%d of %d operations were due during the stall, want 200 of 2000", dueDuringStall, len(ops))
	}
	if p99 := *stats.ResponseUs.P99; p99 < 179_000 {
		t.Errorf("open loop: got a p99 response time of %v µs, want 180000 or more", p99)
	}

	t.Logf("open loop: p50 %.0f µs, p99 %.0f µs", *stats.ResponseUs.P50, *stats.ResponseUs.P99)

	closedLoopOpts := loadgen.Options{Closed: true, Clients: 4, Duration: time.Second}
	stats, _ = runWithDelay(t, closedLoopOpts, 4, resptest.Constant(ms), scheduleStall)
	if n := stats.ServiceUs.N; n > 1000 && *stats.ServiceUs.P99 > 100_000 {
		t.Errorf("closed loop: got a p99 of %v µs over %d operations, want a p99 that the stall does not affect",
			*stats.ServiceUs.P99, n)
	}
	if *stats.ServiceUs.Max < 190_000 {
		t.Errorf("closed loop: got a maximum latency of %v µs, want at least the length of the stall", *stats.ServiceUs.Max)
	}
	t.Logf("closed loop: %d operations, max %.0f µs", stats.ServiceUs.N, *stats.ServiceUs.Max)
}
