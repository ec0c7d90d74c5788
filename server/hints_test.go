package server

import (
	"io"
	"maps"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

func TestDisconnectHintsAreOnWhereTheyApply(t *testing.T) {
	const base = "node: 1\ndata_dir: /d\npeers: {1: {peer: '127.0.0.1:1'}}\n"
	for text, want := range map[string]string{
		"":                                "on",
		"raft: {disconnect_hints: true}":  "on",
		"raft: {disconnect_hints: false}": "off",
		"reads: lease":                    "off",
		"raft: {no_pre_vote: true}":       "off",
		"raft: {no_check_quorum: true}":   "off",
		"reads: lease\nraft: {disconnect_hints: true}":      "refused",
		"raft: {disconnect_hints: true, no_pre_vote: true}": "refused",
	} {
		c, err := ParseConfig([]byte(base + text))
		if err != nil {
			t.Fatal(err)
		}

		c = c.WithDefaults()
		used := c.core().DisconnectHints
		got := map[bool]string{true: "on", false: "off"}[used]
		if c.Validate() != nil {
			got = "refused"
		}
		if got != want || *c.Raft.DisconnectHints != used {
			t.Errorf("%q: got hints %s and the setting %v, want %s", text, got, *c.Raft.DisconnectHints, want)
		}
	}
}

// resetter is a TCP proxy that can reset its connections.
type resetter struct {
	mu    sync.Mutex
	conns []net.Conn
}

// forward returns an address whose connections go to target.
func (r *resetter) forward(t *testing.T, target string) string {
	l := listen(t)
	t.Cleanup(func() {
		_ = l.Close()
		r.reset()
	})

	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", target)
			if err != nil {
				_ = in.Close()
				continue
			}

			r.mu.Lock()
			r.conns = append(r.conns, in, out)
			r.mu.Unlock()
			go copyAndClose(in, out)
			go copyAndClose(out, in)
		}
	}()
	return l.Addr().String()
}

func copyAndClose(to, from net.Conn) {
	_, _ = io.Copy(to, from)
	_ = to.Close()
}

// reset closes all connections, and reports whether there were any.
func (r *resetter) reset() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.conns {
		_ = c.Close()
	}
	some := len(r.conns) > 0
	r.conns = nil
	return some
}

// proxiedElectionMin is so long that a write which waits for an election timeout stands out on any host.
const proxiedElectionMin = 8 * time.Second

// proxiedCluster has default hints, and a proxy between each pair of its three nodes.
type proxiedCluster struct {
	threeNodeCluster
	proxies map[raft.NodeID]*resetter // by the sum of the two IDs
}

func startProxiedCluster(t *testing.T) *proxiedCluster {
	t.Helper()
	c := &proxiedCluster{proxies: map[raft.NodeID]*resetter{3: {}, 4: {}, 5: {}}}
	c.t, c.nodes = t, map[raft.NodeID]*Node{}
	peers := freshPeers(t, 1, 3)
	for id, own := range peers {
		seen := maps.Clone(peers)
		for other, p := range peers {
			if other != id {
				p.Peer = c.proxies[id+other].forward(t, p.Peer)
				seen[other] = p
			}
		}

		n, err := startOnFreedPorts(t, Config{
			Node:          id,
			DataDir:       t.TempDir(),
			Peers:         seen,
			ClientListen:  own.Client,
			Sync:          storage.SyncNone,
			Machine:       MachineMem,
			Heartbeat:     500 * time.Millisecond,
			ElectionMin:   proxiedElectionMin,
			WALPrimeBytes: storage.WALPrimeOff,
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = n.Abort() })
		c.nodes[id] = n
	}

	electNode1(t, c.nodes[1], c.nodes[2].transport)
	c.write("first")
	return c
}

// resetLinks resets the connections between a node and others, and waits until all nodes have applied a later write.
func (c *proxiedCluster) resetLinks(key string, of raft.NodeID, others ...raft.NodeID) {
	c.t.Helper()
	start := time.Now()
	for _, other := range others {
		if !c.proxies[of+other].reset() {
			c.t.Logf("nodes %d and %d had not reconnected yet", of, other)
		}
	}

	c.write(key)
	if took := time.Since(start); took > proxiedElectionMin-time.Second {
		c.t.Fatalf("the write %s took %v, so it waited for an election timeout", key, took)
	}
}

func TestFlappingLinkCausesNoElection(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startProxiedCluster(t)
	term := c.nodes[1].Status().Raft.Term
	for _, key := range []string{"a", "b", "c", "d", "e"} {
		c.resetLinks(key, 1, 3)
	}
	if s := c.nodes[1].Status(); !s.IsLeader() || s.Raft.Term != term {
		t.Errorf("node 1 is %s in term %d, want the leader of term %d", s.Raft.Role, s.Raft.Term, term)
	}
}

// A reset can use two terms: that of a candidate whose voters have returned to the leader, and that of the election.
func TestProxyResetCostsOneShortElection(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startProxiedCluster(t)
	term := c.nodes[1].Status().Raft.Term
	keys := []string{"a", "b", "c", "d", "e", "f", "g", "h"}
	for _, key := range keys {
		leader := awaitLeader(t, c.nodes).config.Node
		c.resetLinks(key, leader, leader%3+1, (leader+1)%3+1)
	}

	got := awaitLeader(t, c.nodes).Status().Raft.Term - term
	t.Logf("%d resets used %d terms", len(keys), got)
	if got > raft.Term(2*len(keys)) {
		t.Errorf("got %d new terms for %d resets, want at most 2 for each", got, len(keys))
	}
}

func TestCrashedLeaderIsReplacedBeforeTheTimeout(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	c := startProxiedCluster(t)
	abortNodes(t, c.nodes[1])
	delete(c.nodes, 1)
	c.resetLinks("after", 1)
}
