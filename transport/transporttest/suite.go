package transporttest

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
)

// Transport is the interface under test: replica.Transport, and the methods that tests need to connect nodes.
type Transport interface {
	Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error
	Send(m raft.Message) bool
	Close() error
	Addr() string
	SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error
	Metrics() transport.Metrics
}

// New creates one node's transport.
type New func(options transport.Options) (Transport, error)

// Config describes the transport under test.
type Config struct {
	// Secure gives each node an identity issued by the cluster's CA.
	Secure bool
	// ByID means that nodes are located by ID instead of address. A node then cannot be dialed under a wrong ID, and two
	// nodes cannot have the same ID.
	ByID bool
	// Proxy starts a proxy that can suspend the traffic between nodes: [ProxyTCP] or [ProxyUDP]. It is nil if the
	// transport cannot be proxied.
	Proxy func(t testing.TB, target string) *Proxy
	// Change, when not nil, changes the options of every node.
	Change func(*transport.Options)
	// Unordered indicates that the options set by Change allow the append lane to reorder messages.
	Unordered bool
	// Hostile provides the attacker's connection functions. Only [RunHostile] uses it.
	Hostile *Hostile
}

// Run runs all cases. It calls network once per case, to get the constructor for the nodes of a new network.
func Run(t *testing.T, network func() New, config Config) {
	for _, c := range []struct {
		name string
		run  func(*env)
	}{
		{"kinds", testKinds}, {"order", testOrder}, {"spans", testSpans}, {"chunks", testChunks},
		{"compression", testCompression}, {"dead", testDead}, {"stalled", testStalled}, {"large", testLarge},
		{"restart", testRestart}, {"hints", testHints}, {"silence", testSilence},
		{"admission", testAdmission}, {"members", testMembers}, {"learned", testLearned}, {"disk", testDisk},
		{"certificates", testCertificates}, {"close", testClose},
	} {
		t.Run(c.name, func(t *testing.T) { c.run(newEnv(t, network(), config)) })
	}
}

// waitTimeout is the timeout for every wait. Passing tests stay far below it.
const waitTimeout = time.Minute

const clusterName = "conformance"

// env creates the nodes of one test case.
type env struct {
	testing.TB
	make   New
	config Config

	// inbox is the capacity of each node's messages channel.
	inbox int

	mu          sync.Mutex
	authorities map[string]*identity.Authority
	started     uint64
}

// inboxDefault is the default capacity of a node's messages channel. It is large enough for tests that send all their
// messages before receiving any.
const inboxDefault = 1 << 17

func newEnv(t testing.TB, make New, config Config) *env {
	return &env{TB: t, make: make, config: config, inbox: inboxDefault, authorities: map[string]*identity.Authority{}}
}

func (e *env) sub(t testing.TB) *env {
	return &env{TB: t, make: e.make, config: e.config, inbox: e.inbox, authorities: e.authorities}
}

// node is a transport under test, with the messages and connection events that it received.
type node struct {
	Transport
	env  *env
	id   raft.NodeID
	addr string
	// messages receives the delivered messages, unless onMessage is set before start.
	messages  chan raft.Message
	onMessage func(raft.Message)
	log       *logged
	identity  *identity.Identity

	mu    sync.Mutex
	ups   map[raft.NodeID]int
	downs map[raft.NodeID]int
}

// options returns the options of a node of the suite's cluster.
func (e *env) options(id raft.NodeID) transport.Options {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.started++
	o := transport.Options{Self: id, Cluster: clusterName, Incarnation: e.started}
	if e.config.Change != nil {
		e.config.Change(&o)
	}
	return o
}

// open creates a node without starting it.
func (e *env) open(options transport.Options) *node {
	e.Helper()
	if e.config.Secure && options.Identity == nil {
		options.Identity = e.identity(options.Cluster, options.Self)
	}

	log := &logged{}
	options.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	t, err := e.make(options)
	if err != nil {
		e.Fatalf("new transport of node %d: %v", options.Self, err)
	}

	n := &node{
		Transport: t,
		env:       e,
		id:        options.Self,
		addr:      t.Addr(),
		messages:  make(chan raft.Message, e.inbox),
		log:       log,
		identity:  options.Identity,
		ups:       map[raft.NodeID]int{},
		downs:     map[raft.NodeID]int{},
	}

	e.Cleanup(func() { _ = t.Close() })
	return n
}

// logged captures a node's warnings.
type logged struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logged) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logged) contains(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Contains(l.text.String(), text)
}

func (e *env) identity(cluster string, id raft.NodeID) *identity.Identity {
	e.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()

	authority := e.authorities[cluster]
	if authority == nil {
		var err error
		if authority, err = identity.NewAuthority(cluster); err != nil {
			e.Fatal(err)
		}
		e.authorities[cluster] = authority
	}

	issued, err := authority.Issue(id)
	if err != nil {
		e.Fatal(err)
	}
	return issued
}

