// Package transport defines the options, lanes, errors and metrics that all transports share.
//
// A transport carries Raft messages between the nodes of one cluster. It implements replica.Transport without importing
// it:
//
//	transport/tcp     one connection per peer and lane, plaintext (loopback only) or TLS 1.3
//	transport/quic    one connection per peer, one stream per lane, TLS 1.3 always
//	transport/mem     in one process, with links that can be cut
//
// All three are built from the same parts, so they give the same guarantees:
//
//	Send ─► queue of (peer, lane) ─► sender ─► wire.Encoder ─► connection
//	                                                             │
//	deliver ◄─ checks of from and to ◄─ wire.DecodeMessage ◄─ wire.Reader
//
//	transport/identity         certificates and mutual TLS (mTLS)
//	transport/internal/wire             the wire format
//	transport/internal/link             queues, senders, receivers, handshakes, reconnects
//	transport/transporttest    the conformance suite
//
// # Lanes
//
// Messages to a peer travel in three independent [Lane]s, which prevents head-of-line blocking: control (votes,
// heartbeats), append and snapshot. Messages are ordered only within one lane of one connection.
//
// # Admission
//
// SetPeers may be called at any time. New peers are dialed, removed peers are disconnected, and peers with a new
// address are redialed. Messages queued for a remaining peer are kept.
//
// A node of the same cluster that is not a configured peer becomes a learned peer when it connects, and replies go to
// its advertised address. Raft needs this for liveness (thesis §4.1):
//
//   - A joining server has no peers, but must answer the leader that sends it the configuration.
//   - A voter that missed the addition of a member must be able to vote for that member.
//
// With mTLS (Options.Identity), a learned peer is authenticated by its certificate. A learned peer is dialed only if
// there is a message for it, and forgotten after LearnedIdleTimeout without a connection. At LearnedPeersMax, a
// disconnected learned peer is evicted to make room for a new one. Options.PeersOnly disables learned peers.
//
// A node counts as removed if it is not a configured peer and its ID is at most the removedUpTo argument of SetPeers.
// It is refused with RefusedRemoved.
//
// A node with a wiped, copied or rolled-back disk must not return with its old ID, because it could vote twice in a
// term or lack entries that it acknowledged. Each handshake therefore carries a [Handshake] with the disk ID, the
// incarnation (a number that increases with each start) and recent nonces, which Options.Admit checks (RefusedDisk,
// RefusedIncarnation). For an inbound connection, Admit is called twice: first to check the handshake
// (Handshake.Proposed), and then to record the peer once it has accepted this node. Both ends count and log each
// refusal.
//
// # Requirements for the caller
//
//  1. Call Start once, and Close only after Start has returned.
//  2. The callbacks passed to Start must not block, or call Close or SetPeers.
//  3. Never modify a message's entries, their encoding or its snapshot data after it was sent or delivered.
//  4. While a configuration is uncommitted, also pass the committed configuration's members and removedUpTo to
//     SetPeers. The node being removed may still become the leader and undo its removal.
//  5. One invalid address makes SetPeers fail as a whole. Without an identity, omit addresses that CheckLoopback
//     rejects.
//
// # Invariants
//
//  1. A delivered message's From field matches the connection's handshake and, with an [identity.Identity], its
//     certificate. Its To field is this node. The sender was admitted and not known to be removed.
//  2. Each queue holds at most QueueMessagesMax messages and QueueBytesMax bytes. New messages that do not fit are
//     dropped and counted.
//  3. A newer connection replaces an older one for the same peer and lane. An older incarnation is refused while a
//     newer one is connected.
//  4. Each failed dial drops the peer's queue, so a returning peer gets no stale messages.
//  5. After SetPeers returns, a removed peer has no connection or queue, and all its connection events were passed to
//     the callback given to Start. At most one message or frame from it is still being delivered.
//
// A transport does not retry, acknowledge or persist messages. Raft handles message loss.
package transport
