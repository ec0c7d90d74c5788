package transport

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"regexp"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/identity"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Options configure a node's transport. All transport types share them. A zero field selects its default.
type Options struct {
	// Self is this node. Required.
	Self raft.NodeID
	// Cluster is the name of the cluster: 1 to 64 letters, digits, '-', '_' and '.'. A dot cannot be first, last or next
	// to another dot. Nodes of other clusters are refused. Required.
	Cluster string
	// Incarnation must increase with each start of the node, so that peers can identify the newer of two processes with
	// the same ID. Default: the wall clock at New, in nanoseconds.
	Incarnation uint64
	// Nonce is a random number for this incarnation, or 0 for none. It is sent in the handshake.
	Nonce uint64 `json:",omitempty"`
	// Previous lists the nonces of at most PreviousMax earlier incarnations, newest first. It is sent in the handshake.
	Previous []uint64 `json:",omitempty"`
	// Listen is the address to listen on, "host:port". Default 127.0.0.1:0.
	Listen string
	// Listener, if not nil, is a *net.TCPListener to use instead of Listen, so that a program can know all ports before it
	// starts any node. The transport closes it. Only the TCP transport supports it.
	Listener net.Listener `json:"-"`
	// Advertise is the "host:port" at which other nodes can reach this one, at most raft.AddressBytesMax bytes. It is sent
	// in the handshake, so that nodes that do not have this one in Peers can reply. Default: the listen address, which is
	// unusable if it is a wildcard such as 0.0.0.0.
	Advertise string
	// Peers are the addresses of the other nodes, "host:port"; Self may be among them and is ignored. SetPeers replaces
	// them.
	Peers map[raft.NodeID]string `json:",omitempty"`
	// PeersOnly refuses every node that is not in Peers. By default, such a node is accepted if it belongs to the same
	// cluster, and is called a learned peer.
	PeersOnly bool
	// LearnedPeersMax limits the number of learned peers, and thus the resources that unconfigured nodes can use. Keep it
	// above the cluster size, because for a joining node every member is a learned peer. Default raft.MembersMax.
	LearnedPeersMax int
	// LearnedIdleTimeout is how long a learned peer without any connection is remembered. Default 30s.
	LearnedIdleTimeout time.Duration

	// Disk is the random ID of the node's data directory, or 0 for none. It is sent in the handshake.
	Disk uint64 `json:",omitempty"`
	// Admit, if not nil, is called for each inbound and outbound handshake, after authentication and before any message.
	// An error refuses the connection with the reason of the RefusedError that it wraps, or else with RefusedDisk. Admit
	// is called concurrently and may block briefly. It must not call the transport.
	Admit func(Handshake) error `json:"-"`
	// ClusterInfo, if not nil, returns this node's cluster information for each handshake. It is called concurrently and
	// must not call the transport. Use Admit to check the peer's cluster information.
	ClusterInfo func() ClusterInfo `json:"-"`

	// QueueMessagesMax limits the queued messages per peer and lane. A higher value drops fewer messages in a stall and
	// uses more memory. Default 4096.
	QueueMessagesMax int
	// QueueBytesMax limits the queued bytes per peer and lane. At least FrameBytesMax. Default 32 MiB.
	QueueBytesMax int
	// FrameBytesMax is the maximum size of a frame, and thus of a message, in either direction. It also applies after
	// decompression. Larger frames are refused before any allocation. At least FrameBytesMin. Default 16 MiB.
	FrameBytesMax int
	// BatchBytesMax is the size at which a sender ends a frame even if more messages are queued. A higher value means
	// fewer writes under load, but delays a frame's first message. Default 128 KiB.
	BatchBytesMax int

	// RoundTripMax is the maximum supported round-trip time to a peer. Timeouts that have no option of their own are
	// multiples of it. A higher value supports slower networks, but lets an unauthenticated or stalled peer hold a
	// connection for longer. At most 10s. Default 1s.
	RoundTripMax time.Duration
	// DialTimeout limits one connection attempt. Default RoundTripMax.
	DialTimeout time.Duration
	// HandshakeTimeout limits the handshake, including TLS. Default twice RoundTripMax.
	HandshakeTimeout time.Duration
	// WriteTimeout limits one write: a peer that reads nothing for this long is disconnected. Default 5s.
	WriteTimeout time.Duration
	// BackoffMin is the pause after the first failed dial. The pause doubles up to BackoffMax. Default 10ms.
	BackoffMin time.Duration
	// BackoffMax is the longest pause between attempts. Keep it below the election timeout, so that a restarted node hears
	// from the leader before it campaigns. Default 100ms.
	BackoffMax time.Duration

	// DeadPeerTimeout is how long a connection may receive nothing before it is closed. Idle lanes are probed four times
	// per timeout, and QUIC may close a connection after 75% of the timeout. Keep it at several times TCP's minimum
	// retransmission timeout of 200ms. With a lower value, a pause or a lost packet causes unnecessary reconnects. With a
	// higher one, messages are sent to a dead peer for longer. Default 1s.
	DeadPeerTimeout time.Duration
	// BodyRateMin is the minimum rate, in bytes per second, at which a partially received frame must arrive. It applies
	// after a grace period of twice RoundTripMax and at least 2s. A slower connection is closed (RefusedSlow), so that a
	// peer cannot tie up memory by trickling data. The timeout of a write is WriteTimeout plus its transfer time at this
	// rate. Lower it for slow links. Default 16 KiB/s.
	BodyRateMin int
	// HandshakesMax limits the pending inbound handshakes; further connections are refused (RefusedConnLimit). Before
	// authentication, each handshake can hold up to 64 KiB of memory for up to HandshakeTimeout. Default 64.
	HandshakesMax int
	// HandshakesPerAddressMax limits the pending handshakes per IP address, so that one host cannot occupy all of them
	// (RefusedAddressConnLimit). Default half of HandshakesMax.
	HandshakesPerAddressMax int
	// ConnectionsPerAddressMax limits all inbound connections per IP address (RefusedAddressConnLimit). TCP uses one per
	// lane, so keep it above three times the number of nodes that share an address. Default 256.
	ConnectionsPerAddressMax int

	// Tuning holds the settings that only some transports support. The others reject them.
	transportkind.Tuning
	// ReceiveWindowBytes is the flow control window of a QUIC stream. It must cover the bandwidth-delay product. A lower
	// value holds less memory for a slow reader. TCP uses the kernel's window. Default 8 MiB.
	ReceiveWindowBytes int

	// Insecure allows plaintext on non-loopback addresses. Anyone who can reach the node can then read and write all data.
	// By default, all addresses must be loopback addresses unless Identity is set.
	Insecure bool `json:",omitempty"`
	// Faults injects faults into this node's links. Nil disables injection at no cost. The in-memory transport ignores it.
	Faults *faults.Links `json:"-"`
	// Identity enables mutual TLS (mTLS). Nil means plaintext, if the transport allows it.
	Identity *identity.Identity `json:"-"`
	// Logger receives lifecycle events; nil discards them.
	Logger *slog.Logger `json:"-"`
}

