package server

import (
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/transport"
	"github.com/raftmark/raftmark/transport/transportkind"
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
	var errs valid.Errors
	if err := transport.ValidateCluster(c.Cluster); err != nil {
		errs.Check(false, "cluster: %q, want 1 to 64 letters, digits, '-', '_' and single '.' inside", c.Cluster)
	}

	errs.Check(c.Node != raft.None, "node: 0, want at least 1")
	errs.Check(c.DataDir != "", "data_dir: empty, want a directory")
	errs.Check(!mistypedPath.MatchString(c.DataDir),
		"data_dir: %q, want a plain path: raftmark expands neither ~ nor variables, and keeps typographic quotes", c.DataDir)
	c.checkPeers(&errs)
	c.checkListen(&errs)
	c.checkPortSecurity(&errs)
	c.checkParts(&errs)
	c.checkTransport(&errs)
	c.checkTimes(&errs)
	errs.Check(c.DiskReserve == BytesOff || c.DiskReserve >= diskReserveMin,
		"disk_reserve: %v, want at least %v, or off", c.DiskReserve, diskReserveMin)
	errs.Check(c.LogBytesMax >= BytesOff, "log_bytes_max: %v, want more than 0, or off", c.LogBytesMax)
	errs.Check(c.WALPrimeBytes >= storage.WALPrimeOff && c.WALPrimeBytes <= storage.WALPrimeBytesMax,
		"wal_prime_bytes: %d, want 1 to %d, or -1 for none", c.WALPrimeBytes, storage.WALPrimeBytesMax)

	checkSize := func(key string, size, minimum, maximum ByteLimit) {
		errs.Check(size >= minimum && size <= maximum, "%s: %v, want %v to %v", key, size, minimum, maximum)
	}
	checkSize("state_cache_bytes", c.StateCacheBytes, stateCacheFlushes*kv.MemTableBytesMin,
		stateCacheFlushes*kv.MemTableBytesMax)
	checkSize("block_cache_bytes", c.BlockCacheBytes, kv.CacheBytesMin, kv.CacheBytesMax)
	errs.Check(c.TraceOneIn >= replica.TraceOff, "trace_one_in: %d, want at least 1, or -1 for none", c.TraceOneIn)
	c.Client.check(&errs)
	errs.Check(c.EnableFaults || len(c.DiskFaults) == 0, "disk_faults: %d rules, want none unless enable_faults",
		len(c.DiskFaults))

	if err := faultfs.Validate(c.DiskFaults); err != nil {
		errs.Check(false, "disk_faults: %w", err)
	}

	c.checkLinkFaults(&errs)
	c.checkEarlyElections(&errs)
	errs.Check(c.Raft.MessageBytesMax <= messageBytesLimit,
		"raft.message_bytes_max: %d, want at most %d", c.Raft.MessageBytesMax, messageBytesLimit)
	errs.Check(c.Raft.SnapshotChunkBytes <= messageBytesLimit,
		"raft.snapshot_chunk_bytes: %d, want at most %d", c.Raft.SnapshotChunkBytes, messageBytesLimit)

	if len(errs) == 0 {
		if err := c.core().WithDefaults().Validate(); err != nil {
			errs.Check(false, "raft: %w", err)
		}
	}
	return errs.Err()
}

// checkEarlyElections repeats a rule of the core with the keys of the settings.
func (c Config) checkEarlyElections(errs *valid.Errors) {
	const want = "want false with reads: lease, raft.no_pre_vote or raft.no_check_quorum"
	if !c.allowsEarlyElections() {
		errs.Check(c.Raft.DisconnectHints == nil || !*c.Raft.DisconnectHints, "raft.disconnect_hints: true, %s", want)
		errs.Check(!c.Raft.AdaptiveTimeout, "raft.adaptive_timeout: true, %s", want)
	}
}

// allowsEarlyElections reports whether a follower may give up on its leader before the election timeout.
func (c Config) allowsEarlyElections() bool {
	return !c.Raft.NoPreVote && !c.Raft.NoCheckQuorum && c.Reads != ReadsLease
}

