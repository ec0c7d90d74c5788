package server

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	transportmem "github.com/raftmark/raftmark/transport/mem"
)

// blockingBarrier is a replica.Barrier that calls a function on the applier's goroutine.
type blockingBarrier func()

func (blockingBarrier) Pending() bool { return true }
func (b blockingBarrier) Run()        { b() }

// blockApply blocks the leader's applier, and returns a function that releases it.
func blockApply(t *testing.T, leader *Node) (release func()) {
	t.Helper()
	blocked := make(chan struct{})
	released := make(chan struct{})
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(release)
	leader.replica.Propose(&replica.Proposal{
		Data:    kv.AppendIncr(nil, []byte("blocker")),
		Done:    func(*replica.Proposal) {},
		Barrier: blockingBarrier(func() { close(blocked); <-released }),
	})
	<-blocked
	return release
}

// sendAndCommit sends a pipeline, and waits until the given number of its commands are committed.
func (c *conn) sendAndCommit(leader *Node, entries raft.Index, lines ...string) {
	c.t.Helper()
	want := leader.replica.Status().LastIndex + entries
	c.sendLines(lines...)
	poll.Until(c.t, "the pipeline is committed", func() bool { return leader.replica.Status().CommitIndex >= want })
}

// startLeader starts a cluster, and returns its leader once the cluster ID is in the log. From then on, only clients
// append entries.
func startLeader(t *testing.T, change func(*Config)) *Node {
	t.Helper()
	leader, _ := leaderOf(startCluster(t, 3, change))
	poll.Until(t, "the cluster ID is in the log", func() bool { return leader.Status().ClusterID != 0 })
	return leader
}

func (c *conn) expectPrefix(prefix string) {
	c.t.Helper()
	if line, err := c.r.ReadString('\n'); err != nil || !strings.HasPrefix(line, prefix) {
		c.t.Fatalf("got %q, %v, want a reply that starts with %q", line, err, prefix)
	}
}

// The first client reads data and then releases a lock. The second client, which is the next holder of the lock,
// changes the data. The first client must not see that change. The applier is blocked while both pipelines commit, so
// the writes are committed before the reads are evaluated.
func TestReadPrecedesLaterWritesToOtherKeys(t *testing.T) {
	need.FullSuite(t)
	for _, mode := range []string{ReadsIndex, ReadsLease, ReadsLog} {
		for _, storage := range []string{StorageMem, StoragePebble} {
			t.Run(mode+"/"+storage, func(t *testing.T) {
				leader := startLeader(t, func(c *Config) {
					c.Reads = mode
					c.LogStorage = storage
				})
				firstClient := dial(t, leader.ClientAddr())
				secondClient := dial(t, leader.ClientAddr())
				session := firstClient.openSession()
				entries := raft.Index(2)
				if mode == ReadsLog {
					entries += 2
				}

				for round := range 12 {
					unlockExchange := [][]string{
						{"DEL lock", ":1"},
						{"SET lock free GET", "$4", "held"},
						{fmt.Sprintf("SESSION DO %s %d 0 DEL lock", session, round+1), ":1"},
					}[round%3]
					firstClient.sendLines("SET lock held")
					firstClient.expect("+OK")
					release := blockApply(t, leader)
					firstClient.sendAndCommit(leader, entries, "SET data old", "GET data", "MGET data lock", unlockExchange[0])
					secondClient.sendAndCommit(leader, 1, "SET data new")
					release()
					firstClient.expect("+OK", "$3", "old", "*2", "$3", "old", "$4", "held")
					firstClient.expect(unlockExchange[1:]...)
					secondClient.expect("+OK")
				}
			})
		}
	}
}

// A write carries a barrier that evaluates the preceding reads of its pipeline before the write is applied. The barrier
// must cover all earlier batches of reads, even if the replica rejects the first write after them.
func TestReadsPrecedeWriteAfterRejectedWrite(t *testing.T) {
	n := startCluster(t, 1, nil)[1]
	poll.Until(t, "the cluster ID is in the log", func() bool { return n.Status().ClusterID != 0 })
	c := dial(t, n.ClientAddr())
	c.sendLines("HELLO 3", "SET k old", "ECHO end")
	for line := ""; line != "end\r\n"; {
		var err error
		if line, err = c.r.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
	}

	release := blockApply(t, n)
	n.replica.SetDisk(replica.Disk{Low: true, FreeBytes: 1 << 20, ReserveBytes: 2 << 20})
	const reads = 150 // enough for three batches of reads
	lines := append([]string{"DEL x"}, slices.Repeat([]string{"GET k"}, reads)...)
	c.sendAndCommit(n, 2, append(lines, "GET none", "SET y 1", "DEL k")...)
	release()
	c.expect(":0")
	for range reads {
		c.expect("$3", "old")
	}

	c.expect("_")
	c.expectPrefix("-DISKFULL")
	c.expect(":1")
}

