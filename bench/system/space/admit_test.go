package space

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/loadgen/connpool"
)

// refusal returns the error of Start for one load.
func refusal(t *testing.T, load Load, maxData int64, servers ...Server) error {
	g, err := Start(t.Context(), Options{Servers: servers, Loads: []Load{load}, MaxData: maxData})
	g.Close()
	return err
}

var (
	small      = loadOf(loadgen.Workload{}, 100)
	overwrites = loadgen.Workload{Keys: 10, PayloadBytes: mib}
	inserts    = loadgen.Workload{KeyDist: loadgen.KeysHashed, PayloadBytes: mib}
)

func TestLoadThatDoesNotFitIsRefused(t *testing.T) {
	crowd := loadOf(overwrites, 0)
	crowd.Options.Closed = true
	misses := loadOf(loadgen.Workload{ReadShare: 1, PayloadBytes: mib}, 0)
	misses.Options.Closed = true
	pool := loadOf(loadgen.Workload{ReadShare: 1}, 100)
	pool.Pool = connpool.Fixed(2000)
	repeated := loadOf(overwrites, 100)
	repeated.Runs = 5
	preload := loadOf(loadgen.Workload{Keys: 1e6, Preload: true}, 0)
	unlimited := Reading{Limit: NoLimit}
	memory := Server{InMemory: true}

	for name, c := range map[string]struct {
		load          Load
		traits        Reading
		used, maxData int64
		server        Server
		refused       bool
	}{
		"overwrites in place":      {load: loadOf(overwrites, 100), traits: complete},
		"overwrites with versions": {load: loadOf(overwrites, 100), traits: versioned, refused: true},
		"several runs":             {load: repeated, traits: complete, refused: true},
		"inserts":                  {load: loadOf(inserts, 100), traits: complete, refused: true},
		"inserts on four shards":   {load: loadOf(inserts, 100), traits: complete, server: Server{Share: 0.25}},
		"inserts that are allowed": {load: loadOf(inserts, 100), maxData: 200 * mib},
		"more than is allowed":     {load: loadOf(overwrites, 100), maxData: mib, refused: true},
		"a full server":            {load: loadOf(loadgen.Workload{}, 0), used: 95 * mib, refused: true},
		"reads on a full server":   {load: loadOf(loadgen.Workload{ReadShare: 1}, 100), used: 95 * mib},
		"a preload":                {load: preload, traits: complete, refused: true},
		"reads that miss":          {load: misses, server: memory},
		"reads in full memory":     {load: misses, used: 89 * mib, server: memory, refused: true},
		"idle connections":         {load: pool, server: memory, refused: true},
		"buffers of 64 clients":    {load: crowd, server: memory, refused: true},

		"a small total":              {load: loadOf(overwrites, 15), traits: unlimited},
		"more than a small total":    {load: loadOf(overwrites, 17), traits: unlimited, refused: true},
		"a small total, little room": {load: loadOf(overwrites, 15), used: 70 * mib, refused: true},
		"buffers without a limit":    {load: pool, traits: unlimited, server: memory, refused: true},
	} {
		s := store{traits: c.traits}
		s.used.Store(c.used)
		c.server.Read = s.server().Read

		err := refusal(t, c.load, c.maxData, c.server)
		if errors.Is(err, ErrLimit) != c.refused || (c.refused && !strings.Contains(err.Error(), "--max-data")) {
			t.Errorf("%s: got error %v, want refused = %t", name, err, c.refused)
		}
	}
}

func TestServerThatCannotBeReadRefusesTheLoad(t *testing.T) {
	for name, c := range map[string]struct {
		failure error
		lasts   time.Duration
		maxData int64
		refused bool
	}{
		"a lasting failure":      {failure: errBusy, lasts: 2 * retryFor, refused: true},
		"a brief failure":        {failure: errBusy, lasts: retryFor / 2},
		"a given size":           {failure: errBusy, lasts: time.Minute, maxData: mib},
		"a server that is down":  {failure: errDown, lasts: time.Minute, refused: true},
		"a server that comes up": {failure: errDown, lasts: 4 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := failing(c.failure)
			defer time.AfterFunc(c.lasts, func() { s.failure.Store(nil) }).Stop()

			g, err := Start(t.Context(), Options{
				Servers:  []Server{new(store).at("a:1"), s.at("b:1")},
				Loads:    []Load{small},
				Patience: 5 * time.Second,
				MaxData:  c.maxData,
			})
			g.Close()
			if errors.Is(err, ErrLimit) != c.refused {
				t.Errorf("%s: got error %v, want refused = %t", name, err, c.refused)
			}
		})
	}
}

