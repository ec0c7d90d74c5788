package link

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/internal/wire"
)

// Hello returns this node's handshake for a connection to peer.
func (n *Node) Hello(peer raft.NodeID, lane transport.Lane) wire.Hello {
	return wire.Hello{
		Head:        n.head(),
		Lane:        lane,
		From:        n.options.Self,
		To:          peer,
		Incarnation: n.options.Incarnation,
		Instance:    n.instance,
		Disk:        n.options.Disk,
		Nonce:       n.options.Nonce,
		Previous:    n.options.Previous,
		Cluster:     n.options.Cluster,
		Address:     n.options.Advertise,
		ClusterInfo: n.localState(),
	}
}

// head returns this node's versions, and its optional features.
func (n *Node) head() wire.Head {
	h := wire.OwnHead()
	h.Optional |= wire.FeatureLaneKeepAlives
	if n.options.FEC {
		h.Optional |= wire.FeatureFEC
	}
	if n.options.Compression {
		h.Optional |= wire.FeatureCompression
	}
	return h
}

func (n *Node) localState() transport.ClusterInfo {
	if n.options.ClusterInfo == nil {
		return transport.ClusterInfo{}
	}
	return n.options.ClusterInfo()
}

// Handshake performs the handshake on an outbound connection and returns the peer's reply. The caller must set a
// deadline. If either side refuses the connection, the error wraps a *transport.RefusedError.
func (n *Node) Handshake(conn io.ReadWriter, peer raft.NodeID, lane transport.Lane) (wire.HandshakeReply, error) {
	hello := wire.AppendFrame(nil, wire.KindHello, n.Hello(peer, lane).Append(nil))
	if _, err := conn.Write(hello); err != nil {
		return wire.HandshakeReply{}, fmt.Errorf("write handshake: %w", err)
	}

	frame, err := wire.NewReader(conn, wire.HelloBytesMax).Next()
	if err != nil {
		return wire.HandshakeReply{}, fmt.Errorf("read handshake reply: %w", n.refusedByTLS(refusalOf(err), peer))
	}

	if frame.Kind != wire.KindHandshakeReply {
		return wire.HandshakeReply{}, transport.Refused(transport.RefusedMalformed, "%v frame instead of a handshake reply",
			frame.Kind)
	}

	w, err := wire.DecodeHandshakeReply(frame.Payload)
	if err != nil {
		return wire.HandshakeReply{}, fmt.Errorf("decode handshake reply: %w", refusalOf(err))
	}

	err = n.CheckHandshakeReply(w, peer)
	if transport.OwnReasonOf(err) != transport.RefusedNone {
		_ = n.WriteHandshakeReply(conn, err) // best effort: tell the peer the reason
	}
	return w, err
}

// refusedByTLS converts a TLS alert into a refusal of this node's certificate. The alert arrives on a read, because the
// client's TLS handshake completes before the server verifies the certificate. Other errors are returned unchanged.
func (n *Node) refusedByTLS(err error, peer raft.NodeID) error {
	var alert *net.OpError
	if errors.As(err, &alert) && alert.Op == "remote error" {
		return errors.Join(n.RefusedBy(peer, transport.RefusedIdentity), err)
	}
	return err
}

// CheckHandshakeReply checks a handshake reply. It counts and returns a refusal by either side.
func (n *Node) CheckHandshakeReply(w wire.HandshakeReply, peer raft.NodeID) error {
	if w.Refusal != transport.RefusedNone {
		return n.RefusedBy(peer, w.Refusal)
	}
	err := n.checkHandshakeReply(w, peer)
	n.Refuse(err, fmt.Sprintf("node %d", peer))
	return err
}

// checkHandshakeReply returns an error if this node refuses the sender of w.
func (n *Node) checkHandshakeReply(w wire.HandshakeReply, peer raft.NodeID) error {
	if err := checkHead(w.Head); err != nil {
		return err
	}

	switch {
	case w.Cluster != n.options.Cluster:
		return transport.Refused(transport.RefusedCluster, "cluster %q, want %q", w.Cluster, n.options.Cluster)
	case w.Node != peer:
		return transport.Refused(transport.RefusedNode, "node %d, want %d", w.Node, peer)
	}

	if err := n.checkDialedProcess(w); err != nil {
		return err
	}

	return n.callAdmit(transport.Handshake{
		Node:        w.Node,
		Disk:        w.Disk,
		Incarnation: w.Incarnation,
		Nonce:       w.Nonce,
		Previous:    w.Previous,
		ClusterInfo: w.ClusterInfo,
	})
}

// checkHead returns an error if h has an incompatible protocol version or requires an unknown feature.
func checkHead(h wire.Head) error {
	if h.Protocol < wire.ProtocolVersion {
		return transport.Refused(transport.RefusedVersion, "protocol %d, want %d: the peer runs a release older than "+
			"0.0.3; upgrade the cluster to 0.5.0 first, or stop all nodes and start them with this release",
			h.Protocol, wire.ProtocolVersion)
	}
	if !h.Readable() {
		return transport.Refused(transport.RefusedVersion, "protocol %d to %d, want %d: upgrade this node",
			h.ProtocolMin, h.Protocol, wire.ProtocolVersion)
	}
	if missing := h.Required &^ wire.FeaturesKnown; missing != 0 {
		return transport.Refused(transport.RefusedFeature, "the peer requires the features %#x, of which %#x are not "+
			"supported here",
			uint64(h.Required), uint64(missing))
	}
	return nil
}

