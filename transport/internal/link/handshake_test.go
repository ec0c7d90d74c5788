package link

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// startAcceptOnlyNode starts node 1 with peer 2. Node 1 only accepts connections: its dials never complete.
func startAcceptOnlyNode(t *testing.T, change func(*transport.Options)) (*Node, *lockedLog) {
	t.Helper()
	log := &lockedLog{}
	o := transport.Options{
		Self:        1,
		Cluster:     "c",
		Incarnation: 10,
		Peers:       map[raft.NodeID]string{2: "127.0.0.1:2"},
		Logger:      slog.New(slog.NewTextHandler(log, nil)),
	}
	if change != nil {
		change(&o)
	}

	neverDial := func(ctx context.Context, _ *Peer, _ transport.Lane) (Outgoing, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	n, err := NewNode(o, neverDial, func(string) error { return nil })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		n.Shutdown()
		n.Wait()
	})

	if err := n.Start(func(raft.Message) {}, func(raft.NodeID, bool) {}); err != nil {
		t.Fatal(err)
	}
	return n, log
}

// lockedLog collects log output, and is safe for concurrent use.
type lockedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lockedLog) contains(substring string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), substring)
}

// handshakeFromNode2 returns a handshake from node 2 for one lane (a class of messages with its own connection). The
// incarnation increases at each restart of the node, and the instance identifies the sending process.
func handshakeFromNode2(incarnation, instance uint64, lane transport.Lane) wire.Hello {
	return wire.Hello{
		Head:        wire.OwnHead(),
		Lane:        lane,
		From:        2,
		To:          1,
		Incarnation: incarnation,
		Instance:    instance,
		Cluster:     "c",
		Address:     "127.0.0.1:2",
	}
}

func TestInvalidHandshakesAreRefused(t *testing.T) {
	authority, err := identity.NewAuthority("c")
	if err != nil {
		t.Fatal(err)
	}

	nodeIdentity, err := authority.Issue(1)
	if err != nil {
		t.Fatal(err)
	}

	n, _ := startAcceptOnlyNode(t, func(o *transport.Options) { o.Identity = nodeIdentity })
	validHandshake := handshakeFromNode2(1, 1, 0)
	if err := n.CheckHello(validHandshake, 2); err != nil {
		t.Fatalf("valid handshake: %v", err)
	}

	for name, c := range map[string]struct {
		change        func(*wire.Hello)
		certificateID raft.NodeID
		reason        transport.Refusal
	}{
		"older protocol version": {func(h *wire.Hello) {
			h.Head = wire.Head{Protocol: 5, ProtocolMin: 4}
		}, 2, transport.RefusedVersion},
		"newer protocol version": {func(h *wire.Hello) {
			h.Head = wire.Head{Protocol: 9, ProtocolMin: 7}
		}, 2, transport.RefusedVersion},
		"unknown required feature":  {func(h *wire.Hello) { h.Required = 1 << 63 }, 2, transport.RefusedFeature},
		"another cluster":           {func(h *wire.Hello) { h.Cluster = "d" }, 2, transport.RefusedCluster},
		"addressed to another node": {func(h *wire.Hello) { h.To = 3 }, 2, transport.RefusedNode},
		"sender has this node's ID": {func(h *wire.Hello) { h.From = 1 }, 1, transport.RefusedSelf},
		"forged node ID":            {func(h *wire.Hello) { h.From = 3 }, 2, transport.RefusedIdentity},
		"without a certificate":     {func(*wire.Hello) {}, raft.None, transport.RefusedIdentity},
		"wrong certificate":         {func(*wire.Hello) {}, 3, transport.RefusedIdentity},
		"no ID or certificate":      {func(h *wire.Hello) { h.From = raft.None }, raft.None, transport.RefusedUnknownPeer},
	} {
		h := validHandshake
		c.change(&h)
		if err := n.CheckHello(h, c.certificateID); transport.OwnReasonOf(err) != c.reason {
			t.Errorf("%s: got %v, want refusal reason %v", name, err, c.reason)
		}
	}

	for name, change := range map[string]func(*wire.Hello){
		"an optional feature":   func(h *wire.Hello) { h.Optional = 1<<64 - 1 },
		"a wider version range": func(h *wire.Hello) { h.Head = wire.Head{Protocol: 1 << 40} },
	} {
		h := validHandshake
		change(&h)
		if err := n.CheckHello(h, 2); err != nil {
			t.Errorf("%s: got %v, want nil", name, err)
		}
	}
}

