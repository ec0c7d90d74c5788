package quic

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/silence"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// sharedBytesMin is the minimum size at which entry data is written separately instead of being copied into the frame
// buffer. quic-go copies small writes anyway.
const sharedBytesMin = 16 << 10

// urgency is the stream priority of each lane. Lower values are sent first.
var urgency = [transport.LaneCount]int8{
	transport.LaneControl:  0,
	transport.LaneAppend:   3,
	transport.LaneSnapshot: 6,
}

// outgoing implements link.Outgoing with one stream, or several for the append lane. Any error on it closes the
// connection.
type outgoing struct {
	conn        *quicgo.Conn
	streams     []*quicgo.SendStream
	next        int // index of the stream for the next frame
	incarnation uint64
	timeout     time.Duration
	rate        int
	datagrams   bool      // whether to send heartbeats as datagrams
	probed      time.Time // time of the last keep-alive
	probeEvery  time.Duration
	lane        transport.Lane
	encoder     wire.Encoder
	writing     atomic.Bool // a write to a stream is in progress
}

// dial implements link.Dial. It opens the lane's streams on the peer's shared connection.
func (t *Transport) dial(ctx context.Context, peer *link.Peer, lane transport.Lane) (link.Outgoing, error) {
	c, err := t.connection(ctx, peer)
	if err != nil {
		return nil, dialError{err}
	}

	o := &outgoing{
		conn:        c.Conn,
		incarnation: c.incarnation,
		lane:        lane,
		timeout:     t.options.WriteTimeout,
		rate:        t.options.BodyRateMin,
	}
	o.encoder.SharedBytesMin = sharedBytesMin
	o.encoder.Compressor = t.node.Compressor(lane, c.offered)
	o.probeEvery = min(t.options.DeadPeerTimeout, stallMin) / silence.Looks // the peer may have a shorter timeout
	o.datagrams = lane == transport.LaneControl && t.options.HeartbeatDatagrams

	streams := 1
	if lane == transport.LaneAppend {
		streams = t.options.AppendStreams
	}

	for range streams {
		if err := o.open(t.node.Hello(peer.ID(), lane)); err != nil {
			_ = o.Close()
			return nil, fmt.Errorf("open %v stream to node %d: %w", lane, peer.ID(), err)
		}
	}

	if lane == transport.LaneAppend {
		t.node.Go(func() { t.watchCongestion(o, peer.ID()) })
	}
	return o, nil
}

// dialError is a failure to connect. UDP reports no errors, so most causes look like a timeout.
type dialError struct{ error }

// Unwrap returns the cause.
func (e dialError) Unwrap() error { return e.error }

// LikelyCauses explains the failure in the warning about an unreachable peer.
func (dialError) LikelyCauses() string {
	return fmt.Sprintf("the peer is not running, has another address or does not use quic, a firewall blocks UDP, "+
		"the path drops UDP payloads of %d bytes (MTU), or the round trip is longer than election_min allows",
		packetBytesFirst)
}

// connect dials the peer and performs the handshake.
func (t *Transport) connect(ctx context.Context, to *link.Peer) (*connection, error) {
	peer := to.ID()
	address := to.Address()
	udp, err := net.ResolveUDPAddr("udp", address)
	if err != nil {
		return nil, fmt.Errorf("dial node %d: %w", peer, err)
	}

	t.socket.owned(udp, peer)
	dialing, cancel := context.WithTimeout(ctx, t.options.DialTimeout)
	defer cancel()

	conn, err := t.quic.Dial(dialing, udp, t.options.Identity.ClientTLS(t.clientTLS(), peer), t.config())
	if err != nil {
		err = t.refusedByTLS(refusalOf(err), peer)
		t.node.Refuse(err, address)
		return nil, fmt.Errorf("dial node %d: %w", peer, err)
	}

	reply, err := t.greet(ctx, conn, peer)
	if err != nil {
		err = t.refusedByTLS(err, peer)
		code := codeRefused
		if reason := transport.OwnReasonOf(err); reason != transport.RefusedNone {
			code = codeReason + quicgo.ApplicationErrorCode(reason)
		}
		_ = conn.CloseWithError(code, "")
		return nil, fmt.Errorf("handshake with node %d: %w", peer, err)
	}

	return &connection{
		Conn:        conn,
		peer:        peer,
		incarnation: reply.Incarnation,
		offered:     reply.Optional,
		address:     address,
	}, nil
}

func (t *Transport) greet(ctx context.Context, conn *quicgo.Conn, peer raft.NodeID) (wire.HandshakeReply, error) {
	stop := context.AfterFunc(ctx, func() { _ = conn.CloseWithError(codeClosed, "") })
	defer stop()

	stream, err := conn.OpenStreamSync(ctx)
	if err != nil {
		return wire.HandshakeReply{}, err
	}
	if err := stream.SetDeadline(time.Now().Add(t.options.HandshakeTimeout)); err != nil {
		return wire.HandshakeReply{}, fmt.Errorf("set deadline: %w", err)
	}

	t.fec.attach(conn) // the handshake reply is already protected
	reply, err := t.node.Handshake(stream, peer, transport.LaneControl)
	if err == nil {
		t.fec.negotiate(conn, reply.Head)
	}
	return reply, err
}

// open opens a stream for the lane. It fails instead of waiting if the peer's stream limit is reached, so that a
// canceled dial does not close the connection that the other lanes share.
func (o *outgoing) open(hello wire.Hello) error {
	stream, err := o.conn.OpenUniStream()
	if err != nil {
		return err
	}
	stream.SetPriority(urgency[hello.Lane], true)
	o.streams = append(o.streams, stream)
	_, err = stream.Write(wire.AppendFrame(nil, wire.KindHello, hello.Append(nil)))
	return err
}

func (o *outgoing) Write(messages []raft.Message) (int, error) {
	if err := o.probeUnusedStreams(); err != nil {
		return 0, err
	}

	o.encoder.Reset()
	for i := range messages {
		o.encoder.Add(&messages[i])
	}

	allowed := o.timeout + time.Duration(o.encoder.Bytes())*time.Second/time.Duration(o.rate)
	frame := o.encoder.Frame()
	if o.datagrams && len(frame) == 1 && onlyHeartbeats(messages) {
		if sent, err := o.sendDatagram(frame[0]); sent || err != nil {
			return len(frame[0]), err
		}
	}

	stream := o.streams[o.next]
	o.next = (o.next + 1) % len(o.streams)
	if err := stream.SetWriteDeadline(time.Now().Add(allowed)); err != nil {
		return 0, fmt.Errorf("set write deadline: %w", err)
	}
	if o.lane == transport.LaneSnapshot {
		stream.SetPriority(urgency[o.lane], true) // Probe raises it
	}

	o.writing.Store(true)
	defer o.writing.Store(false)

	written := 0
	for _, part := range frame {
		n, err := stream.Write(part)
		written += n
		if err != nil {
			return written, fmt.Errorf("write frame: %w", err)
		}
	}
	return written, nil
}

func (o *outgoing) Done() <-chan struct{} { return o.conn.Context().Done() }

func (o *outgoing) Incarnation() uint64 { return o.incarnation }

func (o *outgoing) Close() error { return o.conn.CloseWithError(codeClosed, "") }
