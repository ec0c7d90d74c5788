package server

import (
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/server/resp"
)

func TestBatchedCommandsGetIndividualReplies(t *testing.T) {
	n := startCluster(t, 1, func(c *Config) { c.LogStorage = StoragePebble })[1]
	c := dial(t, n.ClientAddr())
	largeValue := strings.Repeat("v", 100_000)
	c.sendArray("SET", "large", largeValue)
	c.sendLines("SET a x", "INCR a", "SET a y NX", "INCR n", "INCR n", "SET gone 1", "DEL gone")
	c.expect("+OK", "+OK", "-ERR value is not an integer or out of range", "$-1", ":1", ":2", "+OK", ":1")

	readsBefore := n.Status().Metrics.Reads
	latencySamples := n.replica.Latencies().Read.Count
	c.sendLines("GET a", "GET large", "EXISTS a n", "GET n", "GET gone", "SET n 3", "GET none", "HELLO 3")
	// The replies before HELLO 3 still use RESP2.
	c.expect("$1", "x", "$100000", largeValue, ":2", "$1", "2", "$-1", "+OK",
		"$-1")
	if reads, latencySamples := n.Status().Metrics.Reads-readsBefore,
		n.replica.Latencies().Read.Count-latencySamples; reads < 6 || latencySamples < 6 {
		t.Errorf("got %d counted reads and %d recorded read latencies, want at least 6 of each", reads, latencySamples)
	}

	b := &readBatch{commands: n.commands, data: []byte("large"), reads: []batchedRead{{end: 5}, {end: 5}, {end: 5}}}
	for limit, want := range map[int]int{50_000: 0, 150_000: 1, 250_000: 2} {
		if out, got, bytesNeeded := b.AppendReplies(nil, resp.RESP2, 0, limit); got != want ||
			(bytesNeeded > 0) != (want == 0) {
			t.Errorf("byte limit %d: got %d replies (%d bytes, %d bytes needed to continue), want %d replies", limit, got,
				len(out), bytesNeeded, want)
		}
	}
}

func TestTelemetryRecordsCachedAndUncachedLargeReads(t *testing.T) {
	n := startCluster(t, 1, func(c *Config) { c.LogStorage = StoragePebble })[1]
	c := dial(t, n.ClientAddr())
	c.sendArray("SET", "k", strings.Repeat("v", telemetry.LargeBytes))
	c.expect("+OK")
	checkLargeReads := func(step string, want int) {
		got := 0
		for _, s := range n.telemetry.Journal(0).Series {
			if s.Kind == telemetry.LargeRead {
				got += len(s.Marks)
			}
		}
		if got != want {
			t.Fatalf("after %s: got %d large reads, want %d", step, got, want)
		}
	}

	checkLargeReads("a write", 0) // the first call to Journal starts the recording
	b := &readBatch{commands: n.commands, data: []byte("kx"), reads: []batchedRead{{end: 1}, {begin: 1, end: 2}}}
	for i := range b.reads {
		n.commands.appendRead(nil, b.command(i), resp.RESP2, 1<<20)
	}

	checkLargeReads("a large and a small uncached GET", 1)
	b.appendCached(nil, n.commands.limited.(*kv.Pebble), resp.RESP2, b.reads, 1<<20)
	checkLargeReads("a cached GET", 2)
}

// When a batch of writes times out, only its unfinished writes get the reply UNKNOWN.
func TestExpiredBatchKeepsKnownOutcomes(t *testing.T) {
	s := startCluster(t, 1, nil)[1].commands
	okReply := kv.AppendReply(nil, kv.Reply{Kind: kv.ReplyOK})
	b := &writeBatch{
		commands: s,
		proposals: []replica.Proposal{{Result: okReply}, {Result: okReply},
			{Err: replica.ErrBusy}},
	}
	b.done(1 << 2)
	b.done(1 << 0)
	var codes []string
	for line := range strings.Lines(string(b.AppendExpired(nil, resp.RESP2))) {
		codes = append(codes, strings.Fields(line)[0])
	}
	if got, want := strings.Join(codes, " "), "+OK -UNKNOWN -TRYAGAIN"; got != want || s.unknown.Load() != 1 {
		t.Errorf("got the reply codes %s and %d unknown outcomes, want %s and 1", got, s.unknown.Load(), want)
	}
}

// A leader without a quorum may have been replaced, so it must not serve any read of a batch from its local state.
func TestBatchesNeedAQuorum(t *testing.T) {
	nodes := startCluster(t, 3, func(c *Config) { c.Client.RequestTimeout = 100 * time.Millisecond })
	_, _ = nodes[2].Abort(), nodes[3].Abort()
	c := dial(t, nodes[1].ClientAddr())
	c.sendLines("GET a", "GET b", "GET c", "SET a 1", "SET b 1", "PING")
	for i := range 5 {
		if line, err := c.r.ReadString('\n'); err != nil || line[0] != '-' {
			t.Fatalf("reply %d: got %q, %v, want an error", i, line, err)
		}
	}
	c.expect("+PONG")
}
