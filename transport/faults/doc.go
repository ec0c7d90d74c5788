// Package faults injects network faults between nodes without privileges: cuts, delay, packet loss and bandwidth
// limits.
//
//	Links             the ordered rules, set by the admin port, the configuration or tests
//	connection level  transport/tcp ───► Dial, Accepted ──► Conn (buffers and delays bytes) ──► net.Conn
//	datagram level    transport/quic ──► Datagram (passes, drops or delays each one) ─────────► socket
//
// Example:
//
//	links := faults.New(faults.ConnectionLevel, seed)
//	err := links.Add(faults.Rule{Peer: 2, Direction: faults.Out, Action: faults.Cut})
//	links.Clear("")
//
// # Rules
//
// A rule applies to this node's outbound or inbound traffic with a peer, or to both. At connection level, it can select
// one lane. All matching rules apply together:
//
//	cut        nothing passes
//	delay      traffic is delayed by Delay, plus or minus up to Jitter, which varies over time and keeps the order
//	drop       each packet is lost with Probability
//	bandwidth  traffic is limited to Bandwidth bytes per second, per peer and direction
//
// A cut can flap: the link starts cut, and alternates between healed and cut after random periods between FlapMin and
// FlapMax. Each rule, peer, direction and lane has its own seeded random stream, so the n-th packet on a link is
// lost in every run or in none.
//
// Each rule counts how often it was applied. Clear takes effect immediately, and releases delayed data.
//
// # Datagram and connection level
//
// Datagrams (QUIC) are dropped and delayed as on a real link. Under a bandwidth limit, those that would queue for
// longer than QueueDelayMax are dropped.
//
// On a connection (TCP, TLS), only the byte stream is visible, and the kernel has already acknowledged it. Faults are
// therefore modeled:
//
//   - During a cut, data is buffered in both directions. It is delivered as soon as the cut heals, whereas real
//     retransmissions can come later, by up to twice the duration of the cut.
//   - A write is modeled as a sequence of packets. A lost packet blocks its lane until one round trip after a later
//     packet arrives (as with RACK), or, if no packet follows, for Rule.Retransmit. That timeout doubles on each
//     further loss. A round trip is twice the rules' delay. This does not measure TCP's real loss recovery.
//   - Order is preserved, so a lost packet also delays later data. A writer blocks when HeldBytesMax bytes are held.
//   - Dials are delayed by this node's rules, and hang during a cut. Rules for one peer apply to an inbound connection
//     after the handshake; rules for all peers apply from the first byte.
//   - The peer does not see a Close until the cut heals.
//   - Kernel ACKs pass a one-way cut. On a real link, and at datagram level, the other direction also stalls once its
//     window is full.
//
// # Requirements for the caller
//
//  1. Call Close at shutdown, before waiting for any I/O that a rule may be blocking.
//  2. Call HandshakeDone on a Conn as soon as its peer is known.
//  3. Delay each datagram by the duration that [Links.Datagram] returns, using a bounded queue.
//
// # Invariants
//
//  1. A nil *Links injects nothing and costs one comparison. Without rules, a write costs one atomic load.
//  2. A connection delivers a prefix of its bytes, once and in order.
//  3. Conn.Close does not block, and no data is delayed after Links.Close.
//  4. At most HeldBytesMax bytes are held per direction of a connection.
//
// # Limitations
//
// The package does not corrupt data or affect client and admin connections. transport/mem implements its own cuts.
package faults