// If there is no memory for the reply to a read that went through the log, the read is executed again on a newer state.
// The next read in the pipeline bypasses the log, and must not see an older state than the re-executed read did.
func TestPipelinedReadsStayMonotonicAfterReexecution(t *testing.T) {
	leader := startLeader(t, nil)
	c := dial(t, leader.ClientAddr())
	otherClient := dial(t, leader.ClientAddr())
	c.sendLines("SET data " + strings.Repeat("o", 10_000))
	c.expect("+OK")
	sessionPrefix := "SESSION DO " + c.openSession()
	leader.commands.limited.LimitReplies(func() int { return 0 })
	reexecute := make(chan struct{})
	var calls atomic.Int32
	leader.commands.limited = hookedReadMachine{leader.commands.limited, func() {
		if calls.Add(1) == 1 {
			<-reexecute
		}
	}}

	release := blockApply(t, leader)
	c.sendAndCommit(leader, 1, sessionPrefix+" 1 0 GET data", "EXISTS flag", sessionPrefix+" 2 0 EXISTS other")
	otherClient.sendAndCommit(leader, 2, "SET flag 1", "SET data new")
	release()
	otherClient.expect("+OK", "+OK")
	close(reexecute)
	c.expect("$3", "new", ":1", ":0")
}

// droppingTransport drops the messages to node 1 while dropping is set.
type droppingTransport struct {
	*transportmem.Transport
	dropping *atomic.Bool
}

func (d droppingTransport) Send(m raft.Message) bool {
	return (m.To == 1 && d.dropping.Load()) || d.Transport.Send(m)
}

// The leader replicates a write, but receives no acknowledgements. The next leader commits the write, and confirms the
// read that precedes the write in the pipeline.
func TestReadPrecedesLaterWriteAcrossLeaderChange(t *testing.T) {
	for _, catchUpSource := range []string{"log", "snapshot"} {
		t.Run(catchUpSource, func(t *testing.T) {
			var dropping atomic.Bool
			nodes := startCluster(t, 3, func(c *Config) {
				c.PeerTransport = droppingTransport{c.PeerTransport.(*transportmem.Transport), &dropping}
				c.Raft.SnapshotKeepEntries, c.Raft.TailBytesMax = -1, 1 // no compacted entry stays in memory
			})
			poll.Until(t, "the cluster ID is in the log", func() bool { return nodes[1].Status().ClusterID != 0 })
			c := dial(t, nodes[1].ClientAddr())
			c.sendLines("SET k old")
			c.expect("+OK")
			dropping.Store(true)
			writeIndex := nodes[1].replica.Status().LastIndex + 1
			c.sendLines("GET k", "SET k new")
			poll.Until(t, "the followers have the write", func() bool {
				return nodes[2].replica.Status().LastIndex >= writeIndex && nodes[3].replica.Status().LastIndex >= writeIndex
			})
			status := nodes[2].replica.Status()
			nodes[1].config.PeerTransport.Send(raft.Message{Kind: raft.MsgTimeoutNow, From: 1, To: 2, Term: status.Term})
			poll.Until(t, "node 2 is the leader", func() bool { return nodes[2].Status().IsLeader() })
			newLeaderClient := dial(t, nodes[2].ClientAddr())
			newLeaderClient.sendLines("SET x 1")
			newLeaderClient.expect("+OK")
			if catchUpSource == "snapshot" {
				if err := nodes[2].replica.Compact(t.Context()); err != nil {
					t.Fatal(err)
				}
			}

			dropping.Store(false)
			if firstByte, _ := c.r.Peek(1); catchUpSource == "log" &&
				string(firstByte) != "-" { // the read may time out on a slow host
				c.expect("$3", "old")
			} else {
				c.expectPrefix("-TRYAGAIN")
			}
			c.expectPrefix(map[string]string{"log": "+OK", "snapshot": "-UNKNOWN"}[catchUpSource])
		})
	}
}

