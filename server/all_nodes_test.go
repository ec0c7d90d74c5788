package server

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/transport/identity"
)

// Each test in this file takes all nodes out of service at once, for one of the reasons that
// docs/reference/out-of-service.md lists.

// trio is a cluster of three nodes. It can be restarted only if configs is set.
type trio struct {
	t       *testing.T
	configs map[raft.NodeID]Config
	nodes   map[raft.NodeID]*Node
}

// startTrio starts three nodes over TCP, with fault injection enabled.
func startTrio(t *testing.T, c Config) *trio {
	t.Helper()
	tr := &trio{t: t, configs: map[raft.NodeID]Config{}, nodes: map[raft.NodeID]*Node{}}
	c.Peers, c.EnableFaults, c.WALPrimeBytes = freshPeers(t, 1, 3), true, -1
	for id := range c.Peers {
		c.Node, c.DataDir = id, t.TempDir()
		tr.configs[id] = c
	}
	tr.start()
	return tr
}

func (tr *trio) start() {
	tr.t.Helper()
	for id, c := range tr.configs {
		tr.nodes[id] = onTCP(tr.t, c)
	}
}

func (tr *trio) all() []*Node { return slices.Collect(maps.Values(tr.nodes)) }

func (tr *trio) await(what string, ok func(*Node) bool) {
	tr.t.Helper()
	eventually(tr.t, what+" on all nodes", func() bool {
		return !slices.ContainsFunc(tr.all(), func(n *Node) bool { return !ok(n) })
	})
}

// write sets a key, and waits until all nodes are ready and have applied it.
func (tr *trio) write(key string) {
	tr.t.Helper()
	mustSetKey(tr.t, key, "v", tr.all()...)
	tr.awaitKey(key)
}

// awaitKey waits until all nodes are ready and have applied the key.
func (tr *trio) awaitKey(key string) {
	tr.t.Helper()
	tr.await("readiness and the applied key "+key,
		func(n *Node) bool { return n.Status().Ready && keysOf(tr.t, n)[key] == "v" })
}

// inject adds a disk fault rule on all nodes.
func (tr *trio) inject(rule faultfs.Rule) {
	tr.t.Helper()
	for _, n := range tr.nodes {
		if err := n.faults.Add(rule); err != nil {
			tr.t.Fatal(err)
		}
	}
}

// heal clears the disk fault rules on all nodes.
func (tr *trio) heal() {
	for _, n := range tr.nodes {
		n.faults.Clear()
	}
}

func TestHungBackgroundWorkOnAllNodesLeavesAReadyLeader(t *testing.T) {
	t.Parallel()
	tr := startTrio(t, Config{Machine: MachinePebble})
	mustSetKey(t, "before", "v", tr.all()...)
	tr.await("an unflushed entry", func(n *Node) bool { return n.replica.Status().LastApplied > 0 })
	tr.inject(faultfs.Rule{Op: faultfs.Sync, Path: "kv/", Action: faultfs.Stall})
	for _, n := range tr.nodes {
		go func() { _ = n.replica.Compact(t.Context()) }() // flushes the state machine
	}
	tr.await("a stall", func(n *Node) bool { return n.replica.Stalled() })
	mustSetKey(t, "during", "v", tr.all()...)
	eventually(t, "a node is ready", func() bool {
		return slices.ContainsFunc(tr.all(), func(n *Node) bool { return n.Status().Ready })
	})
	tr.heal()
	tr.awaitKey("during")
}

func TestHungLogOnAllNodesLeavesALeader(t *testing.T) {
	t.Parallel()
	tr := &trio{t: t, nodes: startCluster(t, 3, func(c *Config) { c.LogStorage, c.EnableFaults = StoragePebble, true })}
	tr.write("before")
	tr.inject(faultfs.Rule{Op: faultfs.Sync, Path: "log/", Action: faultfs.Stall})
	written := make(chan error, 1)
	go func() { written <- setKey(t.Context(), "during", "v", tr.all()...) }()
	tr.await("a stall", func(n *Node) bool { return n.replica.Stalled() && !n.Status().Ready })
	awaitLeader(t, tr.nodes)
	tr.heal()
	tr.awaitKey("during")
	if err := <-written; err != nil {
		t.Error(err)
	}
}

