package server

import (
	"cmp"
	"log/slog"
	"maps"
	"net"
	"time"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/faultfs"
	"github.com/raftmark/raftmark/transport"
	linkfaults "github.com/raftmark/raftmark/transport/faults"
	"github.com/raftmark/raftmark/transport/transportkind"
)

// Values of [Config.Transport], [Config.LogStorage], [Config.Machine] and [Config.Reads].
const (
	TransportTCP  = "tcp"
	TransportTLS  = "tls"
	TransportQUIC = "quic"
	// TransportMem connects nodes in one process. It needs [Config.PeerTransport].
	TransportMem = "mem"

	StoragePebble   = "pebble"
	StorageSegments = "segments"
	StorageMem      = "mem"

	MachinePebble = "pebble"
	MachineMem    = "mem"
	MachineNull   = "null"

	// ReadsIndex serves GET, MGET and EXISTS from the leader's state machine, after a heartbeat round has confirmed its
	// leadership (ReadIndex, thesis §6.4).
	ReadsIndex = "index"
	// ReadsLog sends reads through the log, like writes.
	ReadsLog = "log"
	// ReadsLease skips the heartbeat round if a quorum confirmed the leader within [Config.Lease]. It relies on bounded
	// clock drift.
	ReadsLease = "lease"
)

// Defaults of [Config].
const (
	DefaultCluster      = "raftmark"
	DefaultHeartbeat    = 50 * time.Millisecond
	DefaultElectionMin  = 150 * time.Millisecond
	DefaultTickInterval = 5 * time.Millisecond
	DefaultDiskStallMax = StallLimit(time.Second)
	DefaultDiskReserve  = ByteLimit(256 << 20)
	DefaultKeyBytesMax  = 1 << 10
	DefaultValueMax     = 1 << 20
	DefaultKeysMax      = 512
)

// Peer holds the addresses of one node, each as host:port.
type Peer struct {
	// Peer is the address that other nodes connect to. Required.
	Peer string `yaml:"peer" json:"peer"`
	// Client is the address for Redis clients. Followers redirect clients to it while this node is the leader. Default:
	// none.
	Client string `yaml:"client,omitempty" json:"client,omitempty"`
	// Admin is the HTTP address for status, metrics and administration. Default: none.
	Admin string `yaml:"admin,omitempty" json:"admin,omitempty"`
	// Priority is the initial election priority, 0 to 255. A node waits one more election timeout before it campaigns
	// for each higher priority in the cluster, and leadership returns to the highest. Change it later with raftmark ctl
	// members priority. Default: 0.
	Priority uint8 `yaml:"priority,omitempty" json:"priority,omitempty"`
}