func (c Config) checkPeers(errs *valid.Errors) {
	minimum := 1
	maximum := nodesMax
	if c.Join {
		minimum = 0
		maximum = raft.MembersMax
	}

	errs.Check(len(c.Peers) >= minimum && len(c.Peers) <= maximum, "peers: %d nodes, want %d to %d", len(c.Peers), minimum,
		maximum)
	if _, ok := c.Peers[c.Node]; !ok && c.Node != raft.None && len(c.Peers) > 0 && !c.Join {
		errs.Check(false, "node: %d is not one of the peers %v; to join them, set join", c.Node, sortedIDs(c.Peers))
	}

	errs.Check(!c.Join || c.PeerListen != "" || c.Transport == TransportMem,
		"peer_listen: empty, want host:port when join is set and peers have no node %d", c.Node)
	seen := map[string]string{}
	for _, id := range sortedIDs(c.Peers) {
		p := c.Peers[id]
		errs.Check(id != raft.None, "peers: node 0, want at least 1")
		for _, a := range p.addresses() {
			field := fmt.Sprintf("peers.%d.%s", id, a.kind)
			address := *a.address
			if address == "" {
				errs.Check(a.kind != "peer" || c.Transport == TransportMem, "%s: empty, want host:port", field)
				continue
			}
			if err := checkAddress(address); err != nil {
				errs.Check(false, "%s: %q, %w", field, address, err)
				continue
			}
			other, taken := seen[address]
			errs.Check(!taken || strings.HasSuffix(address, ":0"), "%s: %q is also %s", field, address, other)
			seen[address] = field
		}
	}
}

func (c Config) checkListen(errs *valid.Errors) {
	encrypted := transportkind.Named(c.Transport).Encrypted
	for _, l := range []struct {
		field, address string
		anywhere       bool
	}{
		{"peer_listen", c.PeerListen, encrypted || c.Insecure},
		{"client_listen", c.ClientListen, c.clientSecurity().protected() || c.Insecure},
		{"admin_listen", c.AdminListen, (c.adminSecurity().protected() || c.Insecure) && !c.EnableFaults},
	} {
		check := checkLoopback
		if l.anywhere {
			check = checkAddress
		}
		if err := check(l.address); l.address != "" && err != nil {
			errs.Check(false, "%s: %q, %w", l.field, l.address, err)
		}
	}
}

func (c Config) checkParts(errs *valid.Errors) {
	valid.OneOf(errs, "transport", c.Transport, transportkind.All()...)
	valid.OneOf(errs, "log_storage", c.LogStorage, StoragePebble, StorageSegments, StorageMem)
	if c.OpenMachine != nil {
		c.checkOwnMachine(errs)
	} else {
		valid.OneOf(errs, "machine", c.Machine, MachinePebble, MachineMem, MachineNull)
	}

	valid.OneOf(errs, "sync", c.Sync, storage.SyncFsync, storage.SyncNone)
	valid.OneOf(errs, "reads", c.Reads, ReadsIndex, ReadsLog, ReadsLease)
	errs.Check(c.TLSDir != "" || !transportkind.Named(c.Transport).Encrypted,
		"tls_dir: empty, want a certificate directory when transport is %s", c.Transport)
	errs.Check(c.PeerTransport != nil || c.Transport != TransportMem, "transport: mem works within one process only")

	errs.Check(c.LogStorage != StorageMem || c.Machine != MachinePebble,
		"machine: pebble needs a durable log, want mem or null with log_storage mem")
}

// checkTransport rejects settings that the selected transport does not support, instead of ignoring them.
func (c Config) checkTransport(errs *valid.Errors) {
	kind := transportkind.Named(c.Transport)
	for _, v := range slices.Concat(transportkind.CheckBounds(c.Tuning), kind.CheckSupport(c.Tuning)) {
		errs.Check(false, "%s: %s, want %s", v.Key, v.Value, v.Want)
	}

	if c.PeerListener != nil {
		_, bound := c.PeerListener.(*net.TCPListener)
		errs.Check(bound && kind.Network == transportkind.OverTCP,
			"peer_listen: a %T with transport %s, want a *net.TCPListener with %s",
			c.PeerListener, c.Transport, transportkind.OverTCP.Transports().Or())
		errs.Check(c.Congestion == "", "congestion: %q, want none with PeerListener, which has its own", c.Congestion)
	}

	if c.Transport != TransportMem {
		errs.Check(c.DeadPeerTimeout >= transport.DeadPeerTimeoutMin && c.DeadPeerTimeout <= transport.DeadPeerTimeoutLimit,
			"dead_peer_timeout: %v, want %v to %v",
			c.DeadPeerTimeout, transport.DeadPeerTimeoutMin, transport.DeadPeerTimeoutLimit)
	}
}

