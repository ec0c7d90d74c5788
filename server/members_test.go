package server

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// startTCPNode starts a node over TCP, with an unsynced log on disk so that it can be restarted.
func startTCPNode(t *testing.T, c Config) *Node {
	t.Helper()
	c.Cluster, c.Sync, c.Machine = "test", storage.SyncNone, cmp.Or(c.Machine, MachineMem)
	c.ElectionMin, c.Heartbeat = 300*time.Millisecond, 30*time.Millisecond // tolerates a busy host
	c.Client.RequestTimeout = waitLimit
	addrs := c.Peers[c.Node]
	c.PeerListen = addrs.Peer
	c.ClientListen = addrs.Client
	c.AdminListen = addrs.Admin

	n, err := startOnFreedPorts(t, c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.Abort() })
	return n
}

// startOnFreedPorts is like Start, for ports that this process has just closed, such as those of freshPeers or of a
// stopped node. If another test forks, its child holds a copy of a closed listener until it calls exec.
func startOnFreedPorts(t *testing.T, c Config) (n *Node, err error) {
	t.Helper()
	poll.Until(t, "the ports are free", func() bool {
		n, err = Start(c)
		return !errors.Is(err, syscall.EADDRINUSE)
	})
	return n, err
}

// freshPeers returns currently free addresses for the node IDs in [firstID, lastID].
func freshPeers(t *testing.T, firstID, lastID raft.NodeID) map[raft.NodeID]Peer {
	t.Helper()
	peers := map[raft.NodeID]Peer{}
	for id := firstID; id <= lastID; id++ {
		var addresses [3]string
		for i := range addresses {
			l := listenLowPort(t)
			addresses[i] = l.Addr().String()
			defer func() { _ = l.Close() }() // keeps all ports open until the return, so that they are distinct
		}
		peers[id] = Peer{Peer: addresses[0], Client: addresses[1], Admin: addresses[2]}
	}
	return peers
}

// portOrder is the random order in which listenLowPort tries ports. Each port is tried once, so that a parallel test
// never gets the port of a stopped node.
var (
	portOrder = rand.Perm(4000)
	portsUsed atomic.Int64
)

// listenLowPort listens on a port below the ephemeral range, so that no outgoing connection takes it later.
func listenLowPort(t *testing.T) net.Listener {
	t.Helper()
	for range 1000 {
		port := 6000 + portOrder[int(portsUsed.Add(1))%len(portOrder)]
		if l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port)); err == nil {
			return l
		}
	}
	t.Fatal("no free port")
	return nil
}

// startTCPCluster starts a cluster of n nodes over TCP, and waits for a leader.
func startTCPCluster(t *testing.T, n raft.NodeID) (nodes map[raft.NodeID]*Node, peers map[raft.NodeID]Peer) {
	t.Helper()
	nodes, peers = map[raft.NodeID]*Node{}, freshPeers(t, 1, n)
	for id := range peers {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: t.TempDir(), Peers: peers})
	}
	awaitLeader(t, nodes)
	return nodes, peers
}

func awaitLeader(t *testing.T, nodes map[raft.NodeID]*Node) (leader *Node) {
	t.Helper()
	poll.Until(t, "a node is the leader", func() bool {
		leader, _ = leaderOf(nodes)
		return leader != nil
	})
	return leader
}

// postJSON posts body to an admin port. It decodes a 200 response into its last argument, and returns any other
// response as an AdminError.
func postJSON(t *testing.T, address, path string, body, result any) error {
	t.Helper()
	text, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}

	r, err := http.Post("http://"+address+path, "application/json", bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Body.Close() }()

	reply, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	if r.StatusCode == http.StatusOK {
		if err := json.Unmarshal(reply, result); err != nil {
			t.Fatalf("%s: %v in %s", path, err, reply)
		}
		return nil
	}

	var adminErr AdminError
	if err := json.Unmarshal(reply, &adminErr); err != nil {
		t.Fatalf("%s: %s: %s", path, r.Status, reply)
	}
	return adminErr
}