// Config is the configuration of one node. A zero field selects its default.
//
// The field comments are the source of docs/reference/node-settings.md and of "raftmark list keys". The tag "role"
// tells a benchmark how to treat a setting, or all settings of a section:
//
//	tested     a comparison names a difference, and each value has its own trend
//	condition  results with different values are not comparable
//	instance   the value belongs to one node or one run, so a result omits it from the settings that nodes report
type Config struct {
	// Cluster is the name of the cluster. The node refuses peers and data directories with another name. Default:
	// raftmark.
	Cluster string `yaml:"cluster" json:"cluster" role:"instance"`
	// Node is the ID of this node. It must be listed in [Config.Peers] unless [Config.Join] is set. IDs are never
	// reused: a node that lost its data directory joins under a new ID. Required.
	Node raft.NodeID `yaml:"node" json:"node" role:"instance"`
	// DataDir is the data directory. If it is missing, it is created with mode 0700. Required.
	DataDir string `yaml:"data_dir" json:"data_dir" role:"instance"`
	// AdoptCopiedDir accepts a data directory that was copied or moved. This is safe only if the original is never
	// used again. Set it for one start only, because it disables the check. Default: false.
	AdoptCopiedDir bool `yaml:"adopt_copied_folder,omitempty" json:"adopt_copied_folder,omitempty" role:"tested"`
	// Peers are the initial members by node ID, including this node. All initial members need the same list. After the
	// first start, the log decides the membership, but an address given here still overrides the one in the log.
	// Required unless [Config.Join] is set.
	Peers map[raft.NodeID]Peer `yaml:"peers,omitempty" json:"peers,omitempty" role:"instance"`
	// Join makes the node wait until raftmark ctl members add adds it to a running cluster. It learns the membership
	// from the leader. Default: false.
	Join bool `yaml:"join,omitempty" json:"join,omitempty" role:"instance"`

	// PeerListen is the listen address for other nodes. With the tcp transport, it must be a loopback address unless
	// [Config.Insecure] is set. The node advertises its own entry in [Config.Peers], or else this address. Default:
	// this node's peer address in [Config.Peers].
	PeerListen string `yaml:"peer_listen,omitempty" json:"peer_listen" role:"instance"`
	// ClientListen is the listen address for Redis clients. It must be a loopback address, unless the port has TLS and a
	// password or [Config.Insecure] is set. Default: no client port.
	ClientListen string `yaml:"client_listen,omitempty" json:"client_listen" role:"instance"`
	// AdminListen is the listen address of the admin port. It must be a loopback address, unless the port has TLS and a
	// token or [Config.Insecure] is set, and always with [Config.EnableFaults]. Default: no admin port.
	AdminListen string `yaml:"admin_listen,omitempty" json:"admin_listen" role:"instance"`
	// Insecure allows plaintext or unauthenticated ports on non-loopback addresses: the tcp transport, the client port
	// and the admin port. Anyone who can reach or intercept such a port can read and change all data. The node lists the
	// exposed ports at startup and in /status. Default: false.
	Insecure bool `yaml:"insecure,omitempty" json:"insecure,omitempty" role:"tested"`

	// ClientTLS serves the client port over TLS, with [Config.ClientCertFile] or else the node's certificate from
	// [Config.TLSDir]. Default: false.
	ClientTLS bool `yaml:"client_tls,omitempty" json:"client_tls,omitempty" role:"tested"`
	// ClientCertFile is a PEM file with an ordinary server certificate for the client port, followed by any
	// intermediates. The node reloads the file when it changes. Default: the node's certificate.
	ClientCertFile string `yaml:"client_cert_file,omitempty" json:"client_cert_file,omitempty" role:"tested"`
	// ClientKeyFile is a PEM file with the unencrypted RSA, ECDSA or Ed25519 key of [Config.ClientCertFile]. Default:
	// the node's key.
	ClientKeyFile string `yaml:"client_key_file,omitempty" json:"client_key_file,omitempty" role:"tested"`
	// PasswordFile is a file with the passwords of the client port, one per line. The node accepts each of them,
	// skips lines that are not secrets, and reloads the file when it changes. Default: no password.
	PasswordFile string `yaml:"password_file,omitempty" json:"password_file,omitempty" role:"instance"`
	// PasswordEnv is the name of an environment variable to use instead of [Config.PasswordFile]. Default: no variable.
	PasswordEnv string `yaml:"password_env,omitempty" json:"password_env,omitempty" role:"tested"`
	// AdminTLS serves the admin port over TLS, with [Config.AdminCertFile] or else the node's certificate from
	// [Config.TLSDir]. Default: false.
	AdminTLS bool `yaml:"admin_tls,omitempty" json:"admin_tls,omitempty" role:"tested"`
	// AdminCertFile is like [Config.ClientCertFile], for the admin port. Default: the node's certificate.
	AdminCertFile string `yaml:"admin_cert_file,omitempty" json:"admin_cert_file,omitempty" role:"tested"`
	// AdminKeyFile is a PEM file with the key of [Config.AdminCertFile]. Default: the node's key.
	AdminKeyFile string `yaml:"admin_key_file,omitempty" json:"admin_key_file,omitempty" role:"tested"`
	// AdminTokenFile is a file with the bearer tokens of the admin port, in the format of [Config.PasswordFile]. Only
	// /healthz, /readyz and /metrics need no token. Default: no token.
	AdminTokenFile string `yaml:"admin_token_file,omitempty" json:"admin_token_file,omitempty" role:"instance"`
	// AdminTokenEnv is the name of an environment variable to use instead of [Config.AdminTokenFile]. Default: no
	// variable.
	AdminTokenEnv string `yaml:"admin_token_env,omitempty" json:"admin_token_env,omitempty" role:"tested"`
	// AdminHosts are further names that an admin port without a token accepts in the Host and Origin headers, such as
	// the name of a proxy. Default: only IP addresses, the host's own names and the members' names.
	AdminHosts []string `yaml:"admin_hosts,omitempty" json:"admin_hosts,omitempty" role:"tested"`

	// Transport is the transport between nodes: tcp (plaintext), tls (mTLS), quic, or mem (within one process).
	// Default: tcp.
	Transport string `yaml:"transport" json:"transport" choice:"lower" role:"tested"`
	// TLSDir is the directory with this node's certificate and key, from raftmark certs or from your own CA. The node
	// reloads the files when they change. Required with tls and quic, and for a port with TLS that has no certificate
	// of its own.
	TLSDir string `yaml:"tls_dir,omitempty" json:"tls_dir,omitempty" role:"instance"`
	// DeadPeerTimeout is how long a peer connection may be silent before the node closes it. Idle connections are
	// probed four times per timeout. A lower value detects a lost peer sooner, but causes reconnects after a pause or a
	// lost packet, which TCP retransmits after 200ms at the earliest. Default: twice [Config.ElectionMin], between
	// 500ms and 1m.
	DeadPeerTimeout time.Duration `yaml:"dead_peer_timeout,omitempty" json:"dead_peer_timeout_ns,omitempty" role:"tested"`
	// Tuning holds the settings that only some transports support.
	transportkind.Tuning `yaml:",inline" role:"tested"`
	// LogStorage is the storage engine of the Raft log: pebble, segments (append-only files), or mem (not durable, for
	// benchmarks only). The node refuses a data directory with another engine's log. Default: pebble.
	LogStorage string `yaml:"log_storage" json:"log_storage" choice:"pebble,segments,mem" role:"tested"`
	// Sync is the durability of a log on disk: fsync, or none (for benchmarks only). Default: fsync.
	Sync storage.Sync `yaml:"sync" json:"sync" choice:"fsync,none" role:"tested"`
	// Machine is the state machine: pebble, mem, or null (discards all data, for benchmarks only). Default: pebble, or
	// mem if [Config.LogStorage] is mem.
	Machine string `yaml:"machine" json:"machine" choice:"pebble,mem,null" role:"tested"`

	// Reads selects how GET, MGET and EXISTS are served: index (ReadIndex), log or lease. With log, a read costs as
	// much as a write. With lease, a read saves a heartbeat round, but is linearizable only while clock drift stays
	// below [Config.ElectionMin] minus [Config.Lease]. All nodes need the same value. Default: index.
	Reads string `yaml:"reads" json:"reads" choice:"index,log,lease" role:"condition"`
	// Lease is how long a leader serves lease reads after a quorum has confirmed it. It must be at least two ticks
	// below [Config.ElectionMin], and needs [Config.Reads] set to lease. Default: 80% of [Config.ElectionMin].
	Lease time.Duration `yaml:"lease,omitempty" json:"lease_ns,omitempty" role:"tested"`

	// Heartbeat is the leader's heartbeat interval. It must be below [Config.ElectionMin]. A lower value allows shorter
	// election timeouts, and sends more messages. Default: 50ms.
	Heartbeat time.Duration `yaml:"heartbeat" json:"heartbeat_ns" role:"tested"`
	// ElectionMin is the minimum of the randomized election timeout. A lower value shortens failover, but causes more
	// spurious elections on a busy host. Default: 150ms.
	ElectionMin time.Duration `yaml:"election_min" json:"election_min_ns" role:"tested"`
	// ElectionMax is the maximum of the randomized election timeout. Default: twice [Config.ElectionMin].
	ElectionMax time.Duration `yaml:"election_max" json:"election_max_ns" role:"tested"`
	// TickInterval is the resolution of the Raft timers. The heartbeat interval and the election timeouts are rounded
	// to it. A lower value causes more wake-ups. Default: 5ms.
	TickInterval time.Duration `yaml:"tick_interval" json:"tick_interval_ns" role:"tested"`
	// DiskStallMax is how long a disk operation may take before a leader transfers leadership to a healthier
	// follower. It is at least one tick, or off. A lower value shortens the outage if the leader's disk hangs, but
	// causes more leader changes on a disk with latency spikes. An overloaded leader waits four times as long.
	// Default: 1s.
	DiskStallMax StallLimit `yaml:"disk_stall_max,omitempty" json:"disk_stall_max" role:"tested"`
	// DiskReserve is the disk space to keep free, or off. Below it, the node rejects writes with DISKFULL, accepts no
	// entries from the leader and transfers leadership, until 1.25 times the reserve is free. Votes, reads and deletes
	// continue. A new node needs half of the reserve to start, an existing one a sixteenth. The reserve must absorb
	// 100ms of writes, because a write that does not fit stops the node. Default: 256MiB, and at least twice
	// [Config.StateCacheBytes], or off if [Config.LogStorage] is mem.
	DiskReserve ByteLimit `yaml:"disk_reserve,omitempty" json:"disk_reserve" role:"tested"`
	// LogBytesMax is the maximum size of the Raft log, or off. From three quarters of it, the log is compacted even if
	// followers then need a snapshot. Above it, the node rejects writes. Default: 1GiB, and at least four times
	// [RaftLimits.SnapshotLogBytes] and [RaftLimits.UncommittedBytesMax].
	LogBytesMax ByteLimit `yaml:"log_bytes_max,omitempty" json:"log_bytes_max" role:"tested"`
	// WALPrimeBytes is how much file space the Raft log fills in advance, so that fsync is fast. The first start waits
	// for this preallocation, and later starts do it in the background. -1 disables it. Default: 64MiB, or none on a
	// nearly full disk.
	WALPrimeBytes int `yaml:"wal_prime_bytes,omitempty" json:"wal_prime_bytes,omitempty" role:"tested"`
	// StateCacheBytes is the size of the state machine's write-back cache, which holds recently used keys. A quarter of
	// it is flushed at a time, and may have to be replayed after a crash. Default: 128MiB.
	StateCacheBytes ByteLimit `yaml:"state_cache_bytes,omitempty" json:"state_cache_bytes,omitempty" role:"tested"`
	// BlockCacheBytes is the size of the cache for the state machine's tables. With at least 2 B per key, it holds their
	// Bloom filters, which makes reads of absent keys several times faster. It also holds the tables' indexes for direct
	// reads, which are used while indexes and filters fit in half of it. Default: 32MiB.
	BlockCacheBytes ByteLimit `yaml:"block_cache_bytes,omitempty" json:"block_cache_bytes,omitempty" role:"tested"`
	// TraceOneIn is the sampling interval of the stage traces in /stages: one entry in this many, or none with -1. All
	// nodes need the same value. -1 also disables /telemetry, which raftmark explain reads. Default: 16.
	TraceOneIn int `yaml:"trace_one_in,omitempty" json:"trace_one_in" role:"tested"`
	// EnableFaults enables disk and link fault injection through the admin port, for tests and benchmarks only.
	// Default: false.
	EnableFaults bool `yaml:"enable_faults,omitempty" json:"enable_faults" role:"tested"`
	// DiskFaults are disk fault rules that apply from startup, before the first read. A stall rule therefore blocks the
	// start. They need [Config.EnableFaults]. Default: no rules.
	DiskFaults []faultfs.Rule `yaml:"disk_faults,omitempty" json:"disk_faults,omitempty" role:"instance"`
	// LinkFaults are link fault rules that apply from startup. They need [Config.EnableFaults]. Default: no rules.
	LinkFaults []linkfaults.Rule `yaml:"link_faults,omitempty" json:"link_faults,omitempty" role:"instance"`
	// Seed seeds the election timeouts, together with the node ID and the incarnation, so that they can be reproduced.
	// Default: random, shown in /status.
	Seed uint64 `yaml:"seed,omitempty" json:"seed" role:"instance"`

	// Raft holds the limits and options of the Raft protocol.
	Raft RaftLimits `yaml:"raft,omitempty" json:"raft" role:"tested"`
	// Client holds the limits of the client port.
	Client ClientLimits `yaml:"client,omitempty" json:"client" role:"tested"`

	// OpenMachine, if not nil, opens the program's own state machine instead of the one that Machine names. The state
	// machine keeps its files in dir, which exists. Propose commands through [Node.Replica]: the node has no client
	// port, and injected disk faults do not affect this state machine. Package machine provides one for a small state.
	// Default: the key-value store of package kv.
	OpenMachine func(dir string) (replica.Machine, error) `yaml:"-" json:"-"`
	// PeerTransport is the transport for [TransportMem], which requires it. Other transports do not use it.
	PeerTransport PeerTransport `yaml:"-" json:"-"`
	// PeerListener, ClientListener and AdminListener, when not nil, are used in place of PeerListen, ClientListen and
	// AdminListen. The node closes them. PeerListener is a *net.TCPListener, for Transport tcp and tls.
	PeerListener   net.Listener `yaml:"-" json:"-"`
	ClientListener net.Listener `yaml:"-" json:"-"`
	AdminListener  net.Listener `yaml:"-" json:"-"`
	// OwnsProcess is set if the process runs only this node, as in raftmark node. If the host has no more CPUs than there
	// are nodes on loopback addresses, the node then sets GOMAXPROCS to 1, except during background work.
	OwnsProcess bool `yaml:"-" json:"-"`
	// PeersAreLocal is set if all Peers run on this host whatever their addresses, as in the network lab. For GOMAXPROCS,
	// they then count like nodes on loopback addresses.
	PeersAreLocal bool `yaml:"-" json:"-"`
	// Logger receives lifecycle events; nil discards them. A bounded queue keeps a slow Logger from blocking the node.
	// The package does not change signal handling. If Logger writes to standard output or error, catch SIGPIPE with
	// signal.Notify. Otherwise Go terminates the process at the first line after the reader of that pipe has exited.
	Logger *slog.Logger `yaml:"-" json:"-"`

	// known is the membership that the data directory stores for the start of the log. It is empty on a node that is
	// waiting to be added. It is nil if the directory is new, in which case the membership comes from the settings.
	known        *raft.Configuration
	telemetry    *telemetry.Recorder                     // set only while the components are opened; nil if tracing is off
	procs        *procs.Limiter                          // nil unless the node may set GOMAXPROCS
	measureSpace func(dir string) (storage.Space, error) // replaces storage.MeasureSpace in tests
}

