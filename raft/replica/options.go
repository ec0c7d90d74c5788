package replica

import (
	"cmp"
	"io"
	"log/slog"
	"time"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
)

// Options configure a [Replica].
type Options struct {
	// Core configures the protocol, with times in ticks. A lease must be two ticks shorter than the minimum election
	// timeout, because the timeout may start up to one tick late and its last tick may already be buffered.
	// Core.Incarnation defaults to the count of an [IncarnationLog], or else to the current time.
	Core raft.Config
	// TickInterval is the length of a tick. Default 5 ms. A lower value gives finer election timeouts and wakes an idle
	// node more often. With a tick of up to 5 ms, a follower applies small batches once per tick, unless a read waits.
	TickInterval time.Duration

	// Log, Transport, Machine and Snapshots are the replica's pluggable components. All are required. Start takes
	// ownership of them, and the replica closes them.
	Log       Log
	Transport Transport
	Machine   Machine
	Snapshots Snapshots
	// Prober supplies disconnect hints if the transport's connections outlive a peer's process. Default: Transport, if
	// it is a Prober.
	Prober Prober

	// EncodeSnapshot, if not nil, encodes a snapshot into out. It must produce the bytes that Snapshots.Read would return
	// after Snapshots.Create. A leader then sends each [StreamableView] without a file. Default: every snapshot goes
	// through Snapshots.Create.
	EncodeSnapshot func(out io.Writer, s raft.Snapshot, stream func(write func([]byte) error) error) error
	// SpareDiskBytes, if not nil, returns how many bytes a snapshot may still write before disk space is low
	// ([Replica.SetDisk]). It is called for each chunk. A follower rejects a snapshot that does not fit, and
	// [Replica.CheckSpace] reports that. Default: no limit.
	SpareDiskBytes func() uint64
	// FreesSpace, if not nil, reports whether a command deletes data. Such commands are accepted on a full disk, as long
	// as an eighth of the disk reserve is free. Default: a full disk rejects all commands.
	FreesSpace func(command []byte) bool

	// DiskStallMax is the time limit for a log write (from queued to durable) or an Apply call. If an operation exceeds
	// it, the server does not campaign until the operation completes, and gives up leadership if a healthier follower can
	// be elected. Without this limit, a leader with a stalled disk would remain the leader but serve no client. With
	// Core.ApplyUnsynced, service would stop only when the unsynced entries reach Core.UncommittedEntriesMax or
	// Core.UncommittedBytesMax. Default 1 s; DiskStallIgnored for no limit. A lower value shortens the outage, but brief
	// stalls cause more leader changes.
	DiskStallMax time.Duration
	// OldestDiskOperation, if not nil, returns the age of the oldest file operation in progress, such as a read of the
	// state machine. If it exceeds DiskStallMax, a leader tries to transfer leadership to a healthier follower. It is
	// called on every tick, and must not block.
	OldestDiskOperation func() time.Duration

	// QueueEntriesMax and QueueBytesMax limit the proposals that wait for the event loop and, separately, the inbound
	// messages. At the limit, proposals fail with ErrBusy and messages are dropped. The same limits apply to proposals
	// that wait to enter the log, and to those in the log that wait to be applied. Defaults 65536 and 64 MiB.
	QueueEntriesMax, QueueBytesMax int
	// ProposalTimeout, if positive, is how long callers wait for the outcome of a proposal. It enables admission control:
	// a leader appends only as much as it can commit well within that time, and fails the proposals that have waited for
	// half of it with ErrBusy (for a quarter, if commits are slow). Default 0: only the limits on size apply.
	ProposalTimeout time.Duration
	// OnAdmissionWindow, if not nil, receives each new size of the admission window: the bytes that the incomplete
	// proposals should not exceed, each counted with raft.EntryOverheadBytes. The size is 0 while this server rejects
	// proposals with ErrNotLeader. With it, a caller can slow down its clients, instead of having their proposals
	// rejected; see Proposal.Admitted. It is called on the event loop, and must not block.
	OnAdmissionWindow func(bytes int)
	// HoldMax, if positive, delays new proposals and reads until the replication or heartbeat round in flight completes,
	// so that batches are larger. It applies only while at least 16 requests are in flight and a round takes less than
	// HoldMax. It raises throughput if CPU time is scarce, and otherwise adds up to one round of latency. Default 0:
	// requests are never delayed.
	HoldMax time.Duration
	// SnapshotLogBytes (by Entry.Size) and SnapshotLogEntries set how much log is applied between compactions (§7). The
	// thresholds drop to an eighth while persisting the state machine writes at most a quarter of the compacted log's
	// size. Defaults 64 MiB and 1048576; set SnapshotLogBytes to SnapshotOff to disable both. Lower values shrink the log
	// and speed up startup, but persist the state machine more often and make more followers need a snapshot. The log can
	// double while a follower lags. It grows up to LogBytesMax while a follower catches up by snapshot, or while the state
	// machine cannot persist.
	SnapshotLogBytes, SnapshotLogEntries int
	// LogBytesMax is the log budget: the maximum log size, by Entry.Size, excluding preallocated file space. Above three
	// quarters of the budget, the log is compacted regardless of followers, even with SnapshotOff. Above the budget,
	// proposals fail with ErrDiskFull and a follower accepts no commands. The budget must be at least twice
	// SnapshotLogBytes and twice Core.UncommittedBytesMax. Default 1 GiB, or four times the larger of those two settings
	// if that is more; LogBytesUnbounded for no limit. A lower value uses less disk, and more lagging followers need a
	// snapshot.
	LogBytesMax int
	// SnapshotKeepEntries is the number of applied entries that a compaction retains for slightly lagging followers,
	// limited to half of the log applied since the previous compaction. Default 4096; SnapshotKeepNone for none. A higher
	// value means fewer snapshot transfers and a longer log.
	SnapshotKeepEntries int
	// ReadsMax limits the reads that wait for a read index or for the state machine. Further reads fail with raft.ErrBusy.
	// Default 65536.
	ReadsMax int
	// ReadTimeout is how long a read is retried while no leader confirms it. Default 1 s. With a lower value, clients
	// learn sooner that there is no leader, and more reads fail during an election.
	ReadTimeout time.Duration
	// TraceOneIn is the sampling interval of the stage trace ([Trace]), in entries. Servers with the same value sample the
	// same entries. Default 16; TraceOff disables tracing. A lower value captures tail latency in shorter runs, but the
	// retained traces cover less time. Each sample takes a lock that the loop, transport, writer and applier share (see
	// BenchmarkTrace).
	TraceOneIn int
	// TraceKeptMax limits the number of traces kept; the oldest are dropped. Each takes about 370 bytes, all allocated
	// with the first trace. Default 8192, which covers the last 131072 commands; at most TraceKeptLimit.
	TraceKeptMax int

	// Telemetry is set by package server to collect data for "raftmark explain". Other callers leave it zero.
	Telemetry *telemetry.Recorder
	// Procs lets background work raise GOMAXPROCS on a node that shares CPUs. Package server sets it; other callers leave
	// it zero.
	Procs *procs.Limiter

	// Logger receives lifecycle events; nil discards them. It is called through a bounded queue, so its handler may block.
	Logger *slog.Logger
	// Observe, if not nil, is called from the loop with each event. It must not block.
	Observe func(Event)
}

