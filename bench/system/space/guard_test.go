package space

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/bench/system"
	"github.com/raftmark/raftmark/loadgen"
)

// store is a server of 100 MiB that acknowledges every operation. Only the test changes its reading.
type store struct {
	traits                  Reading // the fields of its readings that never change
	used, evicted, received atomic.Int64
	failure                 atomic.Pointer[error] // of all readings
}

var (
	complete  = Reading{Complete: true}
	versioned = Reading{Complete: true, KeepsVersions: true}
	partial   = Reading{}

	errDown error = &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	errBusy       = errors.New("BUSY")
)

func (s *store) at(address string) Server {
	read := func(context.Context) (Reading, error) {
		if err := s.failure.Load(); err != nil {
			return Reading{}, *err
		}

		r := s.traits
		r.Limit = cmp.Or(r.Limit, 100*mib)
		r.Used = float64(s.used.Load())
		r.Evicted = s.evicted.Load()
		return r, nil
	}
	return Server{Address: address, Read: read}
}

func (s *store) server() Server { return s.at("a:1") }

func failing(err error) *store {
	var s store
	s.failure.Store(&err)
	return &s
}

func (s *store) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	s.received.Add(int64(len(op.Value)))
	done(op)
}

func (*store) WaitReady(context.Context) error { return nil }
func (*store) Close() error                    { return nil }

func loadOf(w loadgen.Workload, operations float64) Load {
	return Load{Options: loadgen.Options{Workload: w}.WithDefaults(), Operations: operations, Runs: 1}
}

func startGuard(t *testing.T, server Server, maxData int64) *Guard {
	t.Helper()
	g, err := Start(t.Context(), Options{
		Servers: []Server{server},
		Loads:   []Load{loadOf(loadgen.Workload{}, 0)},
		MaxData: maxData,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.Close)
	return g
}

// write sends 200 values of 1 MiB to the given number of keys, and ignores the guard's request to stop.
func write(c system.Client, keys int) {
	value := make([]byte, mib)
	for n := range 200 {
		c.Submit(&loadgen.Op{Kind: loadgen.Set, Key: fmt.Append(nil, n%keys), Value: value}, func(*loadgen.Op) {})
	}
}

func TestWritesStopInTimeAlthoughReadingsAreLate(t *testing.T) {
	for _, c := range []struct {
		keys              int
		traits            Reading
		maxData           int64
		leastMiB, mostMiB int64
	}{
		{200, complete, 0, 36, 45},
		{5, versioned, 0, 36, 45},
		{5, complete, 0, 200, 200},
		{200, complete, 150 * mib, 120, 150},
		{5, Reading{Limit: NoLimit}, 0, 15, 16},
		{200, Reading{Limit: 20 * mib}, 0, 7, 9},
		{5, partial, 10 * mib, 200, 200},
		{5, Reading{LogsWrites: true}, 50 * mib, 40, 50},
	} {
		s := store{traits: c.traits}
		g := startGuard(t, s.server(), c.maxData)
		client := g.Protect(&s)
		write(client, c.keys)

		got := s.received.Load() / mib
		if got < c.leastMiB || got > c.mostMiB || errors.Is(g.Err(), ErrLimit) != (got < 200) {
			t.Errorf("%+v: the server received %d MiB, and the guard's error is %v", c, got, g.Err())
		}

		read := false
		client.Submit(&loadgen.Op{Kind: loadgen.Get}, func(op *loadgen.Op) { read = op.Outcome == loadgen.OK })
		if !read {
			t.Errorf("%+v: a final read did not reach the server", c)
		}
	}
}

func TestGrowthOfOtherDataStopsTheLoadUnlessAFullServerIsAllowed(t *testing.T) {
	for maxData, stops := range map[int64]bool{0: true, 80 * mib: true, 200 * mib: false} {
		synctest.Test(t, func(t *testing.T) {
			var s store
			g := startGuard(t, s.server(), maxData)
			s.used.Store(91 * mib)
			time.Sleep(2 * readEvery)

			if errors.Is(g.Err(), ErrLimit) != stops {
				t.Errorf("MaxData %d: got error %v, want stopped = %t", maxData, g.Err(), stops)
			}
		})
	}
}

// The estimate knows nothing about a node's log, or about its dead values.
func TestCompleteServerKeepsHalfOfItsFreeSpace(t *testing.T) {
	for usedMiB, stops := range map[int64]bool{44: false, 46: true} {
		synctest.Test(t, func(t *testing.T) {
			s := store{traits: complete}
			g := startGuard(t, s.server(), 0)
			s.used.Store(usedMiB * mib)
			time.Sleep(2 * readEvery)

			if errors.Is(g.Err(), ErrLimit) != stops {
				t.Errorf("%d MiB used: got error %v, want stopped = %t", usedMiB, g.Err(), stops)
			}
			if stops && !strings.Contains(fmt.Sprint(g.Err()), "pass --max-data 90MiB") {
				t.Errorf("got error %v, want the flag to paste", g.Err())
			}
		})
	}
}

// outage is a client whose operations end with the given outcome.
type outage struct {
	store
	outcome loadgen.Outcome
}

func (o *outage) Submit(op *loadgen.Op, done func(*loadgen.Op)) {
	op.Outcome = o.outcome
	done(op)
}

func TestOnlyWritesThatMayBeAppliedUseUpTheSmallTotal(t *testing.T) {
	for outcome, stops := range map[loadgen.Outcome]bool{loadgen.Failed: false, loadgen.Unknown: true} {
		client := outage{outcome: outcome}
		g := startGuard(t, client.server(), 0)
		write(g.Protect(&client), 5)

		if errors.Is(g.Err(), ErrLimit) != stops {
			t.Errorf("outcome %v: got error %v, want stopped = %t", outcome, g.Err(), stops)
		}
	}
}

func TestKeySetCountsDistinctKeys(t *testing.T) {
	const keys = 500_000
	s := newKeySet()
	sum := 0.0
	for n := range 2 * keys {
		sum += s.add(fmt.Append(nil, n%keys))
	}
	if math.Abs(sum-keys) > keys/1000 { // about ten standard deviations
		t.Errorf("got %.0f keys, want %d", sum, keys)
	}
}

func TestEvictionAfterFailedReadingsStopsTheLoadWithoutMaxData(t *testing.T) {
	for maxData, stops := range map[int64]bool{0: true, mib: false} {
		synctest.Test(t, func(t *testing.T) {
			var s store
			s.evicted.Store(7)
			g := startGuard(t, s.server(), maxData)
			time.Sleep(2 * readEvery)
			s.failure.Store(&errBusy)
			time.Sleep(2 * readEvery)
			if g.Err() != nil {
				t.Errorf("got error %v before the load evicted a key", g.Err())
			}

			s.failure.Store(nil)
			s.evicted.Store(8)
			time.Sleep(2 * readEvery)
			if errors.Is(g.Err(), ErrLimit) != stops {
				t.Errorf("MaxData %d: got error %v, want stopped = %t", maxData, g.Err(), stops)
			}
		})
	}
}

func TestEvictionAtTheEndIsFoundBeforeTheFinalReads(t *testing.T) {
	var s store
	server := s.server()
	server.InMemory = true
	client := startGuard(t, server, 0).Protect(&s).(*target)

	s.evicted.Store(1)
	client.RouteFinalReads(true)
	if !errors.Is(client.Err(), ErrLimit) {
		t.Errorf("got error %v, want %v", client.Err(), ErrLimit)
	}
}