// replicating returns a server that names the given replicas.
func replicating(primary Server, replicas ...Server) Server {
	group := append([]Server{primary}, replicas...)
	primary.Group = func(context.Context) ([]Server, error) { return group, nil }
	return primary
}

func TestReplicasMustBeReadToo(t *testing.T) {
	var healthy, full store
	full.used.Store(100 * mib)
	primary := healthy.at("a:1")
	down := failing(errDown).at("internal:1")
	translated := primary
	translated.Group = func(context.Context) ([]Server, error) { return []Server{down}, nil }
	secretive := primary
	secretive.Group = func(context.Context) ([]Server, error) { return nil, errBusy }

	for name, c := range map[string]struct {
		targets []Server
		refused bool
	}{
		"a healthy replica":     {[]Server{replicating(primary, healthy.at("b:1"))}, false},
		"a full replica":        {[]Server{replicating(primary, full.at("b:1"))}, true},
		"a replica's replica":   {[]Server{replicating(primary, replicating(healthy.at("b:1"), full.at("c:1")))}, true},
		"an unreachable one":    {[]Server{replicating(primary, down)}, true},
		"another target":        {[]Server{replicating(primary, down), healthy.at("b:1")}, true},
		"alone behind a NAT":    {[]Server{translated}, false},
		"replicas without name": {[]Server{secretive}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := refusal(t, small, 0, c.targets...); errors.Is(err, ErrLimit) != c.refused {
				t.Errorf("%s: got error %v, want refused = %t", name, err, c.refused)
			}
			if err := refusal(t, small, mib, c.targets...); err != nil {
				t.Errorf("%s: got error %v despite MaxData", name, err)
			}
		})
	}
}

func TestRedirectReachesOnlyAServerWithSpace(t *testing.T) {
	var full store
	full.used.Store(100 * mib)

	for name, c := range map[string]struct {
		to              *store
		admitted, stops bool
	}{
		"healthy":    {to: new(store), admitted: true},
		"full":       {to: &full, stops: true},
		"unreadable": {to: failing(errBusy), stops: true},
		"down":       {to: failing(errDown)},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := startGuard(t, new(store).at("a:1"), 0)
			err := g.Admit(t.Context(), c.to.at("b:1"))
			if (err == nil) != c.admitted || (g.Err() != nil) != c.stops {
				t.Errorf("%s: got error %v from Admit and %v from Err", name, err, g.Err())
			}
		})
	}
}

func TestReplicaThatJoinsLaterIsRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		joins := time.Now().Add(time.Minute)
		primary := new(store).at("a:1")
		group := []Server{primary, failing(errBusy).at("b:1")}
		primary.Group = func(context.Context) ([]Server, error) {
			if time.Now().Before(joins) {
				return group[:1], nil
			}
			return group, nil
		}

		g := startGuard(t, primary, 0)
		time.Sleep(time.Until(joins) + 2*readEvery)
		if !errors.Is(g.Err(), ErrLimit) {
			t.Errorf("got error %v, want a stop because the replica cannot be read", g.Err())
		}
	})
}

func TestAdmittedServerLimitsTheWrites(t *testing.T) {
	s := store{traits: complete}
	g := startGuard(t, s.server(), 0)
	if err := g.Admit(t.Context(), new(store).at("b:1")); err != nil {
		t.Fatal(err)
	}

	write(g.Protect(&s), 5)
	if got := s.received.Load(); got > smallTotal {
		t.Errorf("the servers received %d MiB, want at most 16", got/mib)
	}
}

