package server

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/transport/identity"
)

// Each test in this file takes all nodes out of service at once, for one of the reasons that
// docs/reference/startup.md lists. The other reasons are tested in space_test.go, in raft/liveness_test.go, in
// cmd/raftmark/node_environment_test.go, and in all_stalled_test.go, log_budget_test.go, queue_limits_test.go and
// space_test.go of raft/replica.

// threeNodeCluster is a cluster of three nodes. Restarting the nodes requires the configs field to be set.
type threeNodeCluster struct {
	t       *testing.T
	configs map[raft.NodeID]Config
	nodes   map[raft.NodeID]*Node
}

// startThreeNodeCluster starts three nodes over TCP, with fault injection enabled.
func startThreeNodeCluster(t *testing.T, c Config) *threeNodeCluster {
	t.Helper()
	cluster := &threeNodeCluster{t: t, configs: map[raft.NodeID]Config{}, nodes: map[raft.NodeID]*Node{}}
	c.Peers = freshPeers(t, 1, 3)
	c.EnableFaults = true
	c.WALPrimeBytes = -1
	for id := range c.Peers {
		c.Node, c.DataDir = id, t.TempDir()
		cluster.configs[id] = c
	}
	cluster.start()
	return cluster
}

func (cluster *threeNodeCluster) start() {
	cluster.t.Helper()
	for id, c := range cluster.configs {
		cluster.nodes[id] = startTCPNode(cluster.t, c)
	}
}

func (cluster *threeNodeCluster) allNodes() []*Node {
	return slices.Collect(maps.Values(cluster.nodes))
}

func (cluster *threeNodeCluster) await(what string, ok func(*Node) bool) {
	cluster.t.Helper()
	poll.Until(cluster.t, what+" on all nodes", func() bool {
		return !slices.ContainsFunc(cluster.allNodes(), func(n *Node) bool { return !ok(n) })
	})
}

// write sets a key, and waits until all nodes are ready and have applied it.
func (cluster *threeNodeCluster) write(key string) {
	cluster.t.Helper()
	mustSetKey(cluster.t, key, "v", cluster.allNodes()...)
	cluster.awaitKey(key)
}

// awaitKey waits until all nodes are ready and have applied the key.
func (cluster *threeNodeCluster) awaitKey(key string) {
	cluster.t.Helper()
	cluster.await("readiness and the applied key "+key,
		func(n *Node) bool { return n.Status().Ready && keysOf(cluster.t, n)[key] == "v" })
}

// inject adds a disk fault rule on all nodes.
func (cluster *threeNodeCluster) inject(rule faultfs.Rule) {
	cluster.t.Helper()
	for _, n := range cluster.nodes {
		if err := n.faults.Add(rule); err != nil {
			cluster.t.Fatal(err)
		}
	}
}

// clearFaults clears the disk fault rules on all nodes.
func (cluster *threeNodeCluster) clearFaults() {
	for _, n := range cluster.nodes {
		n.faults.Clear()
	}
}

func TestClusterServesWritesWhileAllStateFlushesHang(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	cluster := startThreeNodeCluster(t, Config{Machine: MachinePebble})
	mustSetKey(t, "before", "v", cluster.allNodes()...)
	cluster.await("an unflushed entry", func(n *Node) bool { return n.replica.Status().LastApplied > 0 })
	cluster.inject(faultfs.Rule{Op: faultfs.Sync, Path: "kv/", Action: faultfs.Stall})
	for _, n := range cluster.nodes {
		go func() { _ = n.replica.Compact(t.Context()) }() // flushes the state machine
	}
	cluster.await("a stall", func(n *Node) bool { return n.replica.Stalled() })
	mustSetKey(t, "during", "v", cluster.allNodes()...)
	poll.Until(t, "a node is ready", func() bool {
		return slices.ContainsFunc(cluster.allNodes(), func(n *Node) bool { return n.Status().Ready })
	})
	cluster.clearFaults()
	cluster.awaitKey("during")
}

func TestClusterKeepsLeaderWhileAllLogsHang(t *testing.T) {
	t.Parallel()
	cluster := &threeNodeCluster{
		t: t,
		nodes: startCluster(t, 3,
			func(c *Config) {
				c.LogStorage = StoragePebble
				c.EnableFaults = true
			}),
	}

	cluster.write("before")
	cluster.inject(faultfs.Rule{Op: faultfs.Sync, Path: "log/", Action: faultfs.Stall})
	writeResult := make(chan error, 1)
	go func() { writeResult <- setKey(t.Context(), "during", "v", cluster.allNodes()...) }()
	cluster.await("a stall", func(n *Node) bool { return n.replica.Stalled() && !n.Status().Ready })
	awaitLeader(t, cluster.nodes)
	cluster.clearFaults()
	cluster.awaitKey("during")
	if err := <-writeResult; err != nil {
		t.Error(err)
	}
}