// If the reads before a write are too expensive to evaluate in the applier, the write is not proposed until those reads
// are done. Every command must still succeed.
func TestWriteWaitsForExpensiveReads(t *testing.T) {
	const limit = 64 << 10
	value := strings.Repeat("v", 10_000)
	leader := startLeader(t, func(c *Config) {
		c.Client.InflightBytesMax = limit
		c.Client.InflightBytesAllMax = limit
	})
	c := dial(t, leader.ClientAddr())
	otherClient := dial(t, leader.ClientAddr())

	for _, test := range []struct {
		read    string
		repeats int
		reply   []string
	}{
		{"GET large", 40, []string{"$10000", value}},
		{"EXISTS" + strings.Repeat(" large", 100), 3, []string{":100"}},
	} {
		c.sendLines("SET large " + value)
		c.expect("+OK")
		release := blockApply(t, leader)
		wantServed := leader.commands.served.Load()
		lastIndex := leader.replica.Status().LastIndex
		c.sendLines(slices.Concat([]string{"SET x 1"}, slices.Repeat([]string{test.read}, test.repeats),
			[]string{"DEL large"})...)
		wantServed += uint64(test.repeats) + 2
		poll.Until(t, "the write is parsed", func() bool { return leader.commands.served.Load() == wantServed })
		otherClient.sendAndCommit(leader, 1, "SET y 1")
		if entries := leader.replica.Status().LastIndex - lastIndex; entries > 2 {
			t.Errorf("%.10s: the log grew by %d entries, want at most 2, because DEL must wait for the reads", test.read,
				entries)
		}

		release()
		otherClient.expect("+OK")
		c.expect("+OK")
		for range test.repeats {
			c.expect(test.reply...)
		}
		c.expect(":1")
	}
}

// Large replies are served and their memory is released. In the first pipeline, each GET reads a value that the same
// pipeline wrote. In the second, the values already exist.
func TestLargeRepliesBetweenWrites(t *testing.T) {
	const limit, keys = 64 << 10, 100
	value := strings.Repeat("v", 10_000)
	leader := startLeader(t, func(c *Config) {
		c.Client.InflightBytesMax = limit
		c.Client.InflightBytesAllMax = limit
	})
	c := dial(t, leader.ClientAddr())
	var setThenGet, getThenDelete []string
	for i := range keys {
		setThenGet = append(setThenGet, fmt.Sprintf("SET %d %s", i, value), fmt.Sprint("GET ", i))
		getThenDelete = append(getThenDelete, fmt.Sprint("GET ", i), fmt.Sprint("DEL ", i))
	}

	c.sendLines(setThenGet...)
	for range keys {
		c.expect("+OK", "$10000", value)
	}

	c.sendLines(getThenDelete...)
	for range keys {
		c.expect("$10000", value, ":1")
	}

	poll.Until(t, "all memory is released", func() bool {
		return leader.clients.InflightBytes() == 0 && leader.clients.ReplyBytesAvailable() == 2*limit
	})
}

// An early reply is the reply to a read that the applier builds just before it applies a later write of the same
// pipeline. The applier cannot wait for memory, so a large reply that does not fit becomes an error.
func TestEarlyReplyIsRejectedWithoutMemory(t *testing.T) {
	n := startCluster(t, 1, nil)[1]
	c := dial(t, n.ClientAddr())
	c.sendLines("SET large "+strings.Repeat("v", 10_000), "SET small v")
	c.expect("+OK", "+OK")
	b := &readBatch{commands: n.commands, data: []byte("largesmall"), reads: []batchedRead{{end: 5}, {begin: 5, end: 10}}}
	for _, test := range []struct {
		readIndex, availableBytes int
		want                      string
	}{{0, 9_000, "-" + kv.ReplyOmitted}, {0, 11_000, "$10000\r\n"}, {1, -1, "$1\r\nv"}} {
		got := string(b.appendEarlyReply(nil, test.readIndex, test.availableBytes))
		if !strings.HasPrefix(got, test.want) {
			t.Errorf("read %d with %d bytes available: got %.50q, want %q", test.readIndex, test.availableBytes, got, test.want)
		}
	}
}

func TestSmallEarlyRepliesReuseTheirMemory(t *testing.T) {
	n := startCluster(t, 1, func(c *Config) { c.LogStorage = StoragePebble })[1]
	c := dial(t, n.ClientAddr())
	c.sendLines("SET a 1", "SET b 22")
	c.expect("+OK", "+OK")
	b := &readBatch{commands: n.commands, reads: []batchedRead{{end: 1}, {begin: 1, end: 2}}}
	keys := []byte("ab")
	var out []byte

	// AllocsPerRun rounds down, which hides the node's background work and the pool's occasional misses.
	allocations := testing.AllocsPerRun(2000, func() {
		b.data = keys
		b.order = readOrder{reserved: 64}
		b.Run()
		out = out[:0]
		for i := range b.reads {
			out, _, _ = b.AppendReplies(out, b.protocol, i, 1<<10)
		}
	})
	if want := "$1\r\n1\r\n$2\r\n22\r\n"; string(out) != want || allocations > 1 {
		t.Errorf("got %q with %v allocations, want %q with at most 1", out, allocations, want)
	}
}