// start starts the node with these peers.
func (n *node) start(peers map[raft.NodeID]string) {
	n.env.Helper()
	if err := n.SetPeers(peers, 0); err != nil {
		n.env.Fatalf("set peers of node %d: %v", n.id, err)
	}
	deliver := n.onMessage
	if deliver == nil {
		deliver = func(m raft.Message) { n.messages <- m }
	}
	if err := n.Start(deliver, n.hear); err != nil {
		n.env.Fatalf("start node %d: %v", n.id, err)
	}
}

func (n *node) hear(id raft.NodeID, up bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if up {
		n.ups[id]++
	} else {
		n.downs[id]++
	}
}

func (n *node) heard(id raft.NodeID) (ups, downs int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ups[id], n.downs[id]
}

// cluster opens and starts n nodes that know each other, and waits until they are connected.
func (e *env) cluster(n int, change func(*transport.Options, *node)) []*node {
	e.Helper()
	nodes := make([]*node, n)
	for i := range nodes {
		options := e.options(raft.NodeID(i + 1))
		if change != nil {
			change(&options, nil)
		}
		nodes[i] = e.open(options)
		if change != nil {
			change(&options, nodes[i])
		}
	}

	peers := addresses(nodes...)
	for _, node := range nodes {
		node.start(peers)
	}

	for _, node := range nodes {
		for _, peer := range nodes {
			if peer == node {
				continue
			}
			e.eventually(fmt.Sprintf("node %d is connected to node %d in both directions", node.id, peer.id), func() bool {
				return node.Metrics().Connects >= uint64(2*(n-1)) && node.connected(peer.id) == 4
			})
		}
	}

	return nodes
}

func addresses(nodes ...*node) map[raft.NodeID]string {
	peers := map[raft.NodeID]string{}
	for _, n := range nodes {
		peers[n.id] = n.addr
	}
	return peers
}

// eventually polls until ok returns true.
func (e *env) eventually(what string, ok func() bool) {
	e.Helper()
	deadline := time.Now().Add(waitTimeout)
	for !ok() {
		if time.Now().After(deadline) {
			e.Fatalf("timed out after %v waiting until %s", waitTimeout, what)
		}
		time.Sleep(time.Millisecond)
	}
}

// receive returns the next message that was delivered.
func (n *node) receive() raft.Message {
	n.env.Helper()
	select {
	case m := <-n.messages:
		return m
	case <-time.After(waitTimeout):
		n.env.Fatalf("node %d received nothing within %v; metrics:\n%v", n.id, waitTimeout, n.Metrics())
		return raft.Message{}
	}
}

// drain discards the delivered messages.
func (n *node) drain() {
	for len(n.messages) > 0 {
		n.receive()
	}
}

// push sends m, and retries while the queue is full.
func (n *node) push(m raft.Message) {
	n.env.Helper()
	if n.Send(m) {
		return
	}
	n.env.eventually("the queue accepts a message", func() bool { return n.Send(m) })
}

// pass sends m and returns the message that the destination node receives. It resends m only if a connection of either
// node was established or broken in the meantime. A loss for any other reason fails the test.
func (n *node) pass(to *node, m raft.Message) raft.Message {
	n.env.Helper()
	changes := func() uint64 {
		a := n.Metrics()
		b := to.Metrics()
		return a.Connects + a.Accepts + a.Disconnects + b.Connects + b.Accepts + b.Disconnects
	}
	before := changes()
	n.push(m)

	deadline := time.Now().Add(waitTimeout)
	for time.Now().Before(deadline) {
		select {
		case got := <-to.messages:
			if got.Seq < m.Seq { // a duplicate from an earlier call
				continue
			}
			return got
		case <-time.After(20 * time.Millisecond):
			if now := changes(); now != before {
				before = now
				n.push(m)
			}
		}
	}

	n.env.Fatalf("%v from node %d was lost without a change of connections; the sender:\n%vthe receiver:\n%v",
		m.Kind, n.id, n.Metrics(), to.Metrics())
	return raft.Message{}
}

// sendUntilReceived resends m until the destination receives a message, because the nodes may not be connected yet.
func (n *node) sendUntilReceived(to *node, m raft.Message) raft.Message {
	n.env.Helper()
	deadline := time.Now().Add(waitTimeout)
	for time.Now().Before(deadline) {
		n.Send(m)
		select {
		case got := <-to.messages:
			return got
		case <-time.After(5 * time.Millisecond):
		}
	}
	n.env.Fatalf("nothing from node %d arrived at node %d within %v; metrics:\n%v", n.id, to.id, waitTimeout, n.Metrics())
	return raft.Message{}
}

func heartbeat(from, to raft.NodeID, seq uint64) raft.Message {
	return raft.Message{Kind: raft.MsgHeartbeat, From: from, To: to, Term: 3, Commit: 7, Seq: seq}
}