func TestQuarantineOfAllNodesEnds(t *testing.T) {
	t.Parallel()
	tr := startTrio(t, Config{})
	tr.write("before")
	for _, n := range tr.nodes { // as if a leftover process of an old cluster kept refusing every node
		n.claims.last.Store(&claim{at: time.Now().Add(time.Hour)})
		n.claims.count.Add(1)
	}
	tr.await("a quarantine", func(n *Node) bool {
		s := n.Status()
		return n.quarantined.Load() && !s.Ready && !s.IsLeader()
	})
	for _, n := range tr.nodes {
		n.claims.last.Store(nil)
	}
	tr.write("after")
}

func TestExpiredCertificatesOnAllNodesAreRenewedWithoutRestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	authority, err := identity.CreateFolder(dir, "test", 24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	issue := func(lifetime time.Duration) {
		for id := raft.NodeID(1); id <= 3; id++ {
			if _, err := authority.Issue(identity.PeerName("test", id), lifetime); err != nil {
				t.Fatal(err)
			}
		}
	}
	issue(5 * time.Second)
	tr := startTrio(t, Config{Transport: TransportTLS, TLSDir: dir})
	for _, n := range tr.nodes {
		awaitNotReady(t, n, "its certificate expired")
	}
	tr.await("the loss of the leader", func(n *Node) bool { return n.replica.Status().Leader == raft.None })
	issue(time.Hour)
	tr.write("after")
}

func TestAllNodesStopAndRestart(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		reads string
		stop  func(*trio)
		ended func(error) bool
	}{
		"disk error": {ended: IsStorage, stop: func(tr *trio) {
			tr.inject(faultfs.Rule{Op: faultfs.Any, Path: "kv/", Action: faultfs.Error})
			for _, n := range tr.nodes {
				_ = n.replica.Compact(tr.t.Context()) // fails with the injected error
			}
		}},
		"port failure": {ended: func(err error) bool { return err != nil && !IsStorage(err) }, stop: func(tr *trio) {
			for _, n := range tr.nodes {
				_ = n.adminNet.Close()
			}
		}},
		"graceful, leases": {reads: ReadsLease, ended: func(err error) bool { return err == nil }, stop: func(tr *trio) {
			var stopping sync.WaitGroup
			for _, n := range tr.nodes {
				stopping.Go(func() { _ = n.Stop(tr.t.Context()) }) // Wait returns the same error
			}
			stopping.Wait()
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tr := startTrio(t, Config{Reads: test.reads})
			tr.write("before")
			test.stop(tr)
			tr.await("a stop", func(n *Node) bool { return n.stopping.Load() })
			for id, n := range tr.nodes {
				if err := n.Wait(); !test.ended(err) {
					t.Errorf("node %d stopped with the unexpected result %v", id, err)
				}
			}
			tr.start()
			tr.awaitKey("before")
			tr.write("after")
		})
	}
}

func TestLostLogTailOnAllNodesNeedsARestore(t *testing.T) {
	t.Parallel()
	tr := startTrio(t, Config{})
	tr.write("before")
	for _, n := range tr.nodes {
		if err := n.replica.Compact(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	abort(t, tr.all()...)
	for _, n := range tr.nodes {
		editLog(t, n.config, func(s raft.LogState) (raft.HardState, raft.Span) {
			hs := s.HardState
			hs.Recover = raft.EntryID{Term: s.Last.Term, Index: s.Last.Index + 1}
			return hs, raft.Span{Prev: s.Last}
		})
	}
	tr.start()
	for id, n := range tr.nodes {
		awaitNotReady(t, n, "its disk lost the end of the log")
		if role := n.replica.Status().Role; role != raft.Follower {
			t.Errorf("node %d: got the role %v, want follower", id, role)
		}
	}
	abort(t, tr.all()...)
	n, _ := restoreSingle(t, oneNode(t.TempDir(), false), RestoreOptions{From: tr.configs[1].DataDir})
	if got := keysOf(t, n); got["before"] != "v" {
		t.Errorf("got the restored keys %v, want before=v", got)
	}
}

// filteredTransport drops the messages for which passes returns false.
type filteredTransport struct {
	replica.Transport
	passes func(raft.Message) bool
}

func (f filteredTransport) Send(m raft.Message) bool { return f.passes(m) && f.Transport.Send(m) }

func TestIsolationOfAllNodesEnds(t *testing.T) {
	t.Parallel()
	var isolated atomic.Bool
	tr := &trio{t: t, nodes: startCluster(t, 3, func(c *Config) {
		fastElections(c)
		c.PeerTransport = filteredTransport{c.PeerTransport, func(raft.Message) bool { return !isolated.Load() }}
	})}
	isolated.Store(true)
	for _, n := range tr.nodes {
		awaitNotReady(t, n, "no leader known")
	}
	isolated.Store(false)
	tr.write("after")
}
