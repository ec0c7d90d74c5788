package wire

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport"
)

const (
	// ProtocolVersion is the only supported protocol version. It covers the payloads of all frames.
	ProtocolVersion = 6
	// announcedProtocolMin is the Head.ProtocolMin that every release with protocol 6 sends. An older node therefore
	// accepts the handshake, and this node refuses it and logs how to upgrade.
	announcedProtocolMin = 4
)

// Features is a bit set of capabilities that are independent of the protocol version.
type Features uint64

// FeatureFEC is optional: the sender uses forward error correction below QUIC with each peer that also offers it.
const FeatureFEC Features = 1 << 0

// FeatureLaneKeepAlives is optional: the sender writes to each of its QUIC streams at least twice per second, so a
// silent stream has stalled. Other transports ignore it.
const FeatureLaneKeepAlives Features = 1 << 1

// FeatureCompression is optional: the sender reads KindCompressed frames, and sends them to each peer that also offers
// it.
const FeatureCompression Features = 1 << 2

// FeaturesKnown is the set of features that a peer may require. It is empty.
const FeaturesKnown Features = 0

// HelloBytesMax is the maximum payload size of a handshake or handshake reply.
const HelloBytesMax = raft.AddressBytesMax + 192 + 8*(transport.PreviousMax+1)

const clusterBytesMax = 64

// Head holds the version and feature fields at the start of a [Hello] or [HandshakeReply]. Its layout never changes, so
// that nodes without a common version can report the mismatch.
//
// Invariant: ProtocolMin <= Protocol.
type Head struct {
	// Protocol and ProtocolMin are the newest and the oldest version that the sender offers.
	Protocol, ProtocolMin uint64
	// Required holds the features that the sender requires of every peer. Optional holds those that it uses if available.
	Required, Optional Features
}

// OwnHead returns the Head that this node sends in its handshakes.
func OwnHead() Head { return Head{Protocol: ProtocolVersion, ProtocolMin: announcedProtocolMin} }

// Readable reports whether the sender offers ProtocolVersion, so that the rest of the handshake can be decoded.
func (h Head) Readable() bool {
	return h.ProtocolMin <= ProtocolVersion && ProtocolVersion <= h.Protocol
}

// appendTo appends the encoding of h to dst.
func (h Head) appendTo(dst []byte) []byte {
	dst = binary.AppendUvarint(dst, h.Protocol)
	dst = binary.AppendUvarint(dst, h.ProtocolMin)
	dst = binary.AppendUvarint(dst, uint64(h.Required))
	return binary.AppendUvarint(dst, uint64(h.Optional))
}

// head decodes the output of Head.appendTo.
func (u *uvarints) head(what string) (Head, error) {
	h := Head{Protocol: u.next(), ProtocolMin: u.next()}
	h.Required, h.Optional = Features(u.next()), Features(u.next())
	if u.failed || h.ProtocolMin > h.Protocol {
		return Head{}, fmt.Errorf("%w: head of a %s, protocol %d to %d", ErrFormat, what, h.ProtocolMin, h.Protocol)
	}
	return h, nil
}

// done reports whether decoding succeeded and consumed all input. Trailing bytes are allowed if the sender has a newer
// version, which may append unknown fields.
func (u *uvarints) done(h Head) bool {
	return !u.failed && (len(u.src) == 0 || h.Protocol > ProtocolVersion)
}

// Hello is the dialer's handshake.
type Hello struct {
	Head
	Lane transport.Lane
	// From is the dialer, and To is the node that it intends to reach.
	From, To raft.NodeID
	// Incarnation increases with each start of the dialer.
	Incarnation uint64
	// Instance is a random number that identifies the dialer's process. It is chosen when the transport is created.
	Instance uint64
	// Disk is the dialer's disk ID, or 0 for none.
	Disk uint64
	// Nonce is a random number for the dialer's current incarnation. Previous lists those of at most transport.PreviousMax
	// earlier incarnations.
	Nonce    uint64
	Previous []uint64
	Cluster  string
	// Address is the dialer's advertised address, at most raft.AddressBytesMax bytes.
	Address string
	// ClusterInfo is the dialer's cluster information.
	transport.ClusterInfo
}

// Append appends the encoding of h to dst.
func (h Hello) Append(dst []byte) []byte {
	dst = append(h.appendTo(dst), byte(h.Lane))
	dst = binary.AppendUvarint(dst, uint64(h.From))
	dst = binary.AppendUvarint(dst, uint64(h.To))
	dst = binary.LittleEndian.AppendUint64(dst, h.Incarnation)
	dst = binary.LittleEndian.AppendUint64(dst, h.Instance)
	dst = binary.LittleEndian.AppendUint64(dst, h.Disk)
	dst = appendNonces(dst, h.Nonce, h.Previous)
	return appendClusterInfo(appendText(appendText(dst, h.Cluster), h.Address), h.ClusterInfo)
}