// changeMembers sends a membership change to the leader, and retries after transient errors.
func changeMembers(t *testing.T, nodes map[raft.NodeID]*Node, changes ...MemberChange) MembersAnswer {
	t.Helper()
	var reply MembersAnswer
	poll.Until(t, fmt.Sprint(changes), func() bool {
		err := postJSON(t, awaitLeader(t, nodes).AdminAddr(), "/members", MembersRequest{Changes: changes}, &reply)
		var adminErr AdminError
		if errors.As(err, &adminErr) && (adminErr.Code == CodeNotLeader || adminErr.Code == CodeNotCaughtUp ||
			adminErr.Code == CodeTermNotCommitted || adminErr.Code == CodeTransferring) {
			return false
		}
		if err != nil {
			t.Fatalf("%v: %v", changes, err)
		}
		return true
	})
	return reply
}

// writer writes the numbers 1, 2, ... to separate keys until it is stopped, and records the acknowledged ones.
type writer struct {
	addresses   []string
	stop        context.CancelFunc
	wg          sync.WaitGroup
	next        atomic.Int64
	mu          sync.Mutex
	acked       []int64
	outage      time.Duration // the longest time without an acknowledgement
	lastAckTime time.Time
}

func startWriter(t *testing.T, peers map[raft.NodeID]Peer, clients int) *writer {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	w := &writer{stop: cancel, lastAckTime: time.Now(), addresses: clientAddresses(peers)}
	t.Cleanup(func() {
		cancel()
		w.wg.Wait()
	})
	for range clients {
		w.wg.Go(func() { w.run(ctx) })
	}
	return w
}

// run is one client. It follows MOVED, and tries the next node after a failure.
func (w *writer) run(ctx context.Context) {
	var c net.Conn
	var r *bufio.Reader
	redirectAddress := ""
	for addressIndex := 0; ctx.Err() == nil; {
		if c == nil {
			address := redirectAddress
			if redirectAddress == "" {
				address = w.addresses[addressIndex%len(w.addresses)]
				addressIndex++
			}
			redirectAddress = ""
			var err error
			if c, err = net.Dial("tcp", address); err != nil {
				c = nil
				continue
			}
			r = bufio.NewReader(c)
		}

		n := w.next.Add(1)
		fmt.Fprintf(c, "SET n%d %d\r\n", n, n)
		_ = c.SetReadDeadline(time.Now().Add(waitLimit))
		line, err := r.ReadString('\n')
		if line == "+OK\r\n" {
			w.ack(n)
			continue
		}
		if fields := strings.Fields(line); len(fields) == 3 && fields[0] == "-MOVED" {
			redirectAddress = fields[2]
		}
		if err != nil || !strings.HasPrefix(line, "-TRYAGAIN") {
			_ = c.Close()
			c = nil
		}
		time.Sleep(time.Millisecond)
	}

	if c != nil {
		_ = c.Close()
	}
}

func clientAddresses(peers map[raft.NodeID]Peer) []string {
	var addresses []string
	for _, id := range sortedIDs(peers) {
		addresses = append(addresses, peers[id].Client)
	}
	return addresses
}

