package quic

import (
	"errors"
	"fmt"
	"sync"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/handshake"
	"github.com/raftmark/raftmark/transport/internal/congestion"
	"github.com/raftmark/raftmark/transport/internal/link"
)

// Application error codes for closing a connection. They appear in traces.
const (
	codeClosed  quicgo.ApplicationErrorCode = 0
	codeRefused quicgo.ApplicationErrorCode = 1
	codeBroken  quicgo.ApplicationErrorCode = 2
	// codeCrossed means that both nodes dialed simultaneously, and the other connection was chosen.
	codeCrossed quicgo.ApplicationErrorCode = 3
	// codeSilent means that nothing was received from the peer in time.
	codeSilent quicgo.ApplicationErrorCode = 4
	// codeStalled means that packets were received from the peer, but one of its streams made no progress.
	codeStalled quicgo.ApplicationErrorCode = 5
	// codeReason is the base code for refusals: a dialer that refuses the accepting node closes the connection with
	// codeReason plus the transport.Refusal.
	codeReason quicgo.ApplicationErrorCode = 256
)

// reasonOf returns why the dialer refused this node and closed the connection, or transport.RefusedNone.
func reasonOf(err error) transport.Refusal {
	var closed *quicgo.ApplicationError
	if !errors.As(err, &closed) || !closed.Remote || closed.ErrorCode <= codeReason || closed.ErrorCode > codeReason+255 {
		return transport.RefusedNone
	}
	return transport.Refusal(closed.ErrorCode - codeReason)
}

// errCrossed means that both nodes dialed simultaneously, and the other connection was chosen.
var errCrossed = errors.New("the peer has connected at the same time")

// isCrossing reports whether err is errCrossed, or a close with codeCrossed.
func isCrossing(err error) bool {
	var closed *quicgo.ApplicationError
	return errors.Is(err, errCrossed) || (errors.As(err, &closed) && closed.ErrorCode == codeCrossed)
}

// Transport is one node's QUIC transport.
type Transport struct {
	congestion congestion.Monitor

	node         *link.Node
	options      transport.Options
	socket       *socket
	fec          *fecSocket // nil without Options.FEC
	quic         *quicgo.Transport
	listener     *quicgo.Listener
	retryLimiter retryLimiter
	handshakes   *handshake.Limiter
	// tokens stores the address validation tokens from peers, with their round-trip times, for reconnects.
	tokens quicgo.TokenStore
	// probes holds the peer to probe next. It is nil without WatchPorts.
	probes chan raft.NodeID

	mu       sync.Mutex
	sessions map[raft.NodeID]*session
}

// connectionIDBytes is the length of this node's connection IDs, long enough to prevent guessing and collisions.
const connectionIDBytes = 8

// New checks the options and binds the socket; nothing is accepted before Start.
func New(options transport.Options) (*Transport, error) {
	t := &Transport{
		handshakes: handshake.NewLimiter(),
		sessions:   map[raft.NodeID]*session{},
		tokens:     quicgo.NewLRUTokenStore(transport.PeersMax, 2),
	}
	node, err := link.NewNode(options, t.dial, transport.CheckReachable)
	if err != nil {
		return nil, err
	}
	t.node, t.options = node, node.Options()
	if err := checkOptions(t.options); err != nil {
		return nil, fmt.Errorf("transport options: %w", err)
	}

	quietLogger()
	t.socket, err = listen(t.options.Listen)
	if err != nil {
		return nil, fmt.Errorf("Listen = %s: %w", t.options.Listen, err)
	}
	if t.options.Faults != nil { // avoid a non-nil interface that holds a nil pointer
		t.socket.gate = t.options.Faults
	}

	t.socket.sendErrors.logger = t.options.Logger.With("node", t.options.Self)
	t.node.Listens(t.Addr())
	resetKey := quicgo.StatelessResetKey(t.options.Identity.ResetKey())
	t.quic = &quicgo.Transport{
		Conn:                t.socket,
		ConnectionIDLength:  connectionIDBytes,
		StatelessResetKey:   &resetKey,
		VerifySourceAddress: t.verifySource,
		ConnContext:         t.enter,
	}

	if t.options.FEC {
		t.fec = newFECSocket(t.socket)
		t.quic.Conn = t.fec
	}

	t.warnOfBuffers()
	return t, nil
}

// Addr returns the address that the transport listens on.
func (t *Transport) Addr() string { return t.socket.LocalAddr().String() }

// SetPeers replaces Options.Peers at any time. See the caller requirements in package transport.
func (t *Transport) SetPeers(peers map[raft.NodeID]string, removedUpTo raft.NodeID) error {
	return t.node.SetPeers(peers, removedUpTo)
}

// Start implements replica.Transport. It starts accepting, dialing and delivering.
func (t *Transport) Start(deliver func(raft.Message), peer func(id raft.NodeID, up bool)) error {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.node.Context().Err() != nil {
		return fmt.Errorf("start transport: %w", raft.ErrClosed)
	}
	if t.listener != nil {
		return fmt.Errorf("start transport: %w", transport.ErrStarted)
	}

	serverTLS := t.handshakes.Pace(t.options.Identity.ServerTLS(t.serverTLS()))
	listener, err := t.quic.Listen(serverTLS, t.config())
	if err != nil {
		return fmt.Errorf("listen on %s: %w", t.Addr(), err)
	}
	t.listener = listener

	if err := t.node.Start(deliver, peer); err != nil {
		return err
	}

	t.node.Go(t.accept)
	return nil
}

// Send queues m for m.To without blocking. It returns false if m was dropped.
func (t *Transport) Send(m raft.Message) bool { return t.node.Send(m) }

// TimesRefused returns how often peers refused this node for reason. It is cheaper than Metrics.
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
	m.Socket, m.FEC = t.socket.metrics(), t.fec.fecMetrics()
	return m
}

// PacketsLost returns how many packets the current connections have declared lost. The count is not monotonic.
func (t *Transport) PacketsLost() (lost uint64) {
	for _, c := range t.latestConnections() {
		lost += c.ConnectionStats().PacketsLost
	}
	return lost
}

// Close stops the transport, notifies the peers, drops the queued messages, and waits for deliveries in progress.
func (t *Transport) Close() error {
	first := t.node.Shutdown()
	t.node.Wait() // connections must send their close frames before the socket closes
	if !first {
		return nil
	}

	t.mu.Lock()
	listener := t.listener
	t.mu.Unlock()

	if listener != nil {
		_ = listener.Close() // fails only if already closed
	}

	err := t.quic.Close()
	if err := errors.Join(err, t.socket.Close()); err != nil {
		return fmt.Errorf("close QUIC: %w", err)
	}
	return nil
}
