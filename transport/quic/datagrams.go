package quic

import (
	"context"
	"errors"

	quicgo "github.com/quic-go/quic-go"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/link"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// heartbeat reports whether m is a heartbeat or a heartbeat reply. These may be sent as unreliable datagrams, because
// the next one supersedes a lost one.
func heartbeat(m *raft.Message) bool {
	return m.Kind == raft.MsgHeartbeat || m.Kind == raft.MsgHeartbeatReply
}

// onlyHeartbeats reports whether all messages may be sent as a datagram.
func onlyHeartbeats(messages []raft.Message) bool {
	for i := range messages {
		if !heartbeat(&messages[i]) {
			return false
		}
	}
	return true
}

// sendDatagram sends frame as a datagram. It returns false if frame is too large or the peer lacks datagram support.
func (o *outgoing) sendDatagram(frame []byte) (sent bool, err error) {
	if !o.conn.ConnectionState().SupportsDatagrams.Remote {
		return false, nil
	}
	err = o.conn.SendDatagram(frame)
	if _, ok := errors.AsType[*quicgo.DatagramTooLargeError](err); ok {
		return false, nil
	}
	return err == nil, err
}

// datagrams presents a connection's datagrams as a byte stream. Each datagram holds whole frames.
type datagrams struct {
	ctx  context.Context
	conn *quicgo.Conn
	rest []byte
}

// Read implements io.Reader.
func (d *datagrams) Read(p []byte) (int, error) {
	for len(d.rest) == 0 {
		data, err := d.conn.ReceiveDatagram(d.ctx)
		if err != nil {
			return 0, err
		}
		d.rest = data
	}
	n := copy(p, d.rest)
	d.rest = d.rest[n:]
	return n, nil
}

// receiveDatagrams delivers heartbeats that arrive as datagrams. Any error closes the connection.
func (t *Transport) receiveDatagrams(c *connection, peer *link.Peer) {
	source := &datagrams{ctx: t.node.Context(), conn: c.Conn}
	err := peer.Receive(transport.LaneControl, wire.NewReader(source, wire.HelloBytesMax))
	_ = c.CloseWithError(codeBroken, "")
	t.node.Refuse(err, c.RemoteAddr().String())
}