func (w *writer) ack(n int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.acked = append(w.acked, n)
	w.outage = max(w.outage, time.Since(w.lastAckTime))
	w.lastAckTime = time.Now()
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

// stopAndVerify stops the writer, and checks that node has every acknowledged write.
func (w *writer) stopAndVerify(t *testing.T, node *Node) {
	t.Helper()
	w.stop()
	w.wg.Wait()
	r := redis.NewClient(&redis.Options{Addr: node.ClientAddr()})
	defer func() { _ = r.Close() }()
	lost := 0
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, n := range w.acked {
		if got, err := r.Get(context.Background(), fmt.Sprint("n", n)).Int64(); err != nil || got != n {
			lost++
		}
	}
	if lost > 0 || len(w.acked) == 0 {
		t.Errorf("%d of %d acknowledged writes are lost", lost, len(w.acked))
	}
}

// While clients write, the cluster grows from three nodes to five, and then removes the original three, including the
// leader.
func TestClusterGrowsAndShrinksUnderLoad(t *testing.T) {
	need.FullSuite(t)
	nodes, peers := startTCPCluster(t, 3)
	newPeers := freshPeers(t, 4, 6)
	allPeers := maps.Clone(peers)
	maps.Copy(allPeers, newPeers)
	w := startWriter(t, allPeers, 4)
	for id, p := range newPeers {
		nodes[id] = startTCPNode(t, Config{Node: id, DataDir: t.TempDir(), Join: true, Peers: map[raft.NodeID]Peer{id: p}})
		s := nodes[id].Status()
		if s.Ready || !strings.Contains(s.NotReady, "waiting to be added") || s.Raft.Role != "joining" {
			t.Errorf("joining node: got role %q and not-ready reason %q, want \"joining\" and \"waiting to be added\"",
				s.Raft.Role, s.NotReady)
		}
	}

	changeMembers(t, nodes, MemberChange{Op: "add", ID: 4, Peer: newPeers[4]},
		MemberChange{Op: "add", ID: 5, Peer: newPeers[5]})
	got := changeMembers(t, nodes, MemberChange{Op: "promote", ID: 4}, MemberChange{Op: "promote", ID: 5})
	if got.Configuration != "1 2 3 4 5" || !got.Committed || got.Joint {
		t.Errorf("after the promotion: got %+v, want the committed, non-joint configuration 1 2 3 4 5", got.Membership)
	}

	changeMembers(t, nodes, MemberChange{Op: "add", ID: 6, Peer: newPeers[6]})
	w.awaitMore(t, 100)
	changeMembers(t, nodes, MemberChange{Op: "promote", ID: 6},
		MemberChange{Op: "remove", ID: 1}, MemberChange{Op: "remove", ID: 2}, MemberChange{Op: "remove", ID: 3})
	oldNodes := map[raft.NodeID]*Node{1: nodes[1], 2: nodes[2], 3: nodes[3]}
	for id := range oldNodes {
		delete(nodes, id)
	}

	leader := awaitLeader(t, nodes)
	w.awaitMore(t, 100)
	w.stopAndVerify(t, leader)
	if s := leader.Status(); s.Raft.Members.Configuration != "4 5 6" || s.Raft.Members.LastID != 6 {
		t.Errorf("after the removal: got %+v, want the members 4 5 6 and the last ID 6", s.Raft.Members)
	}
	if shardNodes := onlyShard(t, leader).Nodes; len(shardNodes) != 3 ||
		int64(portOf(t, leader.ClientAddr())) != shardNodes[0].Port {
		t.Errorf("CLUSTER SHARDS: got %+v, want the three remaining nodes, the leader first", shardNodes)
	}

	poll.Until(t, "the old nodes report their removal", func() bool {
		for _, n := range oldNodes {
			if s := n.Status(); !s.Removed || s.Ready {
				return false
			}
		}
		return true
	})

	checkRemovedNodesRedirect(t, oldNodes, leader)
	if err := postJSON(t, leader.AdminAddr(), "/members", MembersRequest{Changes: []MemberChange{
		{Op: "add", ID: 2, Peer: peers[2]},
	}}, nil); err == nil || !strings.Contains(err.Error(), "id was already used") {
		t.Errorf("adding a node with a removed member's ID: got %v, want an error", err)
	}
}

// checkRemovedNodesRedirect checks that a client that knows only removed nodes is redirected to the cluster.
func checkRemovedNodesRedirect(t *testing.T, removedNodes map[raft.NodeID]*Node, leader *Node) {
	t.Helper()
	var seedAddresses []string
	for id, n := range removedNodes {
		seedAddresses = append(seedAddresses, n.ClientAddr())
		redirectTargets := map[string]bool{}
		poll.Until(t, fmt.Sprintf("removed node %d redirects to several voters", id), func() bool {
			c := dial(t, n.ClientAddr())
			defer func() { _ = c.Close() }()
			c.sendLines("GET k")
			line, err := c.r.ReadString('\n')
			if err != nil {
				t.Fatal(err)
			}
			if fields := strings.Fields(line); len(fields) == 3 && fields[0] == "-MOVED" {
				redirectTargets[fields[2]] = true
			}
			return redirectTargets[leader.ClientAddr()] && len(redirectTargets) > 1
		})
	}

	r := redis.NewClusterClient(&redis.ClusterOptions{Addrs: seedAddresses})
	defer func() { _ = r.Close() }()
	if err := r.Set(context.Background(), "k", "v", 0).Err(); err != nil {
		t.Errorf("client with the seed addresses %v: %v", seedAddresses, err)
	}
}

// awaitMore waits until n more writes are acknowledged.
func (w *writer) awaitMore(t *testing.T, n int) {
	t.Helper()
	want := w.count() + n
	poll.Until(t, "more writes are acknowledged", func() bool { return w.count() >= want })
}

// onlyShard returns the only shard in the node's reply to CLUSTER SHARDS.
func onlyShard(t *testing.T, n *Node) redis.ClusterShard {
	t.Helper()
	r := redis.NewClient(&redis.Options{Addr: n.ClientAddr()})
	defer func() { _ = r.Close() }()
	got, err := r.ClusterShards(context.Background()).Result()
	if err != nil || len(got) != 1 {
		t.Fatalf("CLUSTER SHARDS: got %v, %v", got, err)
	}
	return got[0]
}

func portOf(t *testing.T, address string) int {
	t.Helper()
	a, err := net.ResolveTCPAddr("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	return a.Port
}

// A node that joins after the log was compacted receives a snapshot, with every kind of state machine. Both nodes
// recover their state after a restart.
func TestNewNodeCatchesUpFromSnapshot(t *testing.T) {
	t.Parallel()
	for _, stateMachine := range []string{MachinePebble, MachineMem, MachineNull} {
		t.Run(stateMachine, func(t *testing.T) {
			peers := freshPeers(t, 1, 2)
			start := func(id raft.NodeID, dir string) *Node {
				c := Config{Node: id, DataDir: dir, Peers: map[raft.NodeID]Peer{id: peers[id]}, Join: id > 1, Machine: stateMachine}
				c.Raft.SnapshotKeepEntries = -1
				c.Raft.TailEntriesMax = 4
				return startTCPNode(t, c)
			}

			dirs := []string{t.TempDir(), t.TempDir()}
			nodes := map[raft.NodeID]*Node{1: start(1, dirs[0])}
			c := dial(t, awaitLeader(t, nodes).ClientAddr())
			for range 100 {
				c.sendLines("SET k v")
				c.expect("+OK")
			}

			var snapshotReply SnapshotAnswer
			err := postJSON(t, nodes[1].AdminAddr(), "/snapshot", struct{}{}, &snapshotReply)
			if err != nil || snapshotReply.FirstIndex < 100 {
				t.Fatalf("snapshot: got %+v, %v", snapshotReply, err)
			}

			joiner := start(2, dirs[1])
			changeMembers(t, nodes, MemberChange{Op: "add", ID: 2, Peer: peers[2]})
			changeMembers(t, nodes, MemberChange{Op: "promote", ID: 2})
			poll.Until(t, "the snapshot is installed", func() bool { return joiner.Status().Metrics.SnapshotsInstalled == 1 })
			for _, n := range []*Node{joiner, nodes[1]} {
				if err := n.Stop(context.Background()); err != nil {
					t.Fatal(err)
				}
			}

			nodes = map[raft.NodeID]*Node{1: start(1, dirs[0]), 2: start(2, dirs[1])}
			awaitLeader(t, nodes)
			var hashes [2]stateHash
			poll.Until(t, "both nodes have the same state", func() bool {
				for i := range hashes {
					var err error
					if hashes[i], err = nodes[raft.NodeID(i+1)].stateHash(); err != nil {
						t.Fatal(err)
					}
				}
				return hashes[0] == hashes[1] && hashes[0].index > snapshotReply.FirstIndex
			})
		})
	}
}

// A node whose data directory was wiped has lost its vote and the entries that it acknowledged, so its peers must
// refuse it.
func TestWipedNodeIsRefused(t *testing.T) {
	nodes, peers := startTCPCluster(t, 3)
	_, follower := leaderOf(nodes)
	id := follower.config.Node
	config := follower.Config()
	poll.Until(t, "all peers have recorded the follower's disk", func() bool {
		for peerID, n := range nodes {
			text, err := os.ReadFile(filepath.Join(n.Config().DataDir, "PEERS"))
			if err != nil || (peerID != id && !strings.Contains(string(text), fmt.Sprintf("\n%d: ", id))) {
				return false
			}
		}
		return true
	})
	if err := follower.Stop(context.Background()); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(config.DataDir); err != nil {
		t.Fatal(err)
	}

	delete(nodes, id)
	wipedNode := startTCPNode(t, Config{Node: id, DataDir: config.DataDir, Peers: peers})
	poll.Until(t, "the wiped node reports why it is not ready", func() bool {
		return strings.Contains(wipedNode.Status().NotReady, "must join under a new id")
	})
	if code, text := adminGet(t, wipedNode, "/readyz"); code != http.StatusServiceUnavailable ||
		!strings.Contains(text, "must join under a new id") {
		t.Errorf("/readyz: got %d, %q", code, text)
	}
	if refusals := wipedNode.Status().Transport.RefusedBy["disk"]; refusals == 0 {
		t.Error("/status of the wiped node counts no refusal for the reason \"disk\"")
	}

	poll.Until(t, "a peer reports the refusal, and the wiped node is quarantined", func() bool {
		refusals := 0
		for _, n := range nodes {
			for _, refusedPeer := range n.Status().Refused {
				if refusedPeer.Node == id && strings.Contains(refusedPeer.Err, "must join under a new id") {
					refusals++
				}
			}
		}
		return refusals > 0 && wipedNode.quarantined.Load()
	})
	if s := wipedNode.Status(); s.Raft.Role == raft.Leader.String() || s.Raft.CommitIndex > 0 {
		t.Errorf("the wiped node participates in Raft: %+v", s.Raft)
	}
}

// A leader that is stopped transfers its leadership, so writes resume long before an election timeout.
func TestStoppedLeaderTransfersLeadership(t *testing.T) {
	const electionMin = 20 * time.Second
	nodes := startCluster(t, 3, func(c *Config) { c.ElectionMin = electionMin })
	peers := map[raft.NodeID]Peer{}
	for id, n := range nodes {
		peers[id] = Peer{Client: n.ClientAddr()}
	}

	leader, _ := leaderOf(nodes)
	w := startWriter(t, peers, 2)
	w.awaitMore(t, 50)
	if err := leader.Stop(context.Background()); err != nil {
		t.Fatal(err)
	}

	delete(nodes, leader.config.Node)
	w.awaitMore(t, 50)
	w.mu.Lock()
	outage := w.outage
	w.mu.Unlock()
	if outage > electionMin/3 {
		t.Errorf("got an outage of %v, want far less than the minimum election timeout %v", outage, electionMin)
	}
	w.stopAndVerify(t, awaitLeader(t, nodes))
}

func TestAdminPortRejectsInvalidRequests(t *testing.T) {
	nodes := startCluster(t, 3, nil)
	leader, follower := leaderOf(nodes)
	singleChange := func(op string, id raft.NodeID) MembersRequest {
		return MembersRequest{Changes: []MemberChange{{Op: op, ID: id}}}
	}

	for _, c := range []struct {
		node       *Node
		path       string
		body       any
		code, want string
	}{
		{follower, "/members", singleChange("remove", 1), CodeNotLeader, "not the leader"},
		{follower, "/transfer", TransferRequest{}, CodeNotLeader, "not the leader"},
		{leader, "/members", singleChange("remove", 9), "not_member", "not a member: remove 9; the members are 1 2 3"},
		{leader, "/members", singleChange("promote", leader.config.Node), "bad_change", "invalid membership change"},
		{leader, "/members", singleChange("eat", 1), codeBadRequest, `op: "eat", want add`},
		{leader, "/members", singleChange("add", 4), codeBadRequest, `peer: "", want host:port`},
		{leader, "/members", MembersRequest{Changes: []MemberChange{
			{Op: "remove", ID: 1}, {Op: "remove", ID: 2}, {Op: "remove", ID: 3},
		}}, "bad_change", "no voter"},
		{leader, "/members", MembersRequest{}, "bad_change", "changes nothing"},
		{leader, "/members", map[string]int{"change": 1}, codeBadRequest, "unknown field"},
		{leader, "/transfer", TransferRequest{To: 9}, "not_member", "not a member"},
		{leader, "/transfer", TransferRequest{To: leader.config.Node}, "not_voter", "it is already the leader"},
	} {
		err := postJSON(t, c.node.AdminAddr(), c.path, c.body, nil)
		var adminErr AdminError
		if !errors.As(err, &adminErr) || adminErr.Code != c.code || !strings.Contains(adminErr.Err, c.want) ||
			adminErr.Leader != leader.config.Node {
			t.Errorf("%s %+v: got %+v, want %s: %s", c.path, c.body, err, c.code, c.want)
		}
	}

	r, err := http.Post("http://"+leader.AdminAddr()+"/members", "text/plain", strings.NewReader("{}"))
	if err != nil {
		t.Fatal(err)
	}

	_ = r.Body.Close()
	if r.StatusCode != http.StatusUnsupportedMediaType {
		t.Errorf("POST with text/plain, as a browser form sends: got %s, want 415", r.Status)
	}
}

func TestTransferAndSnapshotOnDemand(t *testing.T) {
	nodes := startCluster(t, 3, func(c *Config) { c.Raft.SnapshotKeepEntries = -1 })
	leader, follower := leaderOf(nodes)
	c := dial(t, leader.ClientAddr())
	for range 20 {
		c.sendLines("INCR n")
	}

	for i := range 20 {
		c.expect(fmt.Sprintf(":%d", i+1))
	}
	var snapshotReply SnapshotAnswer
	if err := postJSON(t, leader.AdminAddr(), "/snapshot", struct{}{}, &snapshotReply); err != nil ||
		snapshotReply.FirstIndex < 20 {
		t.Errorf("snapshot: got %+v, %v", snapshotReply, err)
	}

	var transferReply MembersAnswer
	if err := postJSON(t, leader.AdminAddr(), "/transfer", TransferRequest{To: follower.config.Node},
		&transferReply); err != nil {
		t.Fatal(err)
	}
	if transferReply.Leader != follower.config.Node {
		t.Errorf("after the transfer: got the leader %d, want %d", transferReply.Leader, follower.config.Node)
	}
}

func TestPeerEncodingRoundTrips(t *testing.T) {
	for _, p := range []Peer{{}, {Peer: "h:1"}, {Peer: "h:1", Client: "[::1]:2", Admin: "h:3"}, {Admin: "h:3"}} {
		if got, err := DecodePeer(p.Encode()); err != nil || got != p {
			t.Errorf("%q: got %+v, %v, want %+v", p.Encode(), got, err, p)
		}
	}
	for _, text := range []string{"h:1", "peer=", "peer=h:1,peer=h:2", "admin=h:1,", "pear=h:1", "peer=h:1;client=h:2,"} {
		if got, err := DecodePeer(text); err == nil {
			t.Errorf("%q: got %+v, want an error", text, got)
		}
	}
}
