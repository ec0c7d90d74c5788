// Package tcp carries Raft messages over TCP: in plaintext on loopback, or with mutual TLS 1.3 if it has an identity.
//
// Each lane has one connection per direction. The dialer writes messages, and after the handshake the accepting node
// sends only keep-alives. Three nodes thus hold twelve connections without the snapshot lanes. A stalled append lane
// cannot delay a heartbeat, and each side detects failures on its own connections.
//
//	dialer                                                    accepting node
//	TCP connect, mutual TLS ────────────────────────────────► connection limits
//	handshake (lane, from, to, incarnation, disk, address) ─► checks, admission
//	checks ◄───────────────────────────────────────────────── handshake reply (accept or refuse)
//	messages ───────────────────────────────────────────────► delivery
//
// A frame is written with one writev, or over TLS with one write per large batch of entries and one for the data in
// between. Messages that queue up meanwhile form the next frame.
//
// # Read buffers
//
// Read buffers are not pooled. Delivered entries alias the read buffer for as long as the in-memory log refers to them,
// and there is no reference counting. wire.Reader never reuses a retained part of a buffer, but reuses a buffer from
// which nothing was retained. Reading heartbeats, votes and replies therefore allocates nothing, and entry data is
// allocated once (see BenchmarkThroughput).
//
// # Dead peers
//
//  1. If a process exits, its kernel closes the connections at once.
//  2. A failed host, a cut link or a paused process does not close the connection, so a timeout is needed. An idle lane
//     is probed with an empty frame at least twice per Options.DeadPeerTimeout, and the accepting node replies at most
//     eight times per timeout. Either end closes a connection that is silent for DeadPeerTimeout, not counting time in
//     which it was itself paused.
//  3. On Linux, data that stays unacknowledged for DeadPeerTimeout also closes the connection (TCP_USER_TIMEOUT).
//
// Both ends detect a one-way failure, because TCP needs both directions.
//
// # Limits
//
// An inbound connection counts against the limits of link.Visit before its first byte is read. The TLS and node
// handshakes share one deadline, and frames must arrive at Options.BodyRateMin. A connection that the peer has already
// closed is not admitted, because it would replace the peer's newer one.
package tcp
