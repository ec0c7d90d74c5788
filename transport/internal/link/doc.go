// Package link implements what all transports share: a [Node] with one [Peer] per remote node, queues, senders,
// receivers, the handshake and admission. A transport adds only dialing, accepting and writing bytes.
//
//	outbound  Send ─► Queue ─► sender (one goroutine per peer and lane) ─► Outgoing.Write
//	inbound   accepted connection ─► ReadHello ─► Admit ─► Peer.Receive ─► deliver
//
// # Peers
//
// A configured peer was passed to SetPeers. A learned peer is an unconfigured node that was added when it connected.
//
// The peer table is copy-on-write, so Send reads it without a lock. SetPeers and admission update it under one lock,
// which is also held while a peer stops. All connection events (see Hints) for a removed peer are thus delivered before
// it can be added again as a new [Peer].
//
// # Sender states
//
//	idle       no connection is needed yet
//	dialing    after a failure: drop the queue, back off (BackoffMin to BackoffMax) and redial
//	connected  write the queued messages; redial if the connection breaks
//
// When the peer connects to this node, the sender skips its backoff and abandons an old attempt. A recent attempt gets
// up to three times RoundTripMax to finish, because the peer may have admitted it already.
//
// A sender is idle only before the first message on the snapshot lane or to a learned peer. After a refusal for a
// wiped, rolled-back or removed node, the backoff is one second, because such a refusal is likely to be permanent.
//
// # Admission
//
//  1. The handshake must have a valid protocol, features, cluster, receiver and sender. With an identity, the sender
//     must match its certificate. An unknown sender becomes a learned peer if it was not removed, advertises a usable
//     address, and LearnedPeersMax is not exceeded. Each side then calls Options.Admit.
//  2. An older incarnation is refused while a newer one is connected. A newer one closes all connections with older
//     ones.
//  3. A learned peer's address comes from its latest handshake, whereas a configured peer's address comes only from
//     SetPeers.
//  4. A second connection from the same process on the same lane replaces the first.
//  5. Two processes with the same incarnation, but different instance numbers and addresses, are both disconnected and
//     refused, and an error is logged. This lasts until only one of them has tried to connect for five seconds (longer
//     with a higher RoundTripMax), or a newer incarnation connects.
//
// # Limits
//
// A [Visit] counts an inbound connection. Each address (IPv6: each /64) may have ConnectionsPerAddressMax connections,
// of which HandshakesPerAddressMax may be in the handshake. HandshakesMax limits all pending handshakes. A quarter of
// these slots is reserved for the IP addresses of configured or connected peers.
//
// After a grace period, [Peer.Receive] refuses a frame whose header or body arrives more slowly than BodyRateMin. On a
// bidirectional connection, it replies with a keep-alive frame at most eight times per DeadPeerTimeout. If an
// [Outgoing] is a [Prober], its sender sends keep-alives while the connection is idle, four times per DeadPeerTimeout.
//
// # Hints
//
// A hint is a connection event that is reported to the callback passed to Start. The callback gets (id, true) when a
// connection is established, and (id, false) when it breaks, for every lane and direction. Calls for one peer are
// ordered, and a replaced connection is reported down before its successor is reported up. The last hint is therefore
// true for a healthy peer and false for a dead one.
//
// # Requirements for a transport
//
//  1. Start calls Node.Start, and then listens. Close calls Node.Shutdown, closes the listener, and then calls
//     Node.Wait.
//  2. Every goroutine is started with Node.Go, and exits when Node.Context is done.
package link