// DecodeHello decodes a handshake. If there is no common version (see [Head.Readable]), it returns a Hello with only
// the Head set, and no error.
func DecodeHello(src []byte) (Hello, error) {
	u := uvarints{src: src}
	head, err := u.head("hello")
	h := Hello{Head: head}
	if err != nil || !head.Readable() {
		return h, err
	}

	lane, ok := u.byte()
	h.Lane = transport.Lane(lane)
	h.From, h.To = raft.NodeID(u.next()), raft.NodeID(u.next())
	h.Incarnation, h.Instance, h.Disk = u.uint64(), u.uint64(), u.uint64()
	h.Nonce, h.Previous = u.nonces()
	h.Cluster, h.Address = u.text(clusterBytesMax), u.text(raft.AddressBytesMax)
	h.ClusterInfo = u.clusterInfo()

	if !u.done(head) || !ok || h.Lane >= transport.LaneCount {
		return Hello{}, fmt.Errorf("%w: hello of %d bytes", ErrFormat, len(src))
	}
	return h, nil
}

// HandshakeReply is the accepting node's reply to a [Hello].
type HandshakeReply struct {
	Head
	// Refusal is the reason for refusing the connection, or transport.RefusedNone. In all versions, it is encoded directly
	// after the Head.
	Refusal transport.Refusal
	// Node is the accepting node.
	Node raft.NodeID
	// The remaining fields describe the accepting node, as in a Hello.
	Incarnation uint64
	Instance    uint64
	Disk        uint64
	Nonce       uint64
	Previous    []uint64
	Cluster     string
	Address     string
	transport.ClusterInfo
}

// Append appends the encoding of w to dst.
func (w HandshakeReply) Append(dst []byte) []byte {
	dst = append(w.appendTo(dst), byte(w.Refusal))
	dst = binary.AppendUvarint(dst, uint64(w.Node))
	dst = binary.LittleEndian.AppendUint64(dst, w.Incarnation)
	dst = binary.LittleEndian.AppendUint64(dst, w.Instance)
	dst = binary.LittleEndian.AppendUint64(dst, w.Disk)
	dst = appendNonces(dst, w.Nonce, w.Previous)
	return appendClusterInfo(appendText(appendText(dst, w.Cluster), w.Address), w.ClusterInfo)
}

// DecodeHandshakeReply decodes a handshake reply. If there is no common version (see [Head.Readable]), it returns a
// HandshakeReply with only the Head and the Refusal set, and no error.
func DecodeHandshakeReply(src []byte) (HandshakeReply, error) {
	u := uvarints{src: src}
	head, err := u.head("welcome")
	w := HandshakeReply{Head: head}
	if err != nil {
		return w, err
	}

	refusal, ok := u.byte()
	w.Refusal = transport.Refusal(refusal)
	if ok && !head.Readable() {
		return w, nil
	}

	w.Node = raft.NodeID(u.next())
	w.Incarnation, w.Instance, w.Disk = u.uint64(), u.uint64(), u.uint64()
	w.Nonce, w.Previous = u.nonces()
	w.Cluster, w.Address = u.text(clusterBytesMax), u.text(raft.AddressBytesMax)
	w.ClusterInfo = u.clusterInfo()

	if !u.done(head) || !ok {
		return HandshakeReply{}, fmt.Errorf("%w: welcome of %d bytes", ErrFormat, len(src))
	}
	return w, nil
}

func appendClusterInfo(dst []byte, s transport.ClusterInfo) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, s.ClusterID)
	dst = binary.LittleEndian.AppendUint64(dst, s.Founders)
	dst = binary.AppendUvarint(dst, uint64(max(0, s.LeaseMax)))
	return appendText(appendText(dst, s.Machine), s.Addresses)
}

// clusterInfo decodes the output of appendClusterInfo.
func (u *uvarints) clusterInfo() transport.ClusterInfo {
	s := transport.ClusterInfo{ClusterID: u.uint64(), Founders: u.uint64()}
	s.LeaseMax = time.Duration(min(u.next(), uint64(transport.LeaseLimit)))
	s.Machine = u.text(transport.MachineBytesMax)
	s.Addresses = u.text(transport.AddressesBytesMax)
	return s
}

func appendText(dst []byte, text string) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(text)))
	return append(dst, text...)
}

func appendNonces(dst []byte, nonce uint64, previous []uint64) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, nonce)
	dst = append(dst, byte(len(previous)))
	for _, n := range previous {
		dst = binary.LittleEndian.AppendUint64(dst, n)
	}
	return dst
}

// nonces decodes the output of appendNonces.
func (u *uvarints) nonces() (nonce uint64, previous []uint64) {
	nonce = u.uint64()
	count, ok := u.byte()
	if !ok || count > transport.PreviousMax || len(u.src) < 8*int(count) {
		u.failed = true
		u.src = nil
		return 0, nil
	}
	for range count {
		previous = append(previous, u.uint64())
	}
	return nonce, previous
}

func (u *uvarints) byte() (b byte, ok bool) {
	if len(u.src) == 0 {
		u.failed = true
		return 0, false
	}
	b = u.src[0]
	u.src = u.src[1:]
	return b, true
}

func (u *uvarints) uint64() uint64 {
	if len(u.src) < 8 {
		u.failed = true
		u.src = nil
		return 0
	}
	value := binary.LittleEndian.Uint64(u.src)
	u.src = u.src[8:]
	return value
}

// text decodes a string of at most bytesMax bytes.
func (u *uvarints) text(bytesMax int) string {
	return string(u.bytes(u.next(), bytesMax))
}