// Bounds that Options.Validate checks.
const (
	// PreviousMax bounds Previous.
	PreviousMax = 16
	// FrameBytesMin is the lowest valid value of FrameBytesMax.
	FrameBytesMin = 4 << 10
	// FrameBytesLimit is the highest valid value of FrameBytesMax.
	FrameBytesLimit = 64 << 20
	// PeersMax limits a node's configured peers and, separately, its learned peers.
	PeersMax = 1024
	// BackoffLimit bounds BackoffMax.
	BackoffLimit = 10 * time.Second
	// DeadPeerTimeoutMin and DeadPeerTimeoutLimit bound DeadPeerTimeout.
	DeadPeerTimeoutMin   = 20 * time.Millisecond
	DeadPeerTimeoutLimit = time.Minute
	// MachineBytesMax and AddressesBytesMax limit ClusterInfo.Machine and ClusterInfo.Addresses, so that the handshake
	// stays within the length that peers accept.
	MachineBytesMax   = 64
	AddressesBytesMax = 704
	// LeaseLimit is the maximum of ClusterInfo.LeaseMax. A longer announced value is clamped to it.
	LeaseLimit = time.Minute
	// ReceiveWindowBytesMin and ReceiveWindowBytesLimit bound ReceiveWindowBytes.
	ReceiveWindowBytesMin   = 64 << 10
	ReceiveWindowBytesLimit = 256 << 20

	connectionsLimit = 1 << 16 // upper bound for the connection and handshake limits
	bodyRateLimit    = 1 << 30
	roundTripLimit   = 10 * time.Second
)