// RaftLimits are the limits and options of the Raft protocol. A zero field selects its default.
type RaftLimits struct {
	// NoPreVote disables pre-vote, so a node that returns from a partition can disrupt the leader. Default: false.
	NoPreVote bool `yaml:"no_pre_vote,omitempty" json:"no_pre_vote"`
	// NoCheckQuorum disables CheckQuorum: an isolated leader does not step down, and followers grant votes even while
	// they hear from a leader. Default: false.
	NoCheckQuorum bool `yaml:"no_check_quorum,omitempty" json:"no_check_quorum"`
	// NoLeaderReturn keeps leadership from returning to a voter with a higher priority, so that priorities affect only
	// elections. Default: false.
	NoLeaderReturn bool `yaml:"no_leader_return,omitempty" json:"no_leader_return,omitempty"`
	// MessageEntriesMax is the maximum number of entries per AppendEntries message. Default: 4096.
	MessageEntriesMax int `yaml:"message_entries_max,omitempty" json:"message_entries_max"`
	// MessageBytesMax is the maximum size of an AppendEntries message. A larger entry is sent alone. Default: 1MiB.
	MessageBytesMax int `yaml:"message_bytes_max,omitempty" json:"message_bytes_max"`
	// InflightMessagesMax is the maximum number of unacknowledged AppendEntries messages per follower. A lower value
	// makes batches larger, and 1 disables pipelining. If it is not set, the limit grows by one for each tick of the round
	// trip beyond 32. Default: 64.
	InflightMessagesMax int `yaml:"inflight_messages_max,omitempty" json:"inflight_messages_max"`
	// InflightBytesMax is the maximum size of the unacknowledged entries per follower. Default: 8MiB.
	InflightBytesMax int `yaml:"inflight_bytes_max,omitempty" json:"inflight_bytes_max"`
	// UncommittedEntriesMax is the maximum number of entries that are not yet committed and durable. At the limit, the
	// node applies backpressure to proposals. Lower a high value by at most a factor of four per restart, or a full log
	// may never commit. Default: 65536.
	UncommittedEntriesMax int `yaml:"uncommitted_entries_max,omitempty" json:"uncommitted_entries_max"`
	// UncommittedBytesMax is the same limit as [RaftLimits.UncommittedEntriesMax], by size. Default: 16MiB.
	UncommittedBytesMax int `yaml:"uncommitted_bytes_max,omitempty" json:"uncommitted_bytes_max"`
	// TailEntriesMax is the maximum number of committed entries cached in memory for slow followers and for applying.
	// Default: 65536.
	TailEntriesMax int `yaml:"tail_entries_max,omitempty" json:"tail_entries_max"`
	// TailBytesMax is the same limit as [RaftLimits.TailEntriesMax], by size. Default: 32MiB.
	TailBytesMax int `yaml:"tail_bytes_max,omitempty" json:"tail_bytes_max"`
	// ApplyBytesMax is the maximum size of the entries queued for the state machine. Default: 4MiB.
	ApplyBytesMax int `yaml:"apply_bytes_max,omitempty" json:"apply_bytes_max"`
	// DisconnectHints makes a follower campaign as soon as its connections to the leader break, which shortens failover
	// after a process crash. Over QUIC, the signal is ICMP port unreachable (Linux only). It needs pre-vote and
	// CheckQuorum, and does not work with lease reads. Default: true if the other settings allow it.
	DisconnectHints *bool `yaml:"disconnect_hints,omitempty" json:"disconnect_hints"`
	// AdaptiveTimeout makes a follower campaign when the leader has been silent for twice the longest recent silence,
	// and for at least four heartbeats. It needs the same [Config.Heartbeat] on all nodes, below a quarter of
	// [Config.ElectionMin], and has the requirements of [RaftLimits.DisconnectHints]. Default: false.
	AdaptiveTimeout bool `yaml:"adaptive_timeout,omitempty" json:"adaptive_timeout"`
	// AdaptiveWindow varies each follower's in-flight window between 4 messages and [RaftLimits.InflightMessagesMax]:
	// narrow while the follower keeps up, wide while it lags. Default: false.
	AdaptiveWindow bool `yaml:"adaptive_window,omitempty" json:"adaptive_window"`
	// AwaitLeaderSync makes a leader wait for its own fsync before it replies, even if a majority has the entry without
	// it. A slow leader disk then delays every write. A program's own state machine always waits. Default: false.
	AwaitLeaderSync bool `yaml:"await_leader_sync,omitempty" json:"await_leader_sync,omitempty"`
	// HoldMax delays new requests until the current replication round completes, if at least 16 requests are in flight
	// and a round takes less than this duration. Batches become larger, which saves CPU time and adds up to one round of
	// latency. A negative value disables it. It is on by default only in raftmark node, if the host has no more CPUs than
	// there are nodes on loopback addresses and GOMAXPROCS is not set. Default: 4ms on shared CPUs.
	HoldMax time.Duration `yaml:"hold_max,omitempty" json:"hold_max,omitempty"`
	// PromoteLagMax is how many entries a learner may lag behind when it is promoted. Entries in flight count, so on a
	// long link it must exceed the write rate times the round trip. Default: 4096.
	PromoteLagMax int `yaml:"promote_lag_max,omitempty" json:"promote_lag_max"`
	// SnapshotChunkBytes is the size of one chunk of a snapshot transfer. Default: 256KiB.
	SnapshotChunkBytes int `yaml:"snapshot_chunk_bytes,omitempty" json:"snapshot_chunk_bytes"`
	// SnapshotInflightBytes is the maximum size of the unacknowledged chunks of a snapshot transfer. Default: 8MiB.
	SnapshotInflightBytes int `yaml:"snapshot_inflight_bytes,omitempty" json:"snapshot_inflight_bytes"`
	// SnapshotLogBytes is the size of the applied entries that triggers a log compaction; -1 disables this trigger and
	// [RaftLimits.SnapshotLogEntries]. While the state is cheap to persist, compaction starts at an eighth of this size.
	// A lower value shortens restarts, but more followers need a snapshot. Default: 64MiB.
	SnapshotLogBytes int `yaml:"snapshot_log_bytes,omitempty" json:"snapshot_log_bytes"`
	// SnapshotLogEntries is the number of applied entries that triggers a log compaction. Default: 1048576.
	SnapshotLogEntries int `yaml:"snapshot_log_entries,omitempty" json:"snapshot_log_entries"`
	// SnapshotKeepEntries is the number of applied entries that a compaction keeps for lagging followers, or -1 for
	// none. Default: 4096.
	SnapshotKeepEntries int `yaml:"snapshot_keep_entries,omitempty" json:"snapshot_keep_entries"`
}