func (c Config) checkTimes(errs *valid.Errors) {
	errs.Check(c.TickInterval >= tickMin && c.TickInterval <= tickMax,
		"tick_interval: %v, want %v to %v", c.TickInterval, tickMin, tickMax)
	errs.Check(c.DiskStallMax == StallOff || time.Duration(c.DiskStallMax) >= c.TickInterval,
		"disk_stall_max: %v, want at least tick_interval %v, or off", c.DiskStallMax, c.TickInterval)
	errs.Check(c.Heartbeat > 0, "heartbeat: %v, want more than 0", c.Heartbeat)

	whose := ""
	if c.ElectionMin == DefaultElectionMin {
		whose = " (the default): raise election_min too"
	}

	errs.Check(c.Heartbeat < c.ElectionMin, "heartbeat: %v, want less than election_min %v%s",
		c.Heartbeat, c.ElectionMin, whose)
	errs.Check(c.ElectionMin > 0, "election_min: %v, want more than 0", c.ElectionMin)
	errs.Check(c.ElectionMax >= c.ElectionMin && c.ElectionMax <= electionLimit,
		"election_max: %v, want election_min %v to %v", c.ElectionMax, c.ElectionMin, electionLimit)
	errs.Check(c.Lease == 0 || c.Reads == ReadsLease, "lease: %v, want none unless reads is lease", c.Lease)

	if c.Reads == ReadsLease && c.TickInterval > 0 { // followers round the election timeout to ticks
		maximum := c.leaseMax()
		errs.Check(c.Lease > 0 && c.Lease <= maximum,
			"lease: %v, want more than 0 and at most %v (election_min, rounded to ticks, minus two ticks)", c.Lease, maximum)
	}

	errs.Check(c.TickInterval <= 0 || c.Heartbeat <= 0 || c.Heartbeat >= c.TickInterval,
		"heartbeat: %v, want at least tick_interval %v", c.Heartbeat, c.TickInterval)
}

func (l ClientLimits) check(errs *valid.Errors) {
	errs.Between("client.connections_max", l.ConnectionsMax, 1, connectionsMax)
	errs.Between("client.inflight_requests_max", l.InflightRequestsMax, 1, inflightMax)
	errs.Between("client.inflight_bytes_max", l.InflightBytesMax, 1, 1<<30)
	errs.Between("client.inflight_bytes_all_max", l.InflightBytesAllMax, l.InflightBytesMax, 1<<34)
	errs.Check(l.UnreadBytesMax >= unreadBytesMin && l.UnreadBytesMax <= unreadBytesLimit,
		"client.unread_bytes_max: %v, want %v to %v", l.UnreadBytesMax, unreadBytesMin, unreadBytesLimit)
	errs.Check(l.UnreadBytesAllMax >= l.UnreadBytesMax && l.UnreadBytesAllMax <= unreadBytesAllLimit,
		"client.unread_bytes_all_max: %v, want client.unread_bytes_max %v to %v",
		l.UnreadBytesAllMax, l.UnreadBytesMax, unreadBytesAllLimit)
	errs.Between("client.key_bytes_max", l.KeyBytesMax, 1, keyBytesLimit)
	errs.Between("client.value_bytes_max", l.ValueBytesMax, 1, valueBytesLimit)
	errs.Between("client.keys_max", l.KeysMax, 1, keysLimit)
	errs.Check(l.RequestTimeout > 0 && l.RequestTimeout <= requestTimeMax,
		"client.request_timeout: %v, want more than 0 and at most %v", l.RequestTimeout, requestTimeMax)
}

func sortedIDs[V any](m map[raft.NodeID]V) []raft.NodeID { return slices.Sorted(maps.Keys(m)) }

// mistypedPath matches a path that a shell would expand, or that was pasted from a web page. A node would create it.
var mistypedPath = regexp.MustCompile(`^[~$“„‘]|\x{a0}$`)