// TraceOff disables the stage trace. TraceOneInDefault is the default of Options.TraceOneIn.
const (
	TraceOff          = -1
	TraceOneInDefault = 16
)

// TraceKeptLimit is the maximum of Options.TraceKeptMax, about 24 MB of traces.
const TraceKeptLimit = 1 << 16

// SnapshotOff turns off automatic compactions.
const SnapshotOff = -1

// LogBytesUnbounded disables the log budget.
const LogBytesUnbounded = -1

// SnapshotKeepNone makes a compaction keep no applied entries.
const SnapshotKeepNone = -1

// DiskStallIgnored disables disk stall detection.
const DiskStallIgnored time.Duration = -1

// WithDefaults returns a copy in which zero fields have their defaults.
func (o Options) WithDefaults() Options {
	if o.Prober == nil {
		o.Prober, _ = o.Transport.(Prober)
	}

	o.Core = o.Core.WithDefaults()
	o.TickInterval = cmp.Or(o.TickInterval, 5*time.Millisecond)
	o.Core.TickNanos = o.TickInterval.Nanoseconds()
	o.DiskStallMax = cmp.Or(o.DiskStallMax, time.Second)
	o.QueueEntriesMax = cmp.Or(o.QueueEntriesMax, 1<<16)
	o.QueueBytesMax = cmp.Or(o.QueueBytesMax, 64<<20)
	o.SnapshotLogBytes = cmp.Or(o.SnapshotLogBytes, 64<<20)
	o.SnapshotLogEntries = cmp.Or(o.SnapshotLogEntries, 1<<20)
	o.LogBytesMax = cmp.Or(o.LogBytesMax, max(1<<30, 4*o.SnapshotLogBytes, 4*o.Core.UncommittedBytesMax))
	o.SnapshotKeepEntries = cmp.Or(o.SnapshotKeepEntries, 4096)
	o.ReadsMax = cmp.Or(o.ReadsMax, 1<<16)
	o.ReadTimeout = cmp.Or(o.ReadTimeout, time.Second)
	o.TraceOneIn = cmp.Or(o.TraceOneIn, TraceOneInDefault)
	o.TraceKeptMax = cmp.Or(o.TraceKeptMax, 8192)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))

	if o.Observe == nil {
		o.Observe = func(Event) {}
	}
	return o
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	errs := valid.Errors{o.Core.Validate()}
	errs.Check(o.TickInterval >= time.Millisecond, "TickInterval: %v; want at least 1ms", o.TickInterval)
	leaseMax := int64(o.Core.ElectionTicksMin-2) * o.TickInterval.Nanoseconds()
	errs.Check(o.Core.LeaseNanos <= max(0, leaseMax),
		"Core.LeaseNanos: %d; want at most %d, (ElectionTicksMin %d - 2) * TickInterval %v",
		o.Core.LeaseNanos, leaseMax, o.Core.ElectionTicksMin, o.TickInterval)
	errs.Check(o.DiskStallMax >= o.TickInterval || o.DiskStallMax == DiskStallIgnored,
		"DiskStallMax: %v; want at least TickInterval %v, or DiskStallIgnored", o.DiskStallMax, o.TickInterval)
	errs.Check(o.Log != nil && o.Transport != nil && o.Machine != nil && o.Snapshots != nil,
		"Log, Transport, Machine, Snapshots: nil; want all four")

	_, writesBack := o.Machine.(WriteBackMachine)
	errs.Check(!o.Core.ApplyUnsynced || writesBack, "Core.ApplyUnsynced: true with a %T; want a WriteBackMachine",
		o.Machine)
	errs.Check(o.ProposalTimeout >= 0, "ProposalTimeout: %v; want at least 0", o.ProposalTimeout)
	errs.Check(o.ReadTimeout >= o.TickInterval,
		"ReadTimeout: %v; want at least TickInterval %v", o.ReadTimeout, o.TickInterval)
	errs.Check(o.SnapshotLogBytes >= 1 || o.SnapshotLogBytes == SnapshotOff,
		"SnapshotLogBytes: %d; want at least 1, or SnapshotOff", o.SnapshotLogBytes)

	minimum := 2 * max(o.SnapshotLogBytes, o.Core.UncommittedBytesMax)
	errs.Check(o.LogBytesMax >= minimum || o.LogBytesMax == LogBytesUnbounded,
		"LogBytesMax: %d; want at least %d, twice SnapshotLogBytes %d and Core.UncommittedBytesMax %d, or LogBytesUnbounded",
		o.LogBytesMax, minimum, o.SnapshotLogBytes, o.Core.UncommittedBytesMax)
	errs.Check(o.SnapshotKeepEntries >= SnapshotKeepNone,
		"SnapshotKeepEntries: %d; want at least 1, or SnapshotKeepNone", o.SnapshotKeepEntries)

	for _, limit := range []struct {
		name  string
		value int
	}{
		{"QueueEntriesMax", o.QueueEntriesMax}, {"QueueBytesMax", o.QueueBytesMax}, {"TraceKeptMax", o.TraceKeptMax},
		{"SnapshotLogEntries", o.SnapshotLogEntries}, {"ReadsMax", o.ReadsMax},
	} {
		errs.Check(limit.value >= 1, "%s: %d; want at least 1", limit.name, limit.value)
	}

	errs.Check(o.TraceOneIn >= TraceOff, "TraceOneIn: %d; want at least 1, or TraceOff", o.TraceOneIn)
	errs.Check(o.TraceKeptMax <= TraceKeptLimit, "TraceKeptMax: %d; want at most %d", o.TraceKeptMax, TraceKeptLimit)
	return errs.Err()
}
