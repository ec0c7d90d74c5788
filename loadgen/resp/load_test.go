package resp

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tidwall/redcon"

	"github.com/raftmark/raftmark/internal/clock"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp/resptest"
)

// runLoad runs the load described by opts against addrs and returns the result. If duringLoad is not nil, it runs
// concurrently with the load. If opts has no duration, the load stops when duringLoad returns.
func runLoad(t *testing.T, opts loadgen.Options, addrs []string, duringLoad func(*loadgen.Generator)) (
	loadgen.Stats, []loadgen.Entry,
) {
	t.Helper()
	opts.Clock = clock.New()
	target := startTarget(t, Options{Addrs: addrs, Clock: opts.Clock})
	waitReady(t, target)
	h := loadgen.NewHistograms()
	trace := loadgen.NewTrace(1, 0)
	g, err := loadgen.New(opts, target, loadgen.Tee(h, trace))
	if err != nil {
		t.Fatal(err)
	}

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var background sync.WaitGroup
	if duringLoad != nil {
		background.Go(func() {
			duringLoad(g)
			if opts.Duration == 0 {
				stop()
			}
		})
	}
	if err := g.Run(ctx); err != nil {
		t.Fatal(err)
	}

	background.Wait()
	if got := g.Counters(); got.InFlight != 0 || got.OK+got.Failed+got.Unknown+got.Shed != got.Offered {
		t.Errorf("got counters %+v, want none in flight and outcomes that add up to the offered operations", got)
	}
	return h.Stats(), trace.Entries()
}

// waitOffered waits until the generator has offered at least n operations.
func waitOffered(g *loadgen.Generator, n int64) {
	for g.Counters().Offered < n {
		time.Sleep(time.Millisecond)
	}
}

// If the server dies permanently, Run still returns, and every operation has an outcome and a completion time. See
// measurement traps T1 and T2 in docs/contributing/testing.md.
func TestRunReturnsWhenServerDies(t *testing.T) {
	for _, closedLoop := range []bool{false, true} {
		server := startServer(t)
		stats, entries := runLoad(t, loadgen.Options{
			Rate:    2000,
			Closed:  closedLoop,
			Clients: 4,
			Timeout: 300 * time.Millisecond,
			Drain:   time.Minute, // a busy host may notice a timeout late
		}, []string{server.Addr()}, func(g *loadgen.Generator) {
			// Wait for the counters instead of sleeping, because a busy host can stall for any length of time.
			for g.Counters().OK == 0 {
				time.Sleep(time.Millisecond)
			}
			_ = server.Close()
			waitOffered(g, g.Counters().Offered+1) // wait for one more operation, which must fail
		})
		if stats.Failed+stats.Unknown == 0 || stats.OK == 0 {
			t.Errorf("closed loop = %v: got %d successful, %d failed and %d unknown outcomes, want both successes and errors",
				closedLoop, stats.OK, stats.Failed, stats.Unknown)
		}

		for _, e := range entries {
			if e.Done < e.Intended {
				t.Fatalf("operation %d (%v) completed before its intended start: intended %v, done %v, deadline %v", e.Seq,
					e.Outcome, e.Intended, e.Done, e.Deadline)
			}
		}
	}
}

// A burst of errors raises the tail of the response time, and does not affect the other operations. See measurement
// trap T2 in docs/contributing/testing.md.
func TestErrorBurst(t *testing.T) {
	server := startServer(t)
	var writes atomic.Int64
	server.Answer(func(r resptest.Request) []byte {
		if string(r.Name) != "SET" {
			return nil // serve the client's leader probes normally
		}
		if n := writes.Add(1); n <= 300 || n > 500 {
			return nil
		}
		return redcon.AppendError(nil, "ERR out of order")
	})

	opts := loadgen.Options{Rate: 1000, Duration: time.Second, Timeout: 5 * time.Second}
	stats, _ := runLoad(t, opts, []string{server.Addr()}, nil)
	if stats.Failed != 200 || stats.OK != 800 {
		t.Errorf("got %d successful and %d failed operations, want 800 and 200", stats.OK, stats.Failed)
	}
	if *stats.ResponseUs.P90 < 4_990_000 {
		t.Errorf("2 of 10 operations failed: got a p90 response time of %v µs, want the timeout of 5 s",
			*stats.ResponseUs.P90)
	}
	if *stats.ServiceUs.P50 > 2_000_000 || *stats.FailedUs.P50 > 2_000_000 {
		t.Errorf("got a p50 of %v µs for successes and %v µs for failures, want both well below the timeout",
			*stats.ServiceUs.P50, *stats.FailedUs.P50)
	}
}

// Operations that are due during a leader outage wait for the new leader, and no write is applied twice.
func TestLoadSurvivesLeaderChange(t *testing.T) {
	oldLeader := startServer(t)
	newLeader := startServer(t)
	replyClusterDown := func(resptest.Request) []byte { return redcon.AppendError(nil, "CLUSTERDOWN no leader") }
	newLeader.Answer(replyClusterDown)
	stats, entries := runLoad(t, loadgen.Options{
		Rate:     2000,
		Duration: time.Second,
		Workload: loadgen.Workload{KeyDist: loadgen.KeysSequential},
	}, []string{oldLeader.Addr(), newLeader.Addr()}, func(g *loadgen.Generator) {
		waitOffered(g, 500)
		_ = oldLeader.Close()
		time.Sleep(100 * time.Millisecond) // simulate the time that an election takes
		newLeader.Answer(nil)
	})
	if stats.Failed != 0 || stats.Unknown > 1000 || stats.OK+stats.Unknown != 2000 {
		t.Errorf("got %d successful, %d unknown and %d failed outcomes, "+
			"want 2000 in total, at most 1000 unknown and none failed", stats.OK, stats.Unknown, stats.Failed)
	}

	w := loadgen.Workload{KeyPrefix: loadgen.Options{}.WithDefaults().Workload.KeyPrefix}
	for _, e := range entries {
		_, onOldLeader := oldLeader.Value(w.Key(e.Key))
		_, onNewLeader := newLeader.Value(w.Key(e.Key))
		switch {
		case onOldLeader && onNewLeader:
			t.Fatalf("operation %d (%v) was written to both servers", e.Seq, e.Outcome)
		case e.Outcome == loadgen.OK && !onOldLeader && !onNewLeader:
			t.Fatalf("operation %d was acknowledged, but neither server has it", e.Seq)
		}
	}
}

func TestReadBackReadsEveryKey(t *testing.T) {
	server := startServer(t)
	clk := clock.New()
	target := startTarget(t, Options{Addrs: []string{server.Addr()}, Clock: clk})
	w := loadgen.Options{}.WithDefaults().Workload
	var keys []string
	for n := range uint64(1000) {
		keys = append(keys, w.Key(n))
		if n%2 == 0 {
			server.Put(w.Key(n), []byte(loadgen.FormatValueID(loadgen.RunID(1), n)))
		}
	}

	trace := loadgen.NewTrace(1, 0)
	if err := loadgen.ReadBack(t.Context(), target, keys, 5000, 5*time.Second, clk, trace); err != nil {
		t.Fatal(err)
	}

	for _, e := range trace.Entries() {
		want := int64(loadgen.ValueNone)
		if e.Key%2 == 0 {
			want = int64(e.Key)
		}
		if e.Outcome != loadgen.OK || e.Value != want || e.Seq != 5000+e.Key {
			t.Fatalf("got %+v, want a successful read of value %d", e, want)
		}
	}

	if trace.Len() != 1000 {
		t.Errorf("got %d reads, want 1000", trace.Len())
	}
}