func TestInvalidHandshakeRepliesAreRefused(t *testing.T) {
	n, _ := startAcceptOnlyNode(t, nil)
	validReply := wire.HandshakeReply{Head: wire.OwnHead(), Node: 2, Cluster: "c"}
	if err := n.CheckHandshakeReply(validReply, 2); err != nil {
		t.Fatalf("valid reply: %v", err)
	}

	for name, c := range map[string]struct {
		change        func(*wire.HandshakeReply)
		reason        transport.Refusal
		refusedByPeer bool
	}{
		"unsupported protocol version": {func(w *wire.HandshakeReply) {
			w.Head = wire.Head{Protocol: 5, ProtocolMin: 4}
		}, transport.RefusedVersion, false},
		"unknown required feature": {func(w *wire.HandshakeReply) { w.Required = 4 }, transport.RefusedFeature, false},
		"wrong cluster":            {func(w *wire.HandshakeReply) { w.Cluster = "d" }, transport.RefusedCluster, false},
		"wrong node ID":            {func(w *wire.HandshakeReply) { w.Node = 3 }, transport.RefusedNode, false},
		"refusal from a peer with a newer protocol version": {func(w *wire.HandshakeReply) {
			w.Head = wire.Head{Protocol: 9, ProtocolMin: 8}
			w.Refusal = transport.RefusedVersion
		}, transport.RefusedVersion, true},
	} {
		w := validReply
		c.change(&w)
		before := n.Metrics()
		err := n.CheckHandshakeReply(w, 2)
		if transport.ReasonOf(err) != c.reason || c.refusedByPeer != (transport.OwnReasonOf(err) == transport.RefusedNone) {
			t.Errorf("%s: got %v, want refusal reason %v", name, err, c.reason)
		}
		after := n.Metrics()
		countsBefore := before.Refusals
		countsAfter := after.Refusals
		if c.refusedByPeer {
			countsBefore = before.RefusedBy
			countsAfter = after.RefusedBy
		}
		if reason := c.reason.String(); countsAfter[reason] != countsBefore[reason]+1 {
			t.Errorf("%s: the refusal was counted %d times, want once", name, countsAfter[reason]-countsBefore[reason])
		}
	}
}

// inboundConn is an inbound connection that the node has admitted. Calling leave tells the node that the connection has
// closed.
type inboundConn struct {
	closed chan struct{}
	leave  func()
}

// admit passes the handshake h to n, as a listener does for an inbound connection.
func admit(n *Node, h wire.Hello) (*inboundConn, error) {
	if err := n.CheckHello(h, raft.None); err != nil {
		return nil, err
	}
	a := &inboundConn{closed: make(chan struct{})}
	_, leave, err := n.Admit(h, func() { close(a.closed) })
	a.leave = leave
	return a, err
}

func (a *inboundConn) isClosed() bool {
	select {
	case <-a.closed:
		return true
	default:
		return false
	}
}

func TestSameProcessMayReconnect(t *testing.T) {
	n, log := startAcceptOnlyNode(t, nil)
	firstConn, err := admit(n, handshakeFromNode2(5, 50, 0))
	if err != nil {
		t.Fatal(err)
	}

	otherLaneConn, err := admit(n, handshakeFromNode2(5, 50, 1))
	if err != nil {
		t.Fatalf("another lane of the same process: %v", err)
	}

	secondConn, err := admit(n, handshakeFromNode2(5, 50, 0)) // the first connection still looks open
	if err != nil || !firstConn.isClosed() || otherLaneConn.isClosed() {
		t.Fatalf("reconnect: got error %v, old connection closed: %v, other lane closed: %v; want nil, true, false",
			err, firstConn.isClosed(), otherLaneConn.isClosed())
	}

	secondConn.leave()
	otherLaneConn.leave()
	// A node without a disk may restart with the same incarnation.
	if _, err := admit(n, handshakeFromNode2(5, 51, 0)); err != nil {
		t.Errorf("new process with the same incarnation, after the first disconnected: %v", err)
	}
	if log.contains("two processes") {
		t.Error("a reconnect was logged as a duplicate process")
	}
}