// Compile-time check that the largest entry fits in a default frame.
const _ = uint(frameBytesDefault - raft.EntryDataBytesMax - FrameBytesMin)

const frameBytesDefault = 16 << 20

// WithDefaults returns a copy in which zero fields have their defaults, except Incarnation, which New sets.
func (o Options) WithDefaults() Options {
	o.Peers = maps.Clone(o.Peers)
	o.Listen = cmp.Or(o.Listen, "127.0.0.1:0")
	o.LearnedPeersMax = cmp.Or(o.LearnedPeersMax, raft.MembersMax)
	o.LearnedIdleTimeout = cmp.Or(o.LearnedIdleTimeout, 30*time.Second)
	o.QueueMessagesMax = cmp.Or(o.QueueMessagesMax, 4096)
	o.FrameBytesMax = cmp.Or(o.FrameBytesMax, frameBytesDefault)
	o.QueueBytesMax = cmp.Or(o.QueueBytesMax, max(32<<20, o.FrameBytesMax))
	o.BatchBytesMax = cmp.Or(o.BatchBytesMax, min(128<<10, max(o.FrameBytesMax, FrameBytesMin)))
	o.RoundTripMax = cmp.Or(o.RoundTripMax, time.Second)
	o.DialTimeout = cmp.Or(o.DialTimeout, o.RoundTripMax)
	o.HandshakeTimeout = cmp.Or(o.HandshakeTimeout, 2*o.RoundTripMax)
	o.WriteTimeout = cmp.Or(o.WriteTimeout, 5*time.Second)
	o.BackoffMin = cmp.Or(o.BackoffMin, 10*time.Millisecond)
	o.BackoffMax = cmp.Or(o.BackoffMax, max(100*time.Millisecond, o.BackoffMin))
	o.DeadPeerTimeout = cmp.Or(o.DeadPeerTimeout, time.Second)
	o.BodyRateMin = cmp.Or(o.BodyRateMin, 16<<10)
	o.HandshakesMax = cmp.Or(o.HandshakesMax, 64)
	o.HandshakesPerAddressMax = cmp.Or(o.HandshakesPerAddressMax, max(1, o.HandshakesMax/2))
	o.ConnectionsPerAddressMax = cmp.Or(o.ConnectionsPerAddressMax, 256)
	o.Tuning = transportkind.WithDefaults(o.Tuning)
	o.ReceiveWindowBytes = cmp.Or(o.ReceiveWindowBytes, 8<<20)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

var clusterName = regexp.MustCompile(`^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*$`)

// ValidateCluster returns an error unless name is a valid cluster name.
func ValidateCluster(name string) error {
	if len(name) > 64 || !clusterName.MatchString(name) {
		return fmt.Errorf("Cluster = %.80q: want 1 to 64 letters, digits, '-', '_' and single '.' inside", name)
	}
	return nil
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	errs := valid.Errors{ValidateCluster(o.Cluster), tuningError(transportkind.CheckBounds(o.Tuning))}
	check := errs.Check
	check(o.Self != raft.None, "Self = 0: want a node id of at least 1")
	check(len(o.Peers) <= PeersMax, "Peers has %d nodes: want at most %d", len(o.Peers), PeersMax)
	check(len(o.Previous) <= PreviousMax, "Previous has %d nonces: want at most %d", len(o.Previous), PreviousMax)
	check(len(o.Advertise) <= raft.AddressBytesMax,
		"Advertise has %d bytes: want at most %d", len(o.Advertise), raft.AddressBytesMax)
	check(o.LearnedPeersMax >= 1 && o.LearnedPeersMax <= PeersMax,
		"LearnedPeersMax = %d: want 1 to %d; PeersOnly for none", o.LearnedPeersMax, PeersMax)
	check(o.LearnedIdleTimeout > 0, "LearnedIdleTimeout = %v: want more than 0", o.LearnedIdleTimeout)
	check(o.QueueMessagesMax >= 1 && o.QueueMessagesMax <= 1<<20,
		"QueueMessagesMax = %d: want 1 to %d", o.QueueMessagesMax, 1<<20)
	check(o.FrameBytesMax >= FrameBytesMin && o.FrameBytesMax <= FrameBytesLimit,
		"FrameBytesMax = %d: want %d to %d", o.FrameBytesMax, FrameBytesMin, FrameBytesLimit)
	check(o.QueueBytesMax >= o.FrameBytesMax,
		"QueueBytesMax = %d: want at least FrameBytesMax = %d", o.QueueBytesMax, o.FrameBytesMax)
	check(o.BatchBytesMax >= 1 && o.BatchBytesMax <= o.FrameBytesMax,
		"BatchBytesMax = %d: want 1 to FrameBytesMax = %d", o.BatchBytesMax, o.FrameBytesMax)
	check(o.RoundTripMax > 0 && o.RoundTripMax <= roundTripLimit,
		"RoundTripMax = %v: want more than 0 and at most %v", o.RoundTripMax, roundTripLimit)
	check(o.DialTimeout > 0, "DialTimeout = %v: want more than 0", o.DialTimeout)
	check(o.HandshakeTimeout > 0, "HandshakeTimeout = %v: want more than 0", o.HandshakeTimeout)
	check(o.WriteTimeout > 0, "WriteTimeout = %v: want more than 0", o.WriteTimeout)
	check(o.BackoffMin > 0, "BackoffMin = %v: want more than 0", o.BackoffMin)
	check(o.BackoffMax >= o.BackoffMin && o.BackoffMax <= BackoffLimit,
		"BackoffMax = %v: want BackoffMin = %v to %v", o.BackoffMax, o.BackoffMin, BackoffLimit)
	o.validateLimits(check)

	if o.Identity != nil {
		check(o.Identity.Cluster() == o.Cluster && o.Identity.Node() == o.Self,
			"Identity belongs to node %d of cluster %q: want node %d of cluster %q",
			o.Identity.Node(), o.Identity.Cluster(), o.Self, o.Cluster)
	}
	return errs.Err()
}

// validateLimits checks the limits on slow, dead and excess connections, and the receive window.
func (o Options) validateLimits(check func(ok bool, format string, args ...any)) {
	check(o.DeadPeerTimeout >= DeadPeerTimeoutMin && o.DeadPeerTimeout <= DeadPeerTimeoutLimit,
		"DeadPeerTimeout = %v: want %v to %v", o.DeadPeerTimeout, DeadPeerTimeoutMin, DeadPeerTimeoutLimit)
	check(o.BodyRateMin >= 1 && o.BodyRateMin <= bodyRateLimit,
		"BodyRateMin = %d: want 1 to %d", o.BodyRateMin, bodyRateLimit)
	check(o.HandshakesMax >= 1 && o.HandshakesMax <= connectionsLimit,
		"HandshakesMax = %d: want 1 to %d", o.HandshakesMax, connectionsLimit)
	check(o.HandshakesPerAddressMax >= 1 && o.HandshakesPerAddressMax <= o.HandshakesMax,
		"HandshakesPerAddressMax = %d: want 1 to HandshakesMax = %d", o.HandshakesPerAddressMax, o.HandshakesMax)
	check(o.ConnectionsPerAddressMax >= o.HandshakesPerAddressMax && o.ConnectionsPerAddressMax <= connectionsLimit,
		"ConnectionsPerAddressMax = %d: want HandshakesPerAddressMax = %d to %d",
		o.ConnectionsPerAddressMax, o.HandshakesPerAddressMax, connectionsLimit)
	check(o.ReceiveWindowBytes >= ReceiveWindowBytesMin && o.ReceiveWindowBytes <= ReceiveWindowBytesLimit,
		"ReceiveWindowBytes = %d: want %d to %d", o.ReceiveWindowBytes, ReceiveWindowBytesMin, ReceiveWindowBytesLimit)
}

// CheckSupport returns an error if the tuning has a setting that the named transport would ignore.
func (o Options) CheckSupport(transport string) error {
	return tuningError(transportkind.Named(transport).CheckSupport(o.Tuning))
}

func tuningError(violations transportkind.Violations) error {
	var errs valid.Errors
	for _, v := range violations {
		errs.Check(false, "%s = %s: want %s", v.Field, v.Value, v.Want)
	}
	return errs.Err()
}
