package quic

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// Timeouts for resolving simultaneous dials. Each waits for a packet that the peer sends within one round trip, and is
// extended by [connection.plusRoundTrips].
const (
	// youngFor is the minimum age of a connection before another one from the same incarnation (start) of the peer may
	// replace it. Simultaneous dials are resolved within this time.
	youngFor = 250 * time.Millisecond
	// crossingWait is how long a node waits for the peer's connection after its own simultaneous dial was refused.
	crossingWait = 100 * time.Millisecond
)

// session tracks the connection on which this node writes to one peer. Either node may have dialed it.
//
// Both nodes write on the same connection, so that ACKs are piggybacked on replies. If they dial simultaneously, the
// node with the lower ID chooses the connection. Until they agree, each writes on its own connection, and both read
// from all established connections.
type session struct {
	// turn is a semaphore that permits one dial at a time.
	turn chan struct{}

	mu      sync.Mutex
	current *connection // nil before the first connection; may be closed
	changed chan struct{}
	attempt context.CancelFunc // cancels the dial in progress
}

// connection is a connection that has completed the handshake.
type connection struct {
	*quicgo.Conn
	peer        raft.NodeID
	incarnation uint64
	offered     wire.Features // the optional features in the peer's handshake
	address     string        // the peer's address: the dialed one if outbound, the advertised one if inbound
	since       time.Time     // time at which it became the session's current connection
	dialed      bool

	fullReads atomic.Uint64 // reads of at least fullReadBytes on the append and snapshot lanes
	stalled   atomic.Bool   // whether a stream has stalled; see Transport.watchStall

	mu    sync.Mutex
	lanes [transport.LaneCount]*link.Peer // set for each admitted lane

	// ready is set once both nodes have accepted each other. Guarded by session.mu.
	ready bool
}

func (c *connection) live() bool { return c != nil && c.Context().Err() == nil }

// plusRoundTrips returns wait plus twice the connection's smoothed round-trip time.
func (c *connection) plusRoundTrips(wait time.Duration) time.Duration {
	return wait + 2*c.ConnectionStats().SmoothedRTT
}

// session returns the session of a peer.
func (t *Transport) session(peer raft.NodeID) *session {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.sessions[peer]
	if s == nil {
		s = &session{turn: make(chan struct{}, 1), changed: make(chan struct{})}
		t.sessions[peer] = s
	}
	return s
}

// latestConnections returns the connection that each session writes to, or last wrote to.
func (t *Transport) latestConnections() (latest []*connection) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.sessions {
		s.mu.Lock()
		if s.current != nil {
			latest = append(latest, s.current)
		}
		s.mu.Unlock()
	}
	return latest
}

// forget drops the sessions of disconnected nodes that are no longer peers.
func (t *Transport) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, s := range t.sessions {
		if len(s.turn) == 0 && !s.connected() && t.node.Peer(id) == nil {
			delete(t.sessions, id)
		}
	}
}

func (s *session) connected() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current.live()
}

// verdict is a session's decision about a new connection; see session.offer.
type verdict int

const (
	// adopted means that the node writes on this connection from now on.
	adopted verdict = iota
	// alone means that the node only reads from this connection.
	alone
	// crossed means that the connection is redundant, because a simultaneous dial has just established another one.
	crossed
)

// offer decides whether c becomes the connection to write on. usable is true if the peer is at the address that this
// node would dial.
func (s *session) offer(c *connection, usable bool) verdict {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.current
	switch {
	case now.live() && now.Conn == c.Conn:
		return adopted
	case !usable, now.live() && c.incarnation < now.incarnation:
		return alone
	case now.live() && c.incarnation == now.incarnation && time.Since(now.since) < now.plusRoundTrips(youngFor):
		return crossed
	}
	s.adopt(c)
	return adopted
}

// adopt makes c the connection to write on. s.mu must be held.
func (s *session) adopt(c *connection) {
	if s.current.live() {
		old := s.current
		go func() { _ = old.CloseWithError(codeClosed, "replaced") }()
	}
	c.since = time.Now()
	s.current = c
	s.notify()
	if s.attempt != nil {
		s.attempt()
	}
}

// notify wakes all waiters. s.mu must be held.
func (s *session) notify() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// confirm records that the dialer has opened a lane on c, and thus accepted the handshake reply.
func (s *session) confirm(c *connection, usable bool) {
	_ = s.offer(c, usable)
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := s.current; now != nil && now.Conn == c.Conn && !now.ready {
		now.ready = true
		s.notify()
	}
}

// await returns the current connection to the peer at address. If the dialer has not confirmed the connection yet,
// await waits briefly. It returns nil if there is no confirmed connection.
func (s *session) await(ctx context.Context, address string) *connection {
	var timeout <-chan time.Time
	for {
		s.mu.Lock()
		now := s.current
		changed := s.changed
		if !now.live() || !now.at(address) {
			s.mu.Unlock()
			return nil
		}

		ready := now.ready
		s.mu.Unlock()

		if ready {
			return now
		}
		if timeout == nil {
			timer := time.NewTimer(now.plusRoundTrips(crossingWait))
			defer timer.Stop()
			timeout = timer.C
		}

		select {
		case <-changed:
		case <-now.Context().Done():
		case <-timeout:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// usable reports whether c's peer is at the address that this node would dial.
func (t *Transport) usable(c *connection) bool {
	p := t.node.Peer(c.peer)
	return p == nil || c.at(p.Address()) // an unknown node will be dialed at the address that it advertises
}

// at reports whether the peer is at address. Nodes dial from their listening socket, so the remote address of an
// inbound connection is also the peer's listen address.
func (c *connection) at(address string) bool {
	return c.address == address || c.RemoteAddr().String() == address
}

// connection returns the connection to the peer, dialing it if necessary.
func (t *Transport) connection(ctx context.Context, peer *link.Peer) (*connection, error) {
	s := t.session(peer.ID())
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return nil, fmt.Errorf("dial node %d: %w", peer.ID(), context.Cause(ctx))
	}

	if c := s.await(ctx, peer.Address()); c != nil {
		return c, nil
	}

	// The dial timeout starts only after the semaphore is acquired. Otherwise, lanes that queue to dial an unreachable
	// peer would each get only part of the timeout. On a slow network, no dial would then succeed after the peer recovers.
	attempt, cancel := context.WithTimeout(peer.Context(), t.options.DialTimeout+t.options.HandshakeTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() {
		if errors.Is(ctx.Err(), context.Canceled) {
			cancel()
		}
	})()

	s.mu.Lock()
	changed := s.changed
	s.attempt = cancel
	s.mu.Unlock()

	c, err := t.connect(attempt, peer)
	s.mu.Lock()
	s.attempt = nil
	s.mu.Unlock()
	if err == nil {
		err = t.take(s, c)
	}
	if err == nil {
		return c, nil
	}
	if isCrossing(err) { // the peer opened its lanes before it refused this dial, so no extra round trip is needed
		timer := time.NewTimer(crossingWait)
		defer timer.Stop()
		select {
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
		}
	}

	if c := s.await(ctx, peer.Address()); c != nil {
		return c, nil // use the connection that the peer dialed
	}
	return nil, err
}

// take offers an outbound connection to the session and starts reading from it.
func (t *Transport) take(s *session, c *connection) error {
	c.dialed = true
	c.ready = true
	if s.offer(c, true) != adopted {
		_ = c.CloseWithError(codeCrossed, "")
		return errCrossed
	}
	if !t.node.Go(func() { t.read(c) }) {
		_ = c.CloseWithError(codeClosed, "")
		return raft.ErrClosed
	}
	return nil
}
