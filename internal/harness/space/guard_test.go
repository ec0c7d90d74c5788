package space

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/internal/harness/eviction"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/resp"
)

const mib = 1 << 20

// store is a server of 100 MiB that acknowledges every operation. Only the test changes its reading.
type store struct {
	used, received atomic.Int64
	down           atomic.Bool
}

func (s *store) server(keepsVersions bool) Server {
	read := func(context.Context) (Reading, error) {
		if s.down.Load() {
			return Reading{}, errors.New("connection refused")
		}
		return Reading{float64(s.used.Load()), 100 * mib, "quota"}, nil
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
func write(c Client, keys int) {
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
		s.down.Store(true)
		g := startGuard(t, s.server(false), 0)
		if g.Warning("a:1") == "" {
			t.Error("got no warning about a server whose space is unknown")
		}

		s.down.Store(false)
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

func TestReadingsOfInfo(t *testing.T) {
	for text, want := range map[string]Reading{
		"used_memory:5\nmem_not_counted_for_evict:1\nmaxmemory:9\ntotal_system_memory:99": {4, 9, "maxmemory"},
		"used_memory:5\nused_memory_rss:7\nmaxmemory:0\ntotal_system_memory:99":           {7, 99, "host memory"},
		"disk_total_bytes:99\ndisk_free_bytes:90\ndisk_reserve_bytes:1":                   {9, 98, "disk"},
		"maxmemory:many": {},
		"NOPERM":         {},
	} {
		info := func(context.Context, string) (string, error) {
			if text == "NOPERM" {
				return "", resp.ReplyError(text)
			}
			return text, nil
		}
		got, err := FromInfo([]eviction.Server{{Info: info}})[0].Read(t.Context())
		if got != want || (err == nil) != (want != Reading{}) {
			t.Errorf("%q: got %v and error %v, want %v", text, got, err, want)
		}
	}
}
