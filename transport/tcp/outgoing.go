package tcp

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// sharedBytesMinTLS is the minimum size at which entry data is written separately instead of being copied into the
// frame buffer. It applies to TLS, where each write adds TLS records and system calls.
const sharedBytesMinTLS = 16 << 10

// keepAlive detects a dead host while the connection is idle.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 3}

// outgoing is an outbound connection. It implements link.Outgoing and link.Prober.
type outgoing struct {
	raw         *socket
	conn        net.Conn // the raw socket, or a TLS connection on top of it
	incarnation uint64
	timeout     time.Duration
	rate        int
	encoder     wire.Encoder
	frame       net.Buffers
	quiet       func(err error) // called with the error that ended the read loop in outgoing.watch

	once sync.Once
	done chan struct{}
}

// dial implements link.Dial.
func (t *Transport) dial(ctx context.Context, peer *link.Peer, lane transport.Lane) (link.Outgoing, error) {
	dialer := net.Dialer{
		Timeout:         t.options.DialTimeout,
		KeepAliveConfig: keepAlive,
		Control:         setCongestion(t.options.Congestion),
	}
	raw, err := t.connect(ctx, dialer, peer, lane)
	if err != nil {
		return nil, fmt.Errorf("dial node %d: %w", peer.ID(), err)
	}

	// Canceling ctx also aborts the handshake.
	stop := context.AfterFunc(ctx, func() { _ = raw.abort() })
	reply, conn, err := t.greet(ctx, raw, peer.ID(), lane)
	if !stop() && err == nil {
		err = fmt.Errorf("handshake with node %d: %w", peer.ID(), context.Cause(ctx))
	}
	if err != nil {
		if reason := transport.ReasonOf(err); reason == transport.RefusedNone || reason == transport.RefusedTimeout {
			_ = raw.abort()
		}
		_ = raw.Close() // close gracefully after a refusal, so that the peer can read the reason
		return nil, err
	}

	o := &outgoing{
		raw:         raw,
		conn:        conn,
		incarnation: reply.Incarnation,
		timeout:     t.options.WriteTimeout,
		rate:        t.options.BodyRateMin,
		quiet:       func(err error) { t.node.Refuse(err, raw.RemoteAddr().String()) },
		done:        make(chan struct{}),
	}

	o.encoder.Compressor = t.node.Compressor(lane, reply.Optional)
	if t.options.Identity != nil {
		o.encoder.SharedBytesMin = sharedBytesMinTLS
	}
	if !t.node.Go(func() {
		defer t.guard(conn, func() { _ = o.Close() })()
		defer t.listen(raw)()
		o.watch()
	}) {
		_ = o.Close()
		return nil, fmt.Errorf("dial node %d: %w", peer.ID(), raft.ErrClosed)
	}

	if lane == transport.LaneAppend {
		t.node.Go(func() { t.watchCongestion(o, peer.ID()) })
	}
	return o, nil
}

// connect dials the peer, with fault injection if configured.
func (t *Transport) connect(
	ctx context.Context, dialer net.Dialer, peer *link.Peer, lane transport.Lane,
) (*socket, error) {
	ctx, cancel := context.WithTimeout(ctx, t.options.DialTimeout)
	defer cancel()

	var dialed *net.TCPConn
	conn, err := t.options.Faults.Dial(ctx, peer.ID(), lane.String(), func(ctx context.Context) (net.Conn, error) {
		conn, err := dialer.DialContext(ctx, "tcp", peer.Address())
		if err != nil {
			return nil, err
		}
		dialed = conn.(*net.TCPConn)
		return conn, nil
	})
	if err != nil {
		return nil, err
	}

	return t.openSocket(dialed, conn), nil
}

// greet performs the TLS handshake, if there is an identity, and then the node handshake.
func (t *Transport) greet(ctx context.Context, raw *socket, peer raft.NodeID, lane transport.Lane) (
	reply wire.HandshakeReply, conn net.Conn, err error,
) {
	conn = raw
	if err := conn.SetDeadline(time.Now().Add(t.options.HandshakeTimeout)); err != nil {
		return reply, conn, fmt.Errorf("set deadline: %w", err)
	}

	if t.options.Identity != nil {
		secure := tls.Client(conn, t.options.Identity.ClientTLS(identity.TLSOptions{Protocol: protocol}, peer))
		if err := secure.HandshakeContext(ctx); err != nil {
			err = refusalOf(err)
			t.node.Refuse(err, conn.RemoteAddr().String())
			return reply, conn, fmt.Errorf("handshake with node %d: %w", peer, err)
		}
		conn = secure
	}

	reply, err = t.node.Handshake(conn, peer, lane)
	if err != nil {
		return reply, conn, fmt.Errorf("handshake with node %d: %w", peer, err)
	}
	return reply, conn, t.handshakeDone(conn, raw)
}

// watch reads until the connection closes. After the handshake reply, the peer sends only keep-alives.
func (o *outgoing) watch() {
	reader := wire.NewReader(o.conn, 0)
	for {
		frame, err := reader.Next()
		if err == nil && frame.Kind != wire.KindKeepAlive {
			err = transport.Refused(transport.RefusedMalformed, "unexpected %v frame from the accepting node", frame.Kind)
		}
		if err != nil {
			o.quiet(err)
			_ = o.Close()
			return
		}
	}
}

var _ link.Prober = (*outgoing)(nil)

func (o *outgoing) Probe() error {
	if err := o.conn.SetWriteDeadline(time.Now().Add(o.timeout)); err != nil {
		return fmt.Errorf("set write deadline: %w", err)
	}
	if _, err := o.conn.Write(wire.KeepAlive()); err != nil {
		return fmt.Errorf("write probe: %w", err)
	}
	return nil
}

func (o *outgoing) Write(messages []raft.Message) (int, error) {
	o.encoder.Reset()
	for i := range messages {
		o.encoder.Add(&messages[i])
	}
	allowed := o.timeout + time.Duration(o.encoder.Bytes())*time.Second/time.Duration(o.rate)
	if err := o.conn.SetWriteDeadline(time.Now().Add(allowed)); err != nil {
		return 0, fmt.Errorf("set write deadline: %w", err)
	}
	o.frame = o.encoder.Frame()
	n, err := o.writeFrame()
	if err != nil {
		return int(n), fmt.Errorf("write frame: %w", err)
	}
	return int(n), nil
}

// writeFrame uses one writev on plain TCP, and one write per slice on TLS.
func (o *outgoing) writeFrame() (int64, error) {
	if o.conn == net.Conn(o.raw) {
		return o.raw.writeBuffers(&o.frame)
	}
	return o.frame.WriteTo(o.conn)
}

func (o *outgoing) Done() <-chan struct{} { return o.done }

func (o *outgoing) Incarnation() uint64 { return o.incarnation }

func (o *outgoing) Close() error {
	var err error
	o.once.Do(func() {
		close(o.done)
		err = hangUp(o.conn)
	})
	return err
}

// hangUp closes conn without a TLS close_notify, which would block if the peer is not reading.
func hangUp(conn net.Conn) error {
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	return conn.Close()
}
