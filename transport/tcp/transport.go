package tcp

import (
	"fmt"
	"net"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/handshake"
	"github.com/raftmark/raftmark/transport/internal/congestion"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Transport is one node's TCP transport.
type Transport struct {
	node     *link.Node
	options  transport.Options
	listener *net.TCPListener
	sockets  sockets

	congestion congestion.Monitor
	handshakes *handshake.Limiter
}

// protocol is the ALPN protocol name.
const protocol = "raftmark/1"

// New checks the options and binds the listener; nothing is accepted before Start.
func New(options transport.Options) (*Transport, error) {
	if options.Listener != nil {
		options.Listen = options.Listener.Addr().String()
	}

	t := &Transport{handshakes: handshake.NewLimiter()}
	node, err := link.NewNode(options, t.dial, t.reach)
	if err != nil {
		return nil, err
	}
	t.node, t.options = node, node.Options()
	if err := checkOptions(t.options); err != nil {
		return nil, err
	}
	if err := t.checkPlaintext(t.options.Peers); err != nil {
		return nil, err
	}

	if t.plaintextOnLoopback() {
		if err := transport.CheckLoopback(t.options.Listen); err != nil {
			return nil, fmt.Errorf("Listen: %w", err)
		}
		if err := transport.CheckLoopback(t.options.Advertise); t.options.Advertise != "" && err != nil {
			return nil, fmt.Errorf("Advertise: %w", err)
		}
	}

	if t.listener, err = t.bind(); err != nil {
		return nil, err
	}

	t.node.Listens(t.Addr())
	return t, nil
}

func (t *Transport) bind() (*net.TCPListener, error) {
	listener := t.options.Listener
	if listener == nil {
		var err error
		config := net.ListenConfig{KeepAliveConfig: keepAlive, Control: setCongestion(t.options.Congestion)}
		if listener, err = config.Listen(t.node.Context(), "tcp", t.options.Listen); err != nil {
			return nil, fmt.Errorf("Listen = %s: %w", t.options.Listen, err)
		}
	}
	l, ok := listener.(*net.TCPListener)
	if !ok {
		return nil, fmt.Errorf("Listener = %T: want a *net.TCPListener", listener)
	}
	return l, nil
}

// checkOptions rejects options that TCP does not support, instead of ignoring them.
func checkOptions(o transport.Options) error {
	kind := transportkind.TCP
	if o.Identity != nil {
		kind = transportkind.TLS
	}

	errs := valid.Errors{o.CheckSupport(kind)}
	errs.Check(o.Listener == nil || o.Congestion == "", "Congestion = %q: want none with a Listener, which has its own "+
		"setting",
		o.Congestion)
	return errs.Err()
}

// Addr returns the address that the transport listens on.
func (t *Transport) Addr() string { return t.listener.Addr().String() }

// SetPeers replaces Options.Peers at any time. See the caller requirements in package transport.
func (t *Transport) SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error {
	if err := t.checkPlaintext(peers); err != nil {
		return err
	}
	return t.node.SetPeers(peers, removedUpTo)
}

// reach returns an error if the address that an unconfigured peer advertises cannot be dialed.
func (t *Transport) reach(address string) error {
	if t.plaintextOnLoopback() {
		if err := transport.CheckLoopback(address); err != nil {
			return err
		}
	}
	return transport.CheckReachable(address)
}

// plaintextOnLoopback reports whether the transport is restricted to loopback addresses because it does not use TLS.
func (t *Transport) plaintextOnLoopback() bool {
	return t.options.Identity == nil && !t.options.Insecure
}

func (t *Transport) checkPlaintext(peers map[raft.NodeID]string) error {
	if !t.plaintextOnLoopback() {
		return nil
	}
	for id, address := range peers {
		if err := transport.CheckLoopback(address); err != nil {
			return fmt.Errorf("Peers[%d]: %w", id, err)
		}
	}
	return nil
}

// Start implements replica.Transport. It starts accepting, dialing and delivering.
func (t *Transport) Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error {
	if err := t.node.Start(deliver, peer); err != nil {
		return err
	}
	t.node.Go(t.accept)
	return nil
}

// Send queues m for m.To without blocking. It returns false if m was dropped.
func (t *Transport) Send(m raft.Message) bool { return t.node.Send(m) }

// TimesRefused returns how often peers refused this node for reason. Unlike Metrics, it makes no system calls.
func (t *Transport) TimesRefused(reason transport.Refusal) uint64 { return t.node.TimesRefused(reason) }

// RejectingPeers returns the configured peers that have not accepted this node since the last Reconnect, or since they
// last refused it for having a wiped, copied or rolled-back data directory. See [link.Node.RejectingPeers].
func (t *Transport) RejectingPeers() []raft.NodeID { return t.node.RejectingPeers() }

// Connections returns the peers with an inbound control lane connection, and those with an outbound one.
func (t *Transport) Connections() (from, to []raft.NodeID) { return t.node.Connections() }

// ReplicationState returns the state of the lanes that replicate to a peer; see [link.Node.ReplicationState].
func (t *Transport) ReplicationState(id raft.NodeID) (connected bool, breaks uint64) {
	return t.node.ReplicationState(id)
}

// Reconnect closes all connections and drops the queued messages. Each peer must accept this node again.
func (t *Transport) Reconnect() { t.node.Reconnect() }

// Metrics returns the counters accumulated since the transport was created.
func (t *Transport) Metrics() transport.Metrics {
	m := t.node.Metrics()
	m.Socket = t.sockets.metrics()
	return m
}

// Congestion returns the congestion control algorithm in use, or "" if the operating system does not report it.
func (t *Transport) Congestion() string { return congestionOf(t.listener) }

// Close stops the transport, drops the queued messages, and waits for deliveries in progress.
func (t *Transport) Close() error {
	var err error
	if t.node.Shutdown() {
		err = t.listener.Close()
	}
	t.node.Wait()
	return err
}
