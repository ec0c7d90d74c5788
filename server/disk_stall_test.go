package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
)

// hangingOutput is a logger output whose Write blocks while the mutex is held.
type hangingOutput struct{ sync.Mutex }

func (o *hangingOutput) Write(p []byte) (int, error) {
	o.Lock()
	defer o.Unlock()
	return len(p), nil
}

// startWithFaults starts a node over TCP with fault injection enabled, and sends its log messages to output.
func startWithFaults(t *testing.T, c Config, output *hangingOutput) *Node {
	t.Helper()
	addrs := c.Peers[c.Node]
	c.Cluster = "test"
	c.WALPrimeBytes = storage.WALPrimeOff
	c.EnableFaults = true
	c.Sync = cmp.Or(c.Sync, storage.SyncNone)
	c.PeerListen = addrs.Peer
	c.ClientListen = addrs.Client
	c.AdminListen = addrs.Admin
	c.ElectionMin, c.Client.RequestTimeout = time.Second, waitLimit // no request times out
	c.Logger = slog.New(slog.NewTextHandler(output, nil))
	n, err := startOnFreedPorts(t, c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Abort() })
	return n
}

// historyRecorder records the operations of several clients for the linearizability check.
type historyRecorder struct {
	startTime time.Time
	mu        sync.Mutex
	ops       []check.Op
}

// setOrGet sends a SET, or a GET if value is empty. It records the operation, and reports whether it succeeded.
func (s *historyRecorder) setOrGet(c *redis.Client, key, value string) bool {
	op := check.Op{Kind: loadgen.Set, Key: key, Value: value, Sent: time.Since(s.startTime), Outcome: loadgen.OK}
	var err error
	if value == "" {
		op.Kind = loadgen.Get
		op.Value, err = c.Get(context.Background(), key).Result()
	} else {
		err = c.Set(context.Background(), key, value, 0).Err()
	}
	op.Done = time.Since(s.startTime)
	if err != nil && !errors.Is(err, redis.Nil) {
		op.Outcome = loadgen.Unknown
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	op.Seq = uint64(len(s.ops))
	s.ops = append(s.ops, op)
	return op.Outcome == loadgen.OK
}

// runUntilFailover sends requests for key, starting at node firstID and moving to the next node after each error. It
// returns once a node other than firstID has served a request. The key "cold" is only read, never written.
//
// The test fails if that takes waitLimit. That is also the request timeout, so a client fails the test if only the
// timeout releases it. Package replica checks the time until the leadership transfer, in virtual time.
func (s *historyRecorder) runUntilFailover(t *testing.T, nodes map[raft.NodeID]*Node, firstID raft.NodeID, key string) {
	ticker := time.NewTicker(2 * time.Millisecond)
	clients := map[raft.NodeID]*redis.Client{}
	defer ticker.Stop()
	for id, n := range nodes {
		clients[id] = newRedisClient(t, n)
	}

	for targetID, i, deadline := firstID, 0, time.Now().Add(waitLimit); time.Now().Before(deadline); i++ {
		value := ""
		if key != "cold" && i%2 == 1 {
			value = fmt.Sprintf("%d-%d", time.Since(s.startTime), i)
		}
		if !s.setOrGet(clients[targetID], key, value) {
			targetID = targetID%3 + 1
		} else if targetID != firstID {
			return
		}
		<-ticker.C
	}
	t.Errorf("key %q: no node other than %d served the client within the request timeout of %v", key, firstID, waitLimit)
}

func TestHungLeaderDiskDoesNotBlockClients(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, test := range map[string]struct {
		rule                         faultfs.Rule
		stateMachine                 string
		takeSnapshot, logOutputHangs bool
	}{
		"log write hangs":            {rule: faultfs.Rule{Op: faultfs.Write, Path: "log/"}},
		"log and logger output hang": {rule: faultfs.Rule{Op: faultfs.Any, Path: "log/"}, logOutputHangs: true},
		"state read hangs":           {rule: faultfs.Rule{Op: faultfs.Read, Path: "kv/"}},
		"state flush hangs":          {rule: faultfs.Rule{Op: faultfs.Sync, Path: "kv/"}, takeSnapshot: true},
		"snapshot creation hangs": {
			rule:         faultfs.Rule{Op: faultfs.Create, Path: "kv/"},
			takeSnapshot: true,
			stateMachine: MachineMem,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			peers := freshPeers(t, 1, 3)
			nodes := map[raft.NodeID]*Node{}
			outputs := make([]hangingOutput, 4)
			history := &historyRecorder{startTime: time.Now()}
			for id := range peers {
				c := Config{Node: id, DataDir: t.TempDir(), Peers: peers, Machine: test.stateMachine}
				if test.rule.Path == "log/" {
					c.Sync = storage.SyncFsync // otherwise the log buffers hundreds of entries before a write can hang
				}
				nodes[id] = startWithFaults(t, c, &outputs[id])
			}

			poll.Until(t, "a key is set", func() bool {
				return history.setOrGet(newRedisClient(t, awaitLeader(t, nodes)), "cold",
					"1")
			})
			if test.rule.Op == faultfs.Read {
				restartWithColdCaches(t, nodes, outputs)
			}

			leader := awaitLeader(t, nodes)
			if test.logOutputHangs {
				outputs[leader.config.Node].Lock()
				defer outputs[leader.config.Node].Unlock()
			}

			test.rule.Action = faultfs.Stall
			if leader.faults.Add(test.rule) != nil {
				t.Fatal("the fault rule was rejected")
			}

			var clientGroup sync.WaitGroup
			for _, key := range []string{"cold", "a", "a", "b"} {
				clientGroup.Go(func() { history.runUntilFailover(t, nodes, leader.config.Node, key) })
			}
			if test.takeSnapshot {
				go func() { _ = leader.replica.Compact(t.Context()) }()
			}

			clientGroup.Wait()
			poll.Until(t, "/readyz fails, and names the hung disk and the path", func() bool {
				status, text := adminGet(t, leader, "/readyz")
				return status != http.StatusOK && strings.Contains(text, "its disk is hung") &&
					strings.Contains(text, test.rule.Path)
			})
			if r := check.Linearizable(&check.History{Ops: history.ops}, waitLimit); r.Verdict != "ok" || r.Ops < 5 {
				t.Errorf("linearizability check: got %+v, want the verdict ok for at least 5 operations", r)
			}

			leader.faults.Clear()
			poll.Until(t, "the node is ready again", func() bool { return leader.Status().Ready })
		})
	}
}

