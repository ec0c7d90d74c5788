package transport

import (
	"errors"
	"fmt"
)

// Sentinel errors. Match them with errors.Is. A closed transport returns raft.ErrClosed.
var (
	// ErrStarted means that Start was called twice.
	ErrStarted = errors.New("transport already started")
	// ErrPlaintext means that a non-loopback address was given without an identity.
	ErrPlaintext = errors.New("plaintext is allowed on loopback addresses only")
	// ErrUnreachable means that an address cannot be dialed.
	ErrUnreachable = errors.New("address is a wildcard or has no port")
	// ErrIdentityRequired means that a transport that always encrypts was given no identity.
	ErrIdentityRequired = errors.New("identity required")
)

// Refusal is the reason why a connection was refused or closed. Its values are part of the wire format.
type Refusal uint8

const (
	// RefusedNone means that the connection was not refused.
	RefusedNone Refusal = 0
	// RefusedVersion: the two nodes have no protocol version in common.
	RefusedVersion Refusal = 1
	// RefusedCluster: the peer belongs to another cluster.
	RefusedCluster Refusal = 2
	// RefusedNode: the node at this address is not the one that was dialed.
	RefusedNode Refusal = 3
	// RefusedSelf: the peer claims to be this node.
	RefusedSelf Refusal = 4
	// RefusedUnknownPeer: the peer is not in Options.Peers, and Options.PeersOnly is set.
	RefusedUnknownPeer Refusal = 5
	// RefusedStale: a newer incarnation (a later start) of the peer is connected.
	RefusedStale Refusal = 6
	// RefusedIdentity: the peer's certificate is missing, not trusted, or names another node or cluster.
	RefusedIdentity Refusal = 7
	// RefusedMalformed: a frame or a message could not be decoded.
	RefusedMalformed Refusal = 8
	// RefusedFrom: a message's sender or receiver does not match its connection.
	RefusedFrom Refusal = 9
	// RefusedTimeout: the handshake exceeded Options.HandshakeTimeout.
	RefusedTimeout Refusal = 10
	// RefusedConnLimit: Options.HandshakesMax or Options.LearnedPeersMax, a limit on inbound connections, was reached.
	RefusedConnLimit Refusal = 11
	// RefusedRemoved: the peer was removed from the cluster; see SetPeers.
	RefusedRemoved Refusal = 12
	// RefusedDisk: Options.Admit has recorded another disk ID for the node. A node that lost its disk must join under a
	// new ID.
	RefusedDisk Refusal = 13
	// RefusedAddress: the peer is not in Options.Peers, and its advertised address cannot be dialed.
	RefusedAddress Refusal = 14
	// RefusedIncarnation: Options.Admit has recorded a later or diverged incarnation of the node, which means that the
	// node's data directory was rolled back or copied.
	RefusedIncarnation Refusal = 15
	// RefusedUndecided: Options.Admit could not decide because of an internal error.
	RefusedUndecided Refusal = 16
	// RefusedAddressConnLimit: the peer's IP address reached Options.ConnectionsPerAddressMax or
	// Options.HandshakesPerAddressMax.
	RefusedAddressConnLimit Refusal = 17
	// RefusedSlow: a frame arrived more slowly than Options.BodyRateMin.
	RefusedSlow Refusal = 18
	// RefusedNoCertificate: the peer presented no certificate.
	RefusedNoCertificate Refusal = 19
	// RefusedAuthority: the peer's certificate is not signed by a trusted CA.
	RefusedAuthority Refusal = 20
	// RefusedSelfSigned: the peer's certificate is signed with its own key.
	RefusedSelfSigned Refusal = 21
	// RefusedExpired: the peer's certificate has expired or is not valid yet.
	RefusedExpired Refusal = 22
	// RefusedRevoked: the peer's certificate, or its CA's, is revoked.
	RefusedRevoked Refusal = 23
	// RefusedRole: the peer's certificate is not a node certificate.
	RefusedRole Refusal = 24
	// RefusedFeature: the peer requires a feature that this node does not know.
	RefusedFeature Refusal = 25
	// RefusedDuplicate: two running processes claim to be the same incarnation of the peer.
	RefusedDuplicate Refusal = 26
	// RefusedMachine: the peer has a different kind of state machine, or a different command version.
	RefusedMachine Refusal = 27
)

// RefusalCount is one more than the largest Refusal.
const RefusalCount = 28