// If two processes have the same node ID and incarnation, both are refused until one of them stops.
func TestDuplicateProcessesAreBothRefused(t *testing.T) {
	n, log := startAcceptOnlyNode(t, nil)
	firstConn, err := admit(n, handshakeFromNode2(5, 50, 0))
	if err != nil {
		t.Fatal(err)
	}

	wantRefusedAsDuplicate := func(description string, h wire.Hello) {
		t.Helper()
		if _, err := admit(n, h); transport.OwnReasonOf(err) != transport.RefusedDuplicate {
			t.Errorf("%s: got %v, want refusal reason %v", description, err, transport.RefusedDuplicate)
		}
	}

	wantRefusedAsDuplicate("the second process", handshakeFromNode2(5, 51, 1))
	if !firstConn.isClosed() {
		t.Error("the first process is still connected")
	}

	firstConn.leave()
	wantRefusedAsDuplicate("the first process, reconnecting", handshakeFromNode2(5, 50, 0))
	wantRefusedAsDuplicate("the second process, reconnecting", handshakeFromNode2(5, 51, 1))
	movedHandshake := handshakeFromNode2(5, 50, 0)
	movedHandshake.Address = "127.0.0.1:3" // same instance at two addresses, as with a cloned VM
	wantRefusedAsDuplicate("the first process at another address", movedHandshake)
	if !log.contains("level=ERROR") || !log.contains("two processes are the same node") {
		t.Error("the duplicate was not logged as an error")
	}

	newerConn, err := admit(n, handshakeFromNode2(6, 60, 0))
	if err != nil {
		t.Fatalf("a newer incarnation: %v", err)
	}
	if _, err := admit(n, handshakeFromNode2(5, 50, 1)); transport.OwnReasonOf(err) != transport.RefusedStale {
		t.Errorf("the first process after a newer incarnation: got %v, want %v", err, transport.RefusedStale)
	}
	newerConn.leave()
}

// After refusing a duplicate process, the node assumes for a limited time (refusalHold) that the duplicate is still
// running. After that time, the node admits the first process again.
func TestDuplicateRefusalExpires(t *testing.T) {
	n, _ := startAcceptOnlyNode(t, nil)
	firstConn, err := admit(n, handshakeFromNode2(5, 50, 0))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := admit(n, handshakeFromNode2(5, 51, 0)); err == nil {
		t.Fatal("both duplicate processes were admitted")
	}

	firstConn.leave()
	p := n.Peer(2)
	p.mu.Lock()
	for i := range p.duplicates {
		if p.duplicates[i].instance == 51 {
			p.duplicates[i].refused = time.Now().Add(-p.node.refusalHold() - time.Second)
		}
	}

	p.mu.Unlock()
	if _, err := admit(n, handshakeFromNode2(5, 50, 0)); err != nil {
		t.Errorf("the first process, after the refusal of the second process has expired: got %v, want nil", err)
	}
}

// One process of the peer dials this node, and a different process replies to this node's dial.
func TestDuplicateIsDetectedAcrossInboundAndOutboundConnections(t *testing.T) {
	n, _ := startAcceptOnlyNode(t, nil)
	firstConn, err := admit(n, handshakeFromNode2(5, 50, 0))
	if err != nil {
		t.Fatal(err)
	}

	reply := wire.HandshakeReply{
		Head:        wire.OwnHead(),
		Node:        2,
		Cluster:     "c",
		Incarnation: 5,
		Instance:    50,
		Address:     "127.0.0.1:2",
	}
	if err := n.CheckHandshakeReply(reply, 2); err != nil {
		t.Errorf("reply from the process that dialed: got %v, want nil", err)
	}

	reply.Instance = 51
	var refusedErr *transport.RefusedError
	if err := n.CheckHandshakeReply(reply, 2); !errors.As(err, &refusedErr) ||
		refusedErr.Reason != transport.RefusedDuplicate {
		t.Errorf("reply from another process: got %v, want %v", err, transport.RefusedDuplicate)
	}
	if !firstConn.isClosed() {
		t.Error("the process that dialed is still connected")
	}
}
