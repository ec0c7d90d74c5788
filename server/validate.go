package server

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/transport"
)

// Bounds that Validate checks.
const (
	nodesMax        = 15
	tickMin         = time.Millisecond
	tickMax         = time.Second
	electionLimit   = time.Minute
	requestTimeMax  = 10 * time.Minute
	connectionsMax  = 1 << 16
	inflightMax     = 1 << 20
	keyBytesLimit   = 64 << 10
	valueBytesLimit = raft.EntryDataBytesMax / 2
	keysLimit       = 1 << 14
	diskReserveMin  = ByteLimit(1 << 20)

	unreadBytesMin      = ByteLimit(64 << 10)
	unreadBytesLimit    = ByteLimit(1 << 30)
	unreadBytesAllLimit = ByteLimit(1 << 34)
	// deadPeerDefaultMin is the lower bound on the default dead_peer_timeout. The kernel retransmits a TCP segment after
	// 200 ms at the earliest, so with a timeout below 400 ms, one lost packet looks like a dead peer.
	deadPeerDefaultMin = 500 * time.Millisecond
	// messageBytesLimit ensures that a message fits in the transport's default frame, as does a message with a single
	// entry of maximum size. A larger message would be dropped on every attempt.
	messageBytesLimit = raft.EntryDataBytesMax
)

// A SET with the largest key and value must fit in an entry, including its framing.
const _ = uint(raft.EntryDataBytesMax - valueBytesLimit - keyBytesLimit - 1<<10)

// Validate returns all validation errors, each with the field, its value and the bound. Call [Config.WithDefaults]
// first.
func (c Config) Validate() error {
	var f valid.Faults
	if err := transport.ValidateCluster(c.Cluster); err != nil {
		f.Check(false, "cluster: %q, want 1 to 64 letters, digits, '-', '_' and single '.' inside", c.Cluster)
	}
	f.Check(c.Node != raft.None, "node: 0, want at least 1")
	f.Check(c.DataDir != "", "data_dir: empty, want a directory")
	c.checkPeers(&f)
	c.checkListen(&f)
	c.checkParts(&f)
	c.checkTransport(&f)
	c.checkTimes(&f)
	f.Check(c.DiskReserve == BytesOff || c.DiskReserve >= diskReserveMin,
		"disk_reserve: %v, want at least %v, or off", c.DiskReserve, diskReserveMin)
	f.Check(c.LogBytesMax >= BytesOff, "log_bytes_max: %v, want more than 0, or off", c.LogBytesMax)
	f.Check(c.WALPrimeBytes >= storage.WALPrimeOff && c.WALPrimeBytes <= storage.WALPrimeBytesMax,
		"wal_prime_bytes: %d, want 1 to %d, or -1 for none", c.WALPrimeBytes, storage.WALPrimeBytesMax)
	f.Check(c.TraceOneIn >= replica.TraceOff, "trace_one_in: %d, want at least 1, or -1 for none", c.TraceOneIn)
	c.Client.check(&f)
	f.Check(c.EnableFaults || len(c.DiskFaults) == 0, "disk_faults: %d rules, want none unless enable_faults",
		len(c.DiskFaults))
	if err := faultfs.Validate(c.DiskFaults); err != nil {
		f.Check(false, "disk_faults: %w", err)
	}
	c.checkLinkFaults(&f)
	f.Check(c.Raft.MessageBytesMax <= messageBytesLimit,
		"raft.message_bytes_max: %d, want at most %d", c.Raft.MessageBytesMax, messageBytesLimit)
	f.Check(c.Raft.SnapshotChunkBytes <= messageBytesLimit,
		"raft.snapshot_chunk_bytes: %d, want at most %d", c.Raft.SnapshotChunkBytes, messageBytesLimit)
	if len(f) == 0 {
		if err := c.core().WithDefaults().Validate(); err != nil {
			f.Check(false, "raft: %w", err)
		}
	}
	return f.Err()
}