// ClientLimits are the limits of the client port. A zero field selects its default.
type ClientLimits struct {
	// ConnectionsMax is the maximum number of client connections. A further client gets an error and is disconnected.
	// Default: 1024.
	ConnectionsMax int `yaml:"connections_max,omitempty" json:"connections_max"`
	// InflightRequestsMax is the maximum number of unanswered requests per connection. At the limit, the node applies
	// backpressure: it stops reading from the connection. Default: 1024.
	InflightRequestsMax int `yaml:"inflight_requests_max,omitempty" json:"inflight_requests_max"`
	// InflightBytesMax is the same limit as [ClientLimits.InflightRequestsMax], by size. Default: 16MiB.
	InflightBytesMax int `yaml:"inflight_bytes_max,omitempty" json:"inflight_bytes_max"`
	// InflightBytesAllMax is the maximum size of the unanswered requests of all connections. At the limit, the node
	// stops reading requests, and rejects those that wait for [ClientLimits.RequestTimeout]. Default: 64MiB, and at
	// least [ClientLimits.InflightBytesMax].
	InflightBytesAllMax int `yaml:"inflight_bytes_all_max,omitempty" json:"inflight_bytes_all_max"`
	// UnreadBytesMax is the maximum size of the unread replies per connection. At the limit, the node waits for the
	// client, and disconnects it with an error if it reads less than 64KiB in 10s. Default: 64MiB.
	UnreadBytesMax ByteLimit `yaml:"unread_bytes_max,omitempty" json:"unread_bytes_max"`
	// UnreadBytesAllMax is the same limit as [ClientLimits.UnreadBytesMax], for all connections together. The node also
	// disconnects a client that leaves a reply unread for 10s while a client without unread replies waits for that
	// memory. Default: 256MiB.
	UnreadBytesAllMax ByteLimit `yaml:"unread_bytes_all_max,omitempty" json:"unread_bytes_all_max"`
	// KeyBytesMax is the maximum size of a key. Default: 1KiB.
	KeyBytesMax int `yaml:"key_bytes_max,omitempty" json:"key_bytes_max"`
	// ValueBytesMax is the maximum size of a value. Default: 1MiB.
	ValueBytesMax int `yaml:"value_bytes_max,omitempty" json:"value_bytes_max"`
	// KeysMax is the maximum number of keys in one MGET, DEL or EXISTS. Default: 512.
	KeysMax int `yaml:"keys_max,omitempty" json:"keys_max"`
	// RequestTimeout is how long a command waits for its outcome. A write then gets an UNKNOWN error, and may still be
	// applied. Keep it below the clients' timeout, or they may resend the command. Under overload, a write that has
	// waited for half of it gets TRYAGAIN instead, and is not applied. The time that a write waits for the earlier writes
	// of its connection to make space does not count. Default: 1.5s.
	RequestTimeout time.Duration `yaml:"request_timeout,omitempty" json:"request_timeout_ns"`
}

