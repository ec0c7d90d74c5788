// Package fec adds forward error correction (FEC) to the packets between two UDP addresses. It uses no socket, clock or
// goroutine: the caller passes the time, as a duration since any fixed instant.
//
//	packet ──► Encoder ──► source and repair datagrams ──► Decoder ──► packets in order, including repaired ones
//	              ▲                                           │
//	              └──── largest datagram, congestion ◄────────┘ (in the headers of the opposite direction)
//
// The code is a sliding-window linear code over GF(256), as in RFC 8681, with coefficients from a Cauchy matrix. A
// repair datagram is a weighted sum of the latest packets, each prefixed with its length. The decoder holds the packets
// behind a gap until it has repaired the gap, so the protocol above sees neither loss nor reordering.
//
//	source  | kind 1 | epoch 2 | number 4       | send time 2 | largest datagram received 2 | packet |
//	probe   | kind 1 | epoch 2 | next number 4  | send time 2 | largest datagram received 2 | packet |
//	repair  | kind 1 | epoch 2 | first number 4 | count 1     | row 1 | sum of (length 2, packet)    |
//
// Fields are big-endian, with sizes in bytes. The two high bits of the kind are 0, which no QUIC packet has. The epoch
// identifies an encoder.
//
// # Path MTU
//
// Every kind adds [Overhead] bytes to its largest packet. A packet is protected only if the peer has received a
// datagram of the resulting size. A larger packet is a path MTU probe. It is sent with a header, so that discovery
// leaves room for one, but outside the code, so that its loss is neither repaired nor awaited. The known sizes are
// discarded when the peer has a new encoder, and by [Encoder.ForgetPathMTU].
//
// # Congestion
//
// Repairs must not hide congestion (RFC 9265). While a queue persists or the loss rate is high, the decoder passes
// every loss on at once, and the peer's encoder sends no repair datagrams.
//
// The thresholds are in guard.go, and the schedule of repair datagrams is in encoder.go. This test compares QUIC's
// share of a bottleneck that also carries a TCP flow, with and without FEC:
//
//	go test -tags campaign ./bench/host/netlab -run FECSharesABottleneck -v
//
// # Obligations of the caller
//
//  1. Serialize the calls to an Encoder, and those to a Decoder. The two may run concurrently.
//  2. Call Tick at the time that Due returns.
//  3. Authenticate the packets and discard duplicates, as QUIC does. Headers are not authenticated: a forged one can
//     prevent repairs, delay packets by the hold time, or produce a packet that was never sent.
package fec
