package space

import (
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
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// store is a server of 100 MiB that acknowledges every operation. Only the test changes its reading.
type store struct {
	used, evicted, received atomic.Int64
	failure                 atomic.Pointer[error] // of all readings
}

func (s *store) server(keepsVersions bool) Server {
	read := func(context.Context) (Reading, error) {
		if err := s.failure.Load(); err != nil {
			return Reading{}, *err
		}
		return Reading{Used: float64(s.used.Load()), Limit: 100 * mib, Of: "quota", Evicted: s.evicted.Load()}, nil
	}
	return Server{Address: "a:1", Read: read, KeepsVersions: keepsVersions}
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

func TestLoadThatDoesNotFitIsRefused(t *testing.T) {
	large := loadgen.Workload{Keys: 10, PayloadBytes: mib}
	inserts := loadgen.Workload{KeyDist: loadgen.KeysHashed, PayloadBytes: mib}
	crowd := loadOf(large, 0)
	crowd.Options.Closed = true
	misses := loadOf(loadgen.Workload{ReadShare: 1, PayloadBytes: mib}, 0)
	misses.Options.Closed = true
	pool := loadOf(loadgen.Workload{ReadShare: 1}, 100)
	pool.Pool = connpool.Fixed(2000)
	repeated := loadOf(large, 100)
	repeated.Runs = 5

	for name, c := range map[string]struct {
		load          Load
		used, maxData int64
		server        Server
		refused       bool
	}{
		"overwrites in place":      {load: loadOf(large, 100)},
		"overwrites with versions": {load: loadOf(large, 100), server: Server{KeepsVersions: true}, refused: true},
		"several runs":             {load: repeated, refused: true},
		"inserts":                  {load: loadOf(inserts, 100), refused: true},
		"inserts on four shards":   {load: loadOf(inserts, 100), server: Server{Share: 0.25}},
		"inserts that are allowed": {load: loadOf(inserts, 100), maxData: 200 * mib},
		"more than is allowed":     {load: loadOf(large, 100), maxData: mib, refused: true},
		"a full server":            {load: loadOf(loadgen.Workload{}, 0), used: 95 * mib, refused: true},
		"reads on a full server":   {load: loadOf(loadgen.Workload{ReadShare: 1}, 100), used: 95 * mib},
		"a preload":                {load: loadOf(loadgen.Workload{Keys: 1e6, Preload: true}, 0), refused: true},
		"reads that miss":          {load: misses, server: Server{InMemory: true}},
		"reads in full memory":     {load: misses, used: 89 * mib, server: Server{InMemory: true}, refused: true},
		"idle connections":         {load: pool, server: Server{InMemory: true}, refused: true},
		"buffers of 64 clients":    {load: crowd, server: Server{InMemory: true}, refused: true},
	} {
		var s store
		s.used.Store(c.used)
		c.server.Read = s.server(false).Read

		g, err := Start(t.Context(), Options{Servers: []Server{c.server}, Loads: []Load{c.load}, MaxData: c.maxData})
		g.Close()
		if errors.Is(err, ErrLimit) != c.refused || (c.refused && !strings.Contains(err.Error(), "--max-data")) {
			t.Errorf("%s: got error %v, want refused = %t", name, err, c.refused)
		}
	}
}

func TestWritesStopInTimeAlthoughReadingsAreLate(t *testing.T) {
	for _, c := range []struct {
		keys              int
		keepsVersions     bool
		maxData           int64
		leastMiB, mostMiB int64
	}{
		{200, false, 0, 36, 45},
		{5, true, 0, 36, 45},
		{5, false, 0, 200, 200},
		{200, false, 150 * mib, 120, 150},
	} {
		var s store
		g := startGuard(t, s.server(c.keepsVersions), c.maxData)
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
			g := startGuard(t, s.server(false), maxData)
			s.used.Store(91 * mib)
			time.Sleep(2 * readEvery)

			if errors.Is(g.Err(), ErrLimit) != stops {
				t.Errorf("MaxData %d: got error %v, want stopped = %t", maxData, g.Err(), stops)
			}
		})
	}
}

func TestServerIsProtectedOnceItReplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s store
		s.failure.Store(new(error(&net.OpError{Op: "dial", Err: errors.New("connection refused")})))
		unlimited := Server{Read: func(context.Context) (Reading, error) { return Reading{}, ErrNoLimit }}
		o := Options{Servers: []Server{s.server(false)}, Loads: []Load{loadOf(loadgen.Workload{}, 0)}}
		if g, err := Start(t.Context(), o); err == nil {
			g.Close()
			t.Fatal("the load was admitted although no server replied")
		}

		o.Servers = append(o.Servers, unlimited)
		g, err := Start(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		defer g.Close()
		if g.Warning("a:1") == "" {
			t.Error("got no warning about a server whose space is unknown")
		}

		s.failure.Store(nil)
		time.Sleep(2 * readEvery)
		write(g.Protect(&s), 200)
		if got := s.received.Load(); got > 45*mib {
			t.Errorf("the server received %d MiB, want at most 45", got/mib)
		}
		time.Sleep(refuseAfter)
	})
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

func TestFailedFirstReadingRefusesTheLoad(t *testing.T) {
	for name, c := range map[string]struct {
		failure error
		lasts   time.Duration
		maxData int64
		refused bool
	}{
		"a lasting failure": {failure: errors.New("BUSY"), lasts: time.Minute, refused: true},
		"a brief failure":   {failure: errors.New("BUSY"), lasts: retryFor / 2},
		"a given size":      {failure: errors.New("BUSY"), lasts: time.Minute, maxData: mib},
		"no limit":          {failure: ErrNoLimit, lasts: time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			var s, other store
			s.failure.Store(&c.failure)
			defer time.AfterFunc(c.lasts, func() { s.failure.Store(nil) }).Stop()

			g, err := Start(t.Context(), Options{
				Servers: []Server{other.server(false), s.server(false)},
				Loads:   []Load{loadOf(loadgen.Workload{}, 0)},
				MaxData: c.maxData,
			})
			g.Close()
			if (err != nil) != c.refused {
				t.Errorf("%s: got error %v, want refused = %t", name, err, c.refused)
			}
		})
	}
}

func TestEvictionAfterFailedReadingsStopsTheLoadWithoutMaxData(t *testing.T) {
	for maxData, stops := range map[int64]bool{0: true, mib: false} {
		synctest.Test(t, func(t *testing.T) {
			var s store
			s.evicted.Store(7)
			g := startGuard(t, s.server(false), maxData)
			time.Sleep(2 * readEvery)
			s.failure.Store(&ErrNoLimit)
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
	server := s.server(false)
	server.InMemory = true
	client := startGuard(t, server, 0).Protect(&s).(*target)

	s.evicted.Store(1)
	client.RouteFinalReads(true)
	if !errors.Is(client.Err(), ErrLimit) {
		t.Errorf("got error %v, want %v", client.Err(), ErrLimit)
	}
}

func TestLoadLeavesConnectionsForOtherClients(t *testing.T) {
	server := Server{Read: func(context.Context) (Reading, error) {
		return Reading{Limit: 100 * mib, Clients: 20, ClientsMax: 100}, nil
	}}
	for _, c := range []struct {
		conns   string
		clients int
		maxData int64
		refused bool
	}{
		{"auto", 128, 0, false},
		{"per-client", 40, 0, false},
		{"per-client", 41, 0, true},
		{"41", 1, 0, true},
		{"80", 1, mib, false},
		{"81", 1, mib, true},
	} {
		load := loadOf(loadgen.Workload{}, 0)
		load.Options.Closed = true
		load.Options.Clients = c.clients
		load.Pool, _ = connpool.Parse(c.conns)

		g, err := Start(t.Context(), Options{Servers: []Server{server}, Loads: []Load{load}, MaxData: c.maxData})
		g.Close()
		if (err != nil) != c.refused {
			t.Errorf("%+v: got error %v", c, err)
		}
	}
}

func TestSuggestedSizeFits(t *testing.T) {
	var s store
	for operations, want := range map[float64]string{
		40:  "--max-data 56MiB",
		70:  "--max-data 90MiB",
		100: "cannot fit",
	} {
		load := loadOf(loadgen.Workload{KeyDist: loadgen.KeysHashed, PayloadBytes: mib}, operations)
		_, err := Start(t.Context(), Options{Servers: []Server{s.server(false)}, Loads: []Load{load}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v operations: got error %v, want %q", operations, err, want)
		}
	}
}
