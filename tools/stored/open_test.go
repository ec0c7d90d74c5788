package stored

import (
	"crypto/tls"
	"errors"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/mem"
)

// eachSample runs test on an unpacked copy of every sample (the data directories that an earlier release wrote). The
// samples differ only in their file formats, so -race and -short test only the latest sample.
func eachSample(t *testing.T, test func(t *testing.T, dir string, want Want)) {
	for _, sample := range race.Pick(All(), []string{Ninth}) {
		t.Run(sample, func(t *testing.T) {
			t.Parallel()
			dir, want := unpackSample(t, sample)
			test(t, dir, want)
		})
	}
}

// unpackSample extracts a sample into a temporary directory, and returns the directory and the sample's expected state.
func unpackSample(t *testing.T, sample string) (dir string, want Want) {
	t.Helper()
	dir = t.TempDir()
	if err := Unpack(sample, dir); err != nil {
		t.Fatal(err)
	}
	want, err := ReadWant(sample)
	if err != nil {
		t.Fatal(err)
	}
	return dir, want
}

// nodeConfig reads a node's stored configuration, and substitutes an in-memory network. The stored addresses may be
// in use on this host, and cannot be changed because the Raft log contains them too.
func nodeConfig(t *testing.T, dir string, id uint64, network *mem.Network) server.Config {
	t.Helper()
	c, err := server.ReadConfig(filepath.Join(dir, "node-"+strconv.FormatUint(id, 10)+".yaml"))
	if err != nil {
		t.Fatal(err)
	}

	c.DataDir = filepath.Join(dir, c.DataDir)
	c.WALPrimeBytes = race.Pick(c.WALPrimeBytes, race.WALPrimeBytes())
	o := transport.Options{Self: c.Node, Cluster: c.Cluster, Peers: map[raft.NodeID]string{}}
	for id, peer := range c.Peers {
		o.Peers[id] = peer.Peer
	}

	link, err := network.Transport(o)
	if err != nil {
		t.Fatal(err)
	}

	c.Transport = server.TransportMem
	c.TLSDir = ""
	c.PeerTransport = link
	for _, listener := range []*net.Listener{&c.ClientListener, &c.AdminListener} {
		if *listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// startAll starts the members and waits until all are ready. If adoptCopies is true, the nodes accept data directories
// that were copied from elsewhere.
func startAll(t *testing.T, dir string, want Want, adoptCopies bool) map[uint64]*server.Node {
	t.Helper()
	network := mem.NewNetwork()
	nodes := map[uint64]*server.Node{}
	for _, id := range want.Members {
		c := nodeConfig(t, dir, id, network)
		c.AdoptCopiedDir = adoptCopies
		node, err := server.Start(c)
		if err != nil {
			t.Fatalf("node %d: %v", id, err)
		}
		t.Cleanup(func() { _ = node.Abort() })
		nodes[id] = node
	}
	for id, node := range nodes {
		poll.Until(t, "node "+strconv.FormatUint(id, 10)+" is ready", func() bool { return node.Status().Ready })
	}
	return nodes
}

// checkState compares the nodes' state with the state that was recorded together with the sample.
func checkState(t *testing.T, nodes map[uint64]*server.Node, want Want) {
	t.Helper()
	for id, node := range nodes {
		poll.Until(t, "node "+strconv.FormatUint(id, 10)+" has the state "+want.StateHash, func() bool {
			return statusOf(node.AdminAddr()).Hash == want.StateHash
		})
		if got := node.ClusterID().String(); want.ClusterID != "" && got != want.ClusterID {
			t.Errorf("node %d: got cluster ID %s, want %s", id, got, want.ClusterID)
		}
		var members []uint64
		for _, member := range node.Status().Raft.Members.Members {
			members = append(members, uint64(member.ID))
		}
		if !slices.Equal(members, want.Members) {
			t.Errorf("node %d: got members %v, want %v", id, members, want.Members)
		}
	}
}

// leaderAddress waits until a leader is elected, and returns its client address.
func leaderAddress(t *testing.T, nodes map[uint64]*server.Node) (address string) {
	t.Helper()
	poll.Until(t, "a leader is elected", func() bool {
		for _, node := range nodes {
			if node.Status().IsLeader() {
				address = node.ClientAddr()
			}
		}
		return address != ""
	})
	return address
}

func TestStoredClusterOpensIntact(t *testing.T) { eachSample(t, checkOpensIntact) }

func checkOpensIntact(t *testing.T, dir string, want Want) {
	nodes := startAll(t, dir, want, true)
	checkState(t, nodes, want)
	address := leaderAddress(t, nodes)
	check := func(command, wantReply string) {
		t.Helper()
		if got, err := sendCommands(address, command); err != nil || got != wantReply {
			t.Errorf("%s: got %.80q, %v, want %.80q", command, got, err, wantReply)
		}
	}

	// Retry the commands of the sample's client session. The replies must come from the session's reply cache.
	for _, r := range want.Replies {
		check(r.Command, r.Reply)
	}

	// The values would differ if the retried session commands above had been applied twice.
	for key, value := range want.Keys {
		check("GET "+key, value)
	}

	for _, key := range want.Gone {
		check("GET "+key, "$-1")
	}
	check("SET key-00 today", "+OK")
	for _, node := range nodes {
		if err := node.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	// The first start accepted the copied data directories, so a restart does not need AdoptCopiedDir.
	nodes = startAll(t, dir, want, false)
	address = leaderAddress(t, nodes)
	check("GET key-00", "today")
	check("GET last", want.Keys["last"])
}

// The current TLS code must accept the certificates that an earlier release issued, and must be able to issue new
// certificates with the stored CA.
func TestStoredCertificatesAreAccepted(t *testing.T) {
	need.FullSuite(t)
	eachSample(t, checkCertificatesAreAccepted)
}

func checkCertificatesAreAccepted(t *testing.T, dir string, want Want) {
	tlsDir := filepath.Join(dir, "tls")
	certs, err := identity.OpenFolder(tlsDir)
	if err != nil {
		t.Fatal(err)
	}

	const newNodeID = 5
	if err := certs.IssueMissing([]raft.NodeID{newNodeID}, time.Hour); err != nil {
		t.Fatal(err)
	}

	identities := map[raft.NodeID]*identity.Identity{}
	for _, node := range append(want.Members, newNodeID) {
		id, err := identity.LoadFiles(identity.FilesIn(tlsDir, raft.NodeID(node)))
		if err != nil {
			t.Fatal(err)
		}
		identities[raft.NodeID(node)] = id
	}

	o := identity.TLSOptions{Protocol: "stored"}
	for server := range identities {
		for client := range identities {
			a, b := net.Pipe()
			serverErr := make(chan error, 1)
			go func() { serverErr <- tls.Server(a, identities[server].ServerTLS(o)).Handshake() }()
			err := tls.Client(b, identities[client].ClientTLS(o, server)).Handshake()
			_, _ = a.Close(), b.Close()
			if err = errors.Join(err, <-serverErr); err != nil {
				t.Errorf("TLS handshake from node %d to node %d: %v", client, server, err)
			}
		}
	}
}