// WithDefaults returns a copy with the zero fields set.
func (c Config) WithDefaults() Config {
	c.Peers = maps.Clone(c.Peers)
	c.Cluster = cmp.Or(c.Cluster, DefaultCluster)
	c.PeerListen = cmp.Or(c.PeerListen, c.Peers[c.Node].Peer)
	if c.PeerListener != nil {
		c.PeerListen = c.PeerListener.Addr().String()
	}

	c.Transport = cmp.Or(c.Transport, TransportTCP)
	c.LogStorage = cmp.Or(c.LogStorage, StoragePebble)
	c.Sync = cmp.Or(c.Sync, storage.SyncFsync)
	if c.OpenMachine != nil {
		c.Machine = cmp.Or(c.Machine, machineOwn)
	}
	if c.LogStorage == StorageMem {
		c.Machine = cmp.Or(c.Machine, MachineMem)
	}

	c.Machine = cmp.Or(c.Machine, MachinePebble)
	c.Heartbeat = cmp.Or(c.Heartbeat, DefaultHeartbeat)
	c.ElectionMin = cmp.Or(c.ElectionMin, DefaultElectionMin)
	c.ElectionMax = cmp.Or(c.ElectionMax, 2*c.ElectionMin)
	c.TickInterval = cmp.Or(c.TickInterval, DefaultTickInterval)

	if c.Transport != TransportMem {
		c.DeadPeerTimeout = cmp.Or(c.DeadPeerTimeout,
			min(max(2*c.ElectionMin, deadPeerDefaultMin), transport.DeadPeerTimeoutLimit))
	}

	c.DiskStallMax = cmp.Or(c.DiskStallMax, DefaultDiskStallMax)
	if c.LogStorage == StorageMem {
		c.DiskReserve = cmp.Or(c.DiskReserve, BytesOff)
	}

	c.StateCacheBytes = cmp.Or(c.StateCacheBytes, stateCacheFlushes*kv.MemTableBytesDefault)
	c.DiskReserve = cmp.Or(c.DiskReserve, max(DefaultDiskReserve, 2*c.StateCacheBytes))
	c.BlockCacheBytes = cmp.Or(c.BlockCacheBytes, kv.CacheBytesDefault)
	c.TraceOneIn = cmp.Or(c.TraceOneIn, replica.TraceOneInDefault)
	c.Reads = cmp.Or(c.Reads, ReadsIndex)
	if c.Reads == ReadsLease {
		c.Lease = cmp.Or(c.Lease, min(c.ElectionMin/5*4, c.leaseMax()))
	}
	if c.Raft.DisconnectHints == nil {
		c.Raft.DisconnectHints = new(c.allowsEarlyElections())
	}

	c.Client = c.Client.withDefaults()
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

// withDefaults fills in the defaults. Limits that resp.Options has under the same name take their default from there.
func (l ClientLimits) withDefaults() ClientLimits {
	port := Config{Client: l}.respOptions().WithDefaults()
	l.ConnectionsMax = port.ConnectionsMax
	l.InflightRequestsMax = port.InflightRequestsMax
	l.InflightBytesMax = port.InflightBytesMax
	l.InflightBytesAllMax = port.InflightBytesAllMax
	l.UnreadBytesMax = ByteLimit(port.UnreadBytesMax)
	l.UnreadBytesAllMax = ByteLimit(port.UnreadBytesAllMax)
	l.RequestTimeout = port.RequestTimeout

	l.KeyBytesMax = cmp.Or(l.KeyBytesMax, DefaultKeyBytesMax)
	l.ValueBytesMax = cmp.Or(l.ValueBytesMax, DefaultValueMax)
	l.KeysMax = cmp.Or(l.KeysMax, DefaultKeysMax)
	return l
}