// restartWithColdCaches flushes the state and restarts all nodes, so that the next read must access the disk.
func restartWithColdCaches(t *testing.T, nodes map[raft.NodeID]*Node, outputs []hangingOutput) {
	for _, key := range []string{"c", "d"} { // padding, so that startup does not cache the block of the key "cold"
		mustSetKey(t, key, strings.Repeat("x", 128<<10), nodes[1], nodes[2], nodes[3])
	}
	index := awaitLeader(t, nodes).replica.Status().LastIndex
	for _, n := range nodes {
		poll.Until(t, "the state is flushed", func() bool {
			return n.replica.Status().LastApplied >= index && n.replica.Compact(t.Context()) == nil
		})
	}
	abortNodes(t, nodes[1], nodes[2], nodes[3])
	for id, n := range nodes {
		nodes[id] = startWithFaults(t, Config{Node: id, DataDir: n.config.DataDir, Peers: n.config.Peers}, &outputs[id])
	}
}

func TestAbandonedBackupFreesItsSlot(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := Config{Node: 1, DataDir: t.TempDir(), Peers: freshPeers(t, 1, 1), DiskStallMax: StallOff}
	n := startWithFaults(t, c, &hangingOutput{})
	mustSetKey(t, "k", "v", n)
	if err := n.faults.Add(faultfs.Rule{Op: faultfs.Any, Path: "kv/", Action: faultfs.Stall}); err != nil {
		t.Fatal(err)
	}

	var handlersReturned atomic.Int32
	handler := n.backupHandler()
	for range backupsMax + 1 {
		ctx, cancel := context.WithCancel(t.Context())
		r, _ := http.NewRequestWithContext(ctx, http.MethodPost, "/backup", strings.NewReader("{}"))
		r.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		want := handlersReturned.Load() + 1
		go func() { handler(w, r); handlersReturned.Add(1) }()
		poll.Until(t, "an operation hangs", func() bool { return n.watch.Oldest().Age() > 10*time.Millisecond })
		cancel()
		poll.Until(t, "the handler returns", func() bool { return handlersReturned.Load() == want })
		if strings.Contains(w.Body.String(), `"busy"`) {
			t.Fatal("got a busy reply, want each abandoned backup to release its concurrency slot")
		}
	}
}