func TestNodesOnOneDiskShareItsFreeSpace(t *testing.T) {
	// Each entry is a disk and a node. The load takes 25 MiB, and half of a disk's free space is 45 MiB.
	for nodes, refused := range map[string]bool{"x1 y2 z3": false, "x1 x2 y3": true, "x1 x1 y2": false} {
		var servers []Server
		for i, node := range strings.Fields(nodes) {
			s := store{traits: Reading{Complete: true, Disk: node[:1], Node: node[1:]}}
			servers = append(servers, s.at(fmt.Sprint("a:", i)))
		}

		if err := refusal(t, loadOf(inserts, 20), 0, servers...); errors.Is(err, ErrLimit) != refused {
			t.Errorf("%s: got error %v, want refused = %t", nodes, err, refused)
		}
	}
}

func TestLoadLeavesConnectionsForOtherClients(t *testing.T) {
	s := store{traits: Reading{Clients: 20, ClientsMax: 100}}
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

		if err := refusal(t, load, c.maxData, s.server()); (err != nil) != c.refused {
			t.Errorf("%+v: got error %v", c, err)
		}
	}
}

func TestPoolCannotGrowBeyondTheSpareConnections(t *testing.T) {
	perClient, _ := connpool.Parse(connpool.PerClient)
	for _, c := range []struct {
		clientsMax, maxData int64
		pool                connpool.Size
		want                int
	}{
		{clientsMax: 40, want: 20},
		{clientsMax: 40, maxData: 100 * mib, want: 20},
		{clientsMax: 40, maxData: 100 * mib, pool: connpool.Fixed(30), want: 30},
		{clientsMax: 10000, want: connpool.DefaultMax},
		{clientsMax: 10000, pool: perClient, want: 409},
		{maxData: 100 * mib, pool: perClient, want: connpool.ConnsMax},
	} {
		s := store{traits: Reading{ClientsMax: c.clientsMax}}
		server := s.server()
		server.InMemory = true
		load := small
		load.Pool = c.pool

		g, err := Start(t.Context(), Options{Servers: []Server{server}, Loads: []Load{load}, MaxData: c.maxData})
		if err != nil {
			t.Fatal(err)
		}
		if got := g.LimitPool(c.pool).Largest(); got != c.want {
			t.Errorf("%+v: the pool may grow to %d connections", c, got)
		}
		g.Close()
	}
}

func TestLoadOfUnknownSizeGetsAGenerousSuggestion(t *testing.T) {
	withFaults := loadOf(overwrites, 20)
	withFaults.MayRunLonger = true
	unlimited := store{traits: Reading{Limit: NoLimit}}

	for _, err := range []error{
		refusal(t, withFaults, 0, unlimited.server()),
		refusal(t, loadOf(overwrites, 0), 0, failing(errBusy).server()),
	} {
		if text := fmt.Sprint(err); !strings.Contains(text, "at least") || !strings.Contains(text, "--max-data 1024MiB") {
			t.Errorf("got %q, want a lower bound and a size of 1024MiB", text)
		}
	}
}

func TestRefusalGivesTheTotalAndASizeThatAdmitsTheLoad(t *testing.T) {
	for name, c := range map[string]struct {
		server        *store
		load          Load
		written, size string // size is "" if the load cannot fit
	}{
		"with a margin":      {&store{traits: complete}, loadOf(inserts, 40), "40 MiB", "56MiB"},
		"up to the reserve":  {&store{traits: complete}, loadOf(inserts, 70), "70 MiB", "90MiB"},
		"above the reserve":  {&store{traits: complete}, loadOf(inserts, 100), "100 MiB", ""},
		"overwrites":         {new(store), loadOf(overwrites, 200), "200 MiB", "221MiB"},
		"overwrites in logs": {&store{traits: Reading{LogsWrites: true}}, loadOf(overwrites, 200), "200 MiB", "276MiB"},
		"an unknown state":   {failing(errBusy), loadOf(overwrites, 2), "2.0 MiB", "3MiB"},
	} {
		text := fmt.Sprint(refusal(t, c.load, 0, c.server.server()))
		size := strings.TrimPrefix(regexp.MustCompile(`--max-data \d\w+`).FindString(text), "--max-data ")
		if !strings.Contains(text, "would write about "+c.written) || size != c.size {
			t.Errorf("%s: got %q, want a total of %s and the size %q", name, text, c.written, c.size)
		}

		var pasted Size
		if pasted.Set(size) == nil {
			if err := refusal(t, c.load, int64(pasted), c.server.server()); err != nil {
				t.Errorf("%s: got error %v with the suggested size", name, err)
			}
		}
	}
}
