package faults

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/raftmark/raftmark/raft"
)

// synBytes is the approximate size of a TCP SYN packet.
const synBytes = 60

// Dial calls dial after the link's round-trip delay. While the link is cut in either direction, it blocks until the cut
// heals or ctx is done.
func (l *Links) Dial(
	ctx context.Context, peer raft.NodeID, lane string, dial func(context.Context) (net.Conn, error),
) (net.Conn, error) {
	if l == nil {
		return dial(ctx)
	}
	remote := link{peer: peer, lane: lane}
	if err := l.awaitLink(ctx, remote); err != nil {
		return nil, err
	}
	conn, err := dial(ctx)
	if err != nil {
		return nil, err
	}
	return l.wrap(conn, remote), nil
}

// awaitLink waits until one round trip has passed and the link is not cut.
func (l *Links) awaitLink(ctx context.Context, remote link) error {
	there := remote
	back := remote
	there.direction, back.direction = Out, In
	var due time.Time
	if rs := l.inForce.Load(); rs != nil {
		due = rs.schedule(back, synBytes, rs.schedule(there, synBytes, time.Now()).due).due
	}

	for {
		rs := l.inForce.Load()
		if rs == nil {
			return nil
		}

		until := due
		switch {
		case rs.cut(there) || rs.cut(back):
			until = time.Time{}
		case (!rs.fit(there) && !rs.fit(back)) || !time.Now().Before(due):
			return nil
		}

		waitFor(until, nil, rs.changed, ctx.Done())
		if ctx.Err() != nil {
			return fmt.Errorf("link blocked by a fault rule: %w", context.Cause(ctx))
		}
	}
}

// Accepted wraps an inbound connection with fault injection. Call HandshakeDone once its peer is known.
func (l *Links) Accepted(conn net.Conn) net.Conn {
	if l == nil {
		return conn
	}
	return l.wrap(conn, link{})
}

// HandshakeDone sets the peer and lane of a connection returned by Accepted. It then blocks for as long as that link's
// rules would have delayed the handshake. It fails if the read deadline expires or the connection is closed first.
func HandshakeDone(conn net.Conn, peer raft.NodeID, lane string) error {
	if c, ok := conn.(*Conn); ok {
		return c.awaitHandshake(peer, lane)
	}
	return nil
}

// WriteBuffers is like b.WriteTo(conn), but also supports a [Conn].
func WriteBuffers(conn net.Conn, b *net.Buffers) (int64, error) {
	if c, ok := conn.(*Conn); ok {
		return c.writeBuffers(b)
	}
	return b.WriteTo(conn)
}
