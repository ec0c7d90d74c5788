// Package quic carries Raft messages over QUIC, always with mutual TLS. It is the only package that imports quic-go.
//
// Two nodes share one connection. Each lane is a unidirectional stream in each direction (several for appends with
// Options.AppendStreams), so packet loss or a stalled reader blocks only one lane. The control lane has priority.
//
//	dialer                                             accepting node
//	QUIC and mutual TLS 1.3 ─────────────────────────► connection limits, address validation (Retry)
//	stream 0: handshake ─────────────────────────────► checks
//	checks ◄────────────────────────────────────────── stream 0: handshake reply (accept or refuse)
//	one stream per lane: handshake, then messages ───► admission, delivery
//	admission, delivery ◄───────────────────────────── one stream per lane: handshake, then messages
//
// All peers share one UDP socket. A dialer that refuses the accepting node gives the reason in its close code.
//
// # One connection per peer
//
// If two nodes dial each other simultaneously, the node with the lower ID decides: it either answers the peer's
// handshake, or closes that connection and keeps its own. The accepting node writes only after the dialer has opened a
// lane, which confirms the handshake. A node writes to one connection, but reads from all admitted ones. If two nodes
// briefly disagree about the connection, or one is not at the address that the other dials, they use two connections
// with one writer each. No messages are lost in that case.
//
// If one lane breaks, is replaced or is stopped, the whole connection is closed, with all lanes in both directions.
//
// # Dead peers
//
// A connection outlives the peer's process. It closes in one of three ways:
//
//  1. The restarted peer connects with a newer incarnation.
//  2. The restarted peer answers with a stateless reset. The reset key is derived from the node's private key, so it
//     survives restarts.
//  3. Nothing is received for 75 to 100% of Options.DeadPeerTimeout, during which an idle connection is probed four
//     times. quic-go's own idle timeout is not sufficient: it is at least three times the probe timeout (PTO), which
//     grows on a busy host.
//
// A pending dial restarts when the peer connects, because its first packets may have been lost and would be
// retransmitted only after a delay.
//
// TLS sessions are resumed, and their certificates are checked again. 0-RTT is disabled.
//
// # Stalled streams
//
// Every idle stream carries keep-alives (wire.FeatureLaneKeepAlives). If one delivers nothing while packets still
// arrive, the receiver closes the connection; see stall.go.
//
// # Closed ports
//
// After [Transport.WatchPorts], on Linux, the transport reports a connected peer whose host answers a datagram with
// ICMP port unreachable. [Transport.ProbePort] provokes that answer. The message must quote a recent datagram, but is
// not authenticated, so it closes nothing and quic-go never sees it. A replica uses it as a disconnect hint.
//
// # The socket
//
// The socket wrapper keeps segmentation offload (GSO) and ECN available to quic-go. It adds receive offload (UDP_GRO),
// counters and fault injection. New suppresses quic-go's warning about small buffers
// (QUIC_GO_DISABLE_RECEIVE_BUFFER_WARNING, unless already set) and logs its own. [Transport.Status] reports the granted
// sizes.
//
// Packets start at 1200 bytes. Each node then discovers the path MTU of its direction (RFC 8899).
//
// After QUIC's handshake, a transient send error counts as packet loss; socket_errors.go lists them.
//
// # Heartbeats as datagrams
//
// With Options.HeartbeatDatagrams, heartbeats and their replies that fit in a packet are not retransmitted, and bypass
// a blocked control lane. A node accepts such datagrams even if it does not set the option.
//
// # Forward error correction
//
// With Options.FEC, a layer between quic-go and the socket adds repair packets, and repairs lost packets before quic-go
// notices them. It is used with each peer that also offers wire.FeatureFEC in its handshake, and keeps state only for
// authenticated connections. The package transport/internal/fec describes the code and its congestion guard.
package quic