// callAdmit calls Options.Admit, if set, and converts its error into a refusal.
func (n *Node) callAdmit(g transport.Handshake) error {
	if n.options.Admit == nil {
		return nil
	}
	err := n.options.Admit(g)
	if err == nil || transport.OwnReasonOf(err) != transport.RefusedNone {
		return err
	}
	return transport.Refused(transport.RefusedDisk, "node %d with disk %016x: %v", g.Node, g.Disk, err)
}

// CheckHello returns an error if this node refuses the sender of the handshake h. The second argument is the node ID in
// the connection's certificate, or raft.None if there is none.
func (n *Node) CheckHello(h wire.Hello, authenticated raft.NodeID) error {
	if err := checkHead(h.Head); err != nil {
		return err
	}

	switch {
	case h.Cluster != n.options.Cluster:
		return transport.Refused(transport.RefusedCluster, "cluster %q, want %q", h.Cluster, n.options.Cluster)
	case h.To != n.options.Self:
		return transport.Refused(transport.RefusedNode, "the peer dialed node %d, but this is node %d", h.To, n.options.Self)
	case h.From == n.options.Self:
		return transport.Refused(transport.RefusedSelf, "the peer also claims to be node %d", h.From)
	case n.options.Identity != nil && authenticated != h.From:
		return transport.Refused(transport.RefusedIdentity, "the peer claims to be node %d, but has the certificate of "+
			"node %d",
			h.From, authenticated)
	}

	if err := n.checkMember(h); err != nil {
		return err
	}
	if err := n.checkProcess(h); err != nil {
		return err
	}

	return n.callAdmit(transport.Handshake{
		Node:        h.From,
		Disk:        h.Disk,
		Incarnation: h.Incarnation,
		Nonce:       h.Nonce,
		Previous:    h.Previous,
		Proposed:    true,
		ClusterInfo: h.ClusterInfo,
	})
}

// ReadHello reads and checks the first frame of an accepted connection.
func (n *Node) ReadHello(r *wire.Reader, authenticated raft.NodeID) (wire.Hello, error) {
	frame, err := r.Next()
	if err != nil {
		return wire.Hello{}, fmt.Errorf("read handshake: %w", refusalOf(err))
	}
	if frame.Kind != wire.KindHello {
		return wire.Hello{}, transport.Refused(transport.RefusedMalformed, "%v frame instead of a handshake", frame.Kind)
	}
	h, err := wire.DecodeHello(frame.Payload)
	if err != nil {
		return wire.Hello{}, fmt.Errorf("decode handshake: %w", refusalOf(err))
	}
	return h, n.CheckHello(h, authenticated)
}

// HandshakeReply returns this node's handshake reply. If err is a refusal by this node, the reply carries its reason.
func (n *Node) HandshakeReply(err error) wire.HandshakeReply {
	return wire.HandshakeReply{
		Head:        n.head(),
		Refusal:     transport.OwnReasonOf(err),
		Node:        n.options.Self,
		Incarnation: n.options.Incarnation,
		Instance:    n.instance,
		Disk:        n.options.Disk,
		Nonce:       n.options.Nonce,
		Previous:    n.options.Previous,
		Cluster:     n.options.Cluster,
		Address:     n.options.Advertise,
		ClusterInfo: n.localState(),
	}
}

// WriteHandshakeReply writes the handshake reply. A dialer also calls it to refuse the accepting node.
func (n *Node) WriteHandshakeReply(w io.Writer, err error) error {
	if _, err := w.Write(wire.AppendFrame(nil, wire.KindHandshakeReply, n.HandshakeReply(err).Append(nil))); err != nil {
		return fmt.Errorf("write handshake reply: %w", err)
	}
	return nil
}

// Guard monitors a TLS connection. When the peer's certificate expires or is revoked, Guard counts a refusal and calls
// the end callback. The caller must call release when the connection closes.
func (n *Node) Guard(connection tls.ConnectionState, remote string, end func()) (release func()) {
	return n.options.Identity.Guard(connection, func(err error) {
		n.Refuse(transport.RefuseIdentity(err), remote)
		end()
	})
}

// refusalOf converts a version, format or timeout error into a refusal. Other errors are returned unchanged.
func refusalOf(err error) error {
	switch {
	case errors.Is(err, wire.ErrVersion):
		return transport.Refused(transport.RefusedVersion, "%v", err)
	case errors.Is(err, wire.ErrFormat):
		return transport.Refused(transport.RefusedMalformed, "%v", err)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return transport.Refused(transport.RefusedTimeout, "%v", err)
	default:
		return err
	}
}