func TestClusterRecoversFromQuarantineOfAllNodes(t *testing.T) {
	t.Parallel()
	cluster := startThreeNodeCluster(t, Config{})
	cluster.write("before")
	for _, n := range cluster.nodes { // as if a leftover process of an old cluster kept refusing every node
		n.claims.last.Store(&claim{at: time.Now().Add(time.Hour)})
		n.claims.count.Add(1)
	}
	cluster.await("a quarantine", func(n *Node) bool {
		s := n.Status()
		return n.quarantined.Load() && !s.Ready && !s.IsLeader()
	})
	for _, n := range cluster.nodes {
		n.claims.last.Store(nil)
	}
	cluster.write("after")
}

func TestExpiredCertificatesOnAllNodesAreRenewedWithoutRestart(t *testing.T) {
	need.FullSuite(t)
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

	issue(15 * time.Second) // the nodes refuse to start with expired certificates, and a busy host starts them slowly
	cluster := startThreeNodeCluster(t, Config{Transport: TransportTLS, TLSDir: dir})
	for _, n := range cluster.nodes {
		awaitNotReady(t, n, "its certificate expired")
	}

	cluster.await("the loss of the leader", func(n *Node) bool { return n.replica.Status().Leader == raft.None })
	issue(time.Hour)
	cluster.write("after")
}

func TestAllNodesStopAndRestart(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	for name, test := range map[string]struct {
		reads      string
		stop       func(*threeNodeCluster)
		isExpected func(error) bool
	}{
		"disk error": {
			isExpected: IsStorage,
			stop: func(cluster *threeNodeCluster) {
				cluster.inject(faultfs.Rule{Op: faultfs.Any, Path: "kv/", Action: faultfs.Error})
				for _, n := range cluster.nodes {
					_ = n.replica.Compact(cluster.t.Context()) // fails with the injected error
				}
			},
		},
		"port failure": {
			isExpected: func(err error) bool { return err != nil && !IsStorage(err) },
			stop: func(cluster *threeNodeCluster) {
				for _, n := range cluster.nodes {
					_ = n.adminNet.Close()
				}
			},
		},
		"graceful stop with lease reads": {
			reads:      ReadsLease,
			isExpected: func(err error) bool { return err == nil },
			stop: func(cluster *threeNodeCluster) {
				var stopGroup sync.WaitGroup
				for _, n := range cluster.nodes {
					stopGroup.Go(func() { _ = n.Stop(cluster.t.Context()) }) // the error is checked below through Node.Wait
				}
				stopGroup.Wait()
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := startThreeNodeCluster(t, Config{Reads: test.reads})
			cluster.write("before")
			test.stop(cluster)
			cluster.await("a stop", func(n *Node) bool { return n.stopping.Load() })
			for id, n := range cluster.nodes {
				if err := n.Wait(); !test.isExpected(err) {
					t.Errorf("node %d stopped with the unexpected result %v", id, err)
				}
			}
			cluster.start()
			cluster.awaitKey("before")
			cluster.write("after")
		})
	}
}

func TestLostLogTailOnAllNodesNeedsARestore(t *testing.T) {
	t.Parallel()
	cluster := startThreeNodeCluster(t, Config{})
	cluster.write("before")
	for _, n := range cluster.nodes {
		if err := n.replica.Compact(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	abortNodes(t, cluster.allNodes()...)
	for _, n := range cluster.nodes {
		editLog(t, n.config, func(s raft.LogState) (raft.HardState, raft.Span) {
			hs := s.HardState
			hs.Recover = raft.EntryID{Term: s.Last.Term, Index: s.Last.Index + 1}
			return hs, raft.Span{Prev: s.Last}
		})
	}

	cluster.start()
	for id, n := range cluster.nodes {
		awaitNotReady(t, n, "its disk lost the end of the log")
		if role := n.replica.Status().Role; role != raft.Follower {
			t.Errorf("node %d: got the role %v, want follower", id, role)
		}
	}

	abortNodes(t, cluster.allNodes()...)
	n, _ := restoreSingle(t, singleNodeConfig(t.TempDir(), false), RestoreOptions{From: cluster.configs[1].DataDir})
	if got := keysOf(t, n); got["before"] != "v" {
		t.Errorf("got the restored keys %v, want before=v", got)
	}
}

// filteredTransport drops the messages for which shouldSend returns false.
type filteredTransport struct {
	PeerTransport
	shouldSend func(raft.Message) bool
}

func (f filteredTransport) Send(m raft.Message) bool {
	return f.shouldSend(m) && f.PeerTransport.Send(m)
}

func TestClusterRecoversFromIsolationOfAllNodes(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	var isolated atomic.Bool
	cluster := &threeNodeCluster{
		t: t,
		nodes: startCluster(t, 3, func(c *Config) {
			fastElections(c)
			c.PeerTransport = filteredTransport{c.PeerTransport, func(raft.Message) bool { return !isolated.Load() }}
		}),
	}
	isolated.Store(true)
	for _, n := range cluster.nodes {
		awaitNotReady(t, n, "no leader known")
	}
	isolated.Store(false)
	cluster.write("after")
}