var refusalNames = [RefusalCount]string{
	"none", "version", "cluster", "node", "self", "unknown_peer", "stale_incarnation", "identity", "malformed",
	"from", "timeout", "crowd", "removed", "disk", "address",
	"life", "undecided", "address_crowd", "slow",
	"no_certificate", "authority", "self_signed", "expired", "revoked", "role", "feature", "duplicate", "machine",
}

// Advice returns an explanation for the refused node's operator, or an empty string.
func (r Refusal) Advice() string {
	switch r {
	case RefusedRemoved:
		return "this node was removed from the cluster, and its id cannot be reused"
	case RefusedDisk:
		return "peers know this node with another disk; a wiped node must join under a new id"
	case RefusedIncarnation:
		return "this node's data directory was rolled back or copied: its peers know a later incarnation; it must join " +
			"under a new id"
	case RefusedIdentity, RefusedNoCertificate, RefusedAuthority, RefusedSelfSigned, RefusedExpired, RefusedRevoked,
		RefusedRole:
		return "the peer does not accept this node's certificate; see the peer's log, and raftmark certs show"
	case RefusedVersion, RefusedFeature:
		return "the two nodes have no protocol version in common; the peer's log lists its versions"
	case RefusedDuplicate:
		return "another process runs as this node; stop one of them"
	case RefusedMachine:
		return "the two nodes have different state machines; give all nodes the same machine setting"
	case RefusedCluster:
		return "the two nodes belong to different clusters, or were given different initial members"
	case RefusedAddress:
		return "the address that this node advertises is unreachable; set Options.Advertise"
	default:
		return ""
	}
}

// String returns the refusal's name, which is also its key in [Metrics].
func (r Refusal) String() string {
	if int(r) < len(refusalNames) {
		return refusalNames[r]
	}
	return fmt.Sprintf("Refusal(%d)", uint8(r))
}

// RefusedError reports that this node or its peer refused a connection.
type RefusedError struct {
	Reason Refusal
	// Detail describes what was found and what was expected. It may be empty.
	Detail string
	// ByPeer is set if the peer refused the connection.
	ByPeer bool
}

// Refused returns a *RefusedError with a formatted detail.
func Refused(reason Refusal, format string, args ...any) error {
	return &RefusedError{Reason: reason, Detail: fmt.Sprintf(format, args...)}
}

// Error returns "refused: <reason>: <detail>", or "refused by peer: ...".
func (e *RefusedError) Error() string {
	text := "refused: "
	if e.ByPeer {
		text = "refused by peer: "
	}
	text += e.Reason.String()
	if e.Detail == "" {
		return text
	}
	return text + ": " + e.Detail
}

// ReasonOf returns the reason of the RefusedError in err's chain, whichever node refused, or RefusedNone.
func ReasonOf(err error) Refusal {
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		return refused.Reason
	}
	return RefusedNone
}

// OwnReasonOf is like ReasonOf, but returns RefusedNone if it was the peer that refused.
func OwnReasonOf(err error) Refusal {
	var refused *RefusedError
	if errors.As(err, &refused) && !refused.ByPeer {
		return refused.Reason
	}
	return RefusedNone
}

// Drop is the reason why a message was not sent.
type Drop uint8

const (
	// DropUnknownPeer: Message.To is not a known peer, or was removed while the message was queued.
	DropUnknownPeer Drop = 0
	// DropQueueFull: the queue of the peer and lane held QueueMessagesMax messages or QueueBytesMax bytes.
	DropQueueFull Drop = 1
	// DropTooLarge: the message does not fit in a frame of FrameBytesMax.
	DropTooLarge Drop = 2
	// DropDisconnected: the peer could not be reached, or the connection broke while the message was written.
	DropDisconnected Drop = 3
	// DropClosed: the transport was closed, or not yet started.
	DropClosed Drop = 4
	// DropCut: the link was cut by fault injection.
	DropCut Drop = 5
)

// DropCount is one more than the largest Drop.
const DropCount = 6

var dropNames = [DropCount]string{
	"unknown_peer", "queue_full", "too_large", "disconnected", "closed", "cut",
}

// String returns the reason's name, which is also its key in [Metrics].
func (d Drop) String() string {
	if int(d) < len(dropNames) {
		return dropNames[d]
	}
	return fmt.Sprintf("Drop(%d)", uint8(d))
}