func (c Config) checkPeers(f *valid.Faults) {
	minimum, maximum := 1, nodesMax
	if c.Join {
		minimum, maximum = 0, raft.MembersMax
	}
	f.Check(len(c.Peers) >= minimum && len(c.Peers) <= maximum, "peers: %d nodes, want %d to %d", len(c.Peers), minimum,
		maximum)
	if _, ok := c.Peers[c.Node]; !ok && c.Node != raft.None && len(c.Peers) > 0 && !c.Join {
		f.Check(false, "node: %d is not one of the peers %v; to join them, set join", c.Node, sortedIDs(c.Peers))
	}
	f.Check(!c.Join || c.PeerListen != "" || c.Transport == TransportMem,
		"peer_listen: empty, want host:port when join is set and peers have no node %d", c.Node)
	seen := map[string]string{}
	for _, id := range sortedIDs(c.Peers) {
		p := c.Peers[id]
		f.Check(id != raft.None, "peers: node 0, want at least 1")
		for _, a := range p.addresses() {
			field, address := fmt.Sprintf("peers.%d.%s", id, a.kind), *a.address
			if address == "" {
				f.Check(a.kind != "peer" || c.Transport == TransportMem, "%s: empty, want host:port", field)
				continue
			}
			if err := checkAddress(address); err != nil {
				f.Check(false, "%s: %q, %w", field, address, err)
				continue
			}
			other, taken := seen[address]
			f.Check(!taken || strings.HasSuffix(address, ":0"), "%s: %q is also %s", field, address, other)
			seen[address] = field
		}
	}
}

func (c Config) checkListen(f *valid.Faults) {
	encrypted := c.Transport == TransportTLS || c.Transport == TransportQUIC
	for _, l := range []struct {
		field, address string
		anywhere       bool
	}{
		{"peer_listen", c.PeerListen, encrypted || c.Insecure},
		{"client_listen", c.ClientListen, c.Insecure}, {"admin_listen", c.AdminListen, c.Insecure && !c.EnableFaults},
	} {
		check := checkLoopback
		if l.anywhere {
			check = checkAddress
		}
		if err := check(l.address); l.address != "" && err != nil {
			f.Check(false, "%s: %q, %w", l.field, l.address, err)
		}
	}
}

func (c Config) checkParts(f *valid.Faults) {
	valid.OneOf(f, "transport", c.Transport, TransportTCP, TransportTLS, TransportQUIC, TransportMem)
	valid.OneOf(f, "log_storage", c.LogStorage, StoragePebble, StorageSegments, StorageMem)
	if c.OpenMachine != nil {
		c.checkOwnMachine(f)
	} else {
		valid.OneOf(f, "machine", c.Machine, MachinePebble, MachineMem, MachineNull)
	}
	valid.OneOf(f, "sync", c.Sync, storage.SyncFsync, storage.SyncNone)
	valid.OneOf(f, "reads", c.Reads, ReadsIndex, ReadsLog, ReadsLease)
	switch c.Transport {
	case TransportTLS, TransportQUIC:
		f.Check(c.TLSDir != "", "tls_dir: empty, want a certificate directory when transport is %s", c.Transport)
	case TransportMem:
		f.Check(c.PeerTransport != nil, "transport: mem works within one process only")
	}
	f.Check(c.LogStorage != StorageMem || c.Machine != MachinePebble,
		"machine: pebble needs a durable log, want mem or null with log_storage mem")
}

// checkTransport rejects settings that the selected transport does not support, instead of ignoring them.
func (c Config) checkTransport(f *valid.Faults) {
	overTCP := c.Transport == TransportTCP || c.Transport == TransportTLS
	f.Check(c.Congestion == "" || overTCP,
		"congestion: %q, want none unless transport is tcp or tls: quic has its own", c.Congestion)
	if c.PeerListener != nil {
		_, bound := c.PeerListener.(*net.TCPListener)
		f.Check(bound && overTCP, "peer_listen: a %T with transport %s, want a *net.TCPListener with tcp or tls",
			c.PeerListener, c.Transport)
		f.Check(c.Congestion == "", "congestion: %q, want none with PeerListener, which has its own", c.Congestion)
	}
	f.Check(c.AppendStreams == 0 || c.AppendStreams >= 1 && c.AppendStreams <= transport.AppendStreamsMax,
		"append_streams: %d, want 1 to %d", c.AppendStreams, transport.AppendStreamsMax)
	f.Check(c.AppendStreams <= 1 || c.Transport == TransportQUIC,
		"append_streams: %d, want 1 unless transport is quic", c.AppendStreams)
	f.Check(!c.HeartbeatDatagrams || c.Transport == TransportQUIC,
		"heartbeat_datagrams: true, want false unless transport is quic")
	if c.Transport != TransportMem {
		f.Check(c.DeadPeerTimeout >= transport.DeadPeerTimeoutMin && c.DeadPeerTimeout <= transport.DeadPeerTimeoutLimit,
			"dead_peer_timeout: %v, want %v to %v",
			c.DeadPeerTimeout, transport.DeadPeerTimeoutMin, transport.DeadPeerTimeoutLimit)
	}
}

