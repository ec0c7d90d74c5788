// Package wire defines the wire format of the TCP and QUIC transports.
//
// A connection carries frames. The header's integers are little-endian:
//
//	0         2         3        4           8           12
//	+---------+---------+--------+-----------+-----------+-------------+
//	| "rm"    | version | kind   | length    | CRC32C    | payload ... |
//	| 2 B     | 1 B     | 1 B    | 4 B       | 4 B       | length B    |
//	+---------+---------+--------+-----------+-----------+-------------+
//
// The checksum covers the first eight bytes and the payload. The frame kinds are:
//
//	1  hello       the handshake, from the dialer; first on each connection (QUIC: on each stream)
//	2  welcome     the handshake reply; the dialer sends one instead of messages to refuse the connection
//	3  messages    one or more messages, up to the end of the payload
//	4  keep-alive  empty; sent in both directions on an idle TCP connection, and on an idle QUIC stream
//	5  compressed  the payload of a messages frame, compressed; only between nodes that both offer FeatureCompression
//
// The handshake payloads are (uv is an unsigned varint):
//
//	hello    | head | lane 1 B | from uv | to uv | process | nonces | cluster | address | standing |
//	welcome  | head | refusal 1 B | node uv | process | nonces | cluster | address | standing |
//
// Each string is prefixed with its length as uv. The cluster name has at most 64 bytes, and the address at most
// raft.AddressBytesMax. The compound fields are:
//
//	head     | newest protocol uv | oldest protocol uv | required features uv | optional features uv |
//	process  | incarnation 8 B | instance 8 B | disk 8 B |
//	nonces   | nonce 8 B | count 1 B | previous nonces, 8 B each, at most transport.PreviousMax |
//	standing | cluster ID 8 B | founders 8 B | lease uv | state machine string | addresses string |
//
// The field standing holds cluster information; founders is a digest of the initial voters. A message is:
//
//	+------+-------+---------+-------+---------+------------------------------------+
//	| kind | flags | from uv | to uv | term uv | fields whose flag is set, in order |
//	| 1 B  | 1 B   |         |       |         |                                    |
//	+------+-------+---------+-------+---------+------------------------------------+
//
//	flag   1  last      term uv, index uv
//	flag   2  span      previous term uv, previous index uv, count uv, length uv, entries
//	flag   4  match     uv
//	flag   8  commit    uv
//	flag  16  seq       uv
//	flag  32  reject    nothing
//	flag  64  chunk     last term uv, last index uv, configuration index uv, length uv, configuration,
//	                    offset uv, done 1 B; then, in InstallSnapshot only: length uv, data
//	flag 128  transfer  nothing
//
// A flag is set if its field is not zero. Entries use the encoding of raft.AppendEntries, so a leader encodes a batch
// once for its log and all followers, and a follower can store it as received.
//
// Only InstallSnapshot and its reply have a chunk. Its configuration uses the encoding of raft.Configuration.AppendTo,
// and an invalid one makes the message malformed.
//
// The payload of a compressed frame is:
//
//	| decompressed size uv | length uv | S2 block | length uv | S2 block | ... | padding |
//
// Each block but the last decompresses to 128 KiB. The padding is ignored. It extends the payload to the decompressed
// size divided by ExpansionMax.
//
// # Versioning
//
// A change to the frame header increments FrameVersion. Any other change increments ProtocolVersion, unless it is an
// optional feature. Golden files in testdata detect changes to either format. The layout of the head field, and the
// position of the refusal byte in a handshake reply, never change. A node speaks only ProtocolVersion, and refuses a
// peer that does not offer it. A compatible later version only appends to the handshake, and this version ignores the
// addition. An optional feature is used if both nodes have it; a node that lacks a required feature is refused.
//
// # Ownership
//
//  1. [Encoder.Frame] refers to the spans' Encoded bytes, the chunks' data and the encoder's buffer. It is valid until
//     the next Reset, and the referenced data must not change until the frame is written.
//  2. A payload from [Reader.Next] is valid until the next call. After [Reader.Retain], it stays valid and immutable.
//  3. [DecodeMessage] aliases its input in the entries' data, Span.Encoded and Chunk.Data.
//
// Lengths from a peer are checked against the limits and against the bytes received before anything is allocated.
package wire