func (c Config) checkTimes(f *valid.Faults) {
	f.Check(c.TickInterval >= tickMin && c.TickInterval <= tickMax,
		"tick_interval: %v, want %v to %v", c.TickInterval, tickMin, tickMax)
	f.Check(c.DiskStallMax == StallOff || time.Duration(c.DiskStallMax) >= c.TickInterval,
		"disk_stall_max: %v, want at least tick_interval %v, or off", c.DiskStallMax, c.TickInterval)
	f.Check(c.Heartbeat > 0, "heartbeat: %v, want more than 0", c.Heartbeat)
	whose := ""
	if c.ElectionMin == DefaultElectionMin {
		whose = " (the default): raise election_min too"
	}
	f.Check(c.Heartbeat < c.ElectionMin, "heartbeat: %v, want less than election_min %v%s",
		c.Heartbeat, c.ElectionMin, whose)
	f.Check(c.ElectionMin > 0, "election_min: %v, want more than 0", c.ElectionMin)
	f.Check(c.ElectionMax >= c.ElectionMin && c.ElectionMax <= electionLimit,
		"election_max: %v, want election_min %v to %v", c.ElectionMax, c.ElectionMin, electionLimit)
	f.Check(c.Lease == 0 || c.Reads == ReadsLease, "lease: %v, want none unless reads is lease", c.Lease)
	if c.Reads == ReadsLease && c.TickInterval > 0 { // followers round the election timeout to ticks
		maximum := c.leaseMax()
		f.Check(c.Lease > 0 && c.Lease <= maximum,
			"lease: %v, want more than 0 and at most %v (election_min, rounded to ticks, minus two ticks)", c.Lease, maximum)
	}
	f.Check(c.TickInterval <= 0 || c.Heartbeat <= 0 || c.Heartbeat >= c.TickInterval,
		"heartbeat: %v, want at least tick_interval %v", c.Heartbeat, c.TickInterval)
}

func (l ClientLimits) check(f *valid.Faults) {
	f.Between("client.connections_max", l.ConnectionsMax, 1, connectionsMax)
	f.Between("client.inflight_requests_max", l.InflightRequestsMax, 1, inflightMax)
	f.Between("client.inflight_bytes_max", l.InflightBytesMax, 1, 1<<30)
	f.Between("client.inflight_bytes_all_max", l.InflightBytesAllMax, l.InflightBytesMax, 1<<34)
	f.Check(l.UnreadBytesMax >= unreadBytesMin && l.UnreadBytesMax <= unreadBytesLimit,
		"client.unread_bytes_max: %v, want %v to %v", l.UnreadBytesMax, unreadBytesMin, unreadBytesLimit)
	f.Check(l.UnreadBytesAllMax >= l.UnreadBytesMax && l.UnreadBytesAllMax <= unreadBytesAllLimit,
		"client.unread_bytes_all_max: %v, want client.unread_bytes_max %v to %v",
		l.UnreadBytesAllMax, l.UnreadBytesMax, unreadBytesAllLimit)
	f.Between("client.key_bytes_max", l.KeyBytesMax, 1, keyBytesLimit)
	f.Between("client.value_bytes_max", l.ValueBytesMax, 1, valueBytesLimit)
	f.Between("client.keys_max", l.KeysMax, 1, keysLimit)
	f.Check(l.RequestTimeout > 0 && l.RequestTimeout <= requestTimeMax,
		"client.request_timeout: %v, want more than 0 and at most %v", l.RequestTimeout, requestTimeMax)
}

func sortedIDs[V any](m map[raft.NodeID]V) []raft.NodeID { return slices.Sorted(maps.Keys(m)) }
