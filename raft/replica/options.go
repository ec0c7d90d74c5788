package replica

import (
	"cmp"
	"io"
	"log/slog"
	"time"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
)

// Options configure a [Replica].
type Options struct {
	// Core configures the protocol; its times are in ticks. A lease must be two ticks shorter than the minimum election
	// timeout: that may begin up to a tick after its cause, and its last tick may come at once, from the ticker's buffer.
	// Core.Incarnation is by default what the Log counts (its method Incarnation() uint64), or else taken from the clock.
	Core raft.Config
	// TickInterval is the length of a tick. Default 5 ms. Lower: finer election timeouts; more wake-ups of
	// an idle node.
	TickInterval time.Duration

	// Log, Transport, Machine and Snapshots are the ports; all needed. The replica owns them from Start on and closes
	// them.
	Log       Log
	Transport Transport
	Machine   Machine
	Snapshots Snapshots

	// EncodeSnapshot, if not nil, writes to out the bytes that Snapshots.Read would return after Snapshots.Create. A
	// leader then sends each [StreamableView] without a file. Default: every snapshot goes through Snapshots.Create.
	EncodeSnapshot func(out io.Writer, s raft.Snapshot, stream func(write func([]byte) error) error) error
	// SpareDiskBytes, if not nil, measures how many bytes a snapshot may still write without making the disk low
	// ([Replica.SetDisk]). A follower refuses a snapshot that does not fit, and [Replica.Room] says so. The function is
	// called for each chunk. Default: no limit.
	SpareDiskBytes func() uint64
	// FreesSpace, if not nil, reports whether a command is accepted on a full disk because it deletes data. Such
	// commands are accepted while an eighth of the reserve is free. Default: no command is.
	FreesSpace func(command []byte) bool

	// DiskStallMax is how long a write may take, from when it was handed over to the log's writer until it is durable,
	// or the machine to apply what it is given at once, before this server stops leading and standing for election, until
	// that is done: a leader whose disk hangs keeps its followers, and answers nobody (thesis §10.2.1 lets it
	// commit without its own disk, but it applies only what its disk has). Default 1 s. Lower: a shorter outage; more
	// changes of leader on a disk with hiccups. DiskStallIgnored for no limit.
	DiskStallMax time.Duration

	// QueueEntriesMax and QueueBytesMax bound the proposals, and apart from them the inbound messages, that
	// wait for the loop; beyond them proposals fail with ErrBusy and messages are dropped. As many proposals
	// again may wait for room in the log, and as many be in the log and not yet with the applier. Defaults
	// 65536 and 64 MiB.
	QueueEntriesMax, QueueBytesMax int
	// SnapshotLogBytes and SnapshotLogEntries are how much is applied, by Entry.Size and in entries, before the log is
	// compacted (§7): the machine makes its state durable, and the log begins anew after it; an eighth of that while the
	// machine writes at most a quarter of it. Defaults 64 MiB and 1048576; SnapshotOff as SnapshotLogBytes for neither.
	// Lower: a smaller log, and a shorter start, which reads all of it; more work for the machine, and more followers
	// that need a snapshot. The log can be twice as long while a follower lags, and grows up to LogBytesMax while a
	// follower catches up by snapshot, or the machine cannot make its state durable.
	SnapshotLogBytes, SnapshotLogEntries int
	// LogBytesMax is the budget of the log, by Entry.Size. From three quarters of it on the log is compacted without
	// regard to followers, of which some then need a snapshot, and although SnapshotLogBytes is SnapshotOff; above it
	// (the machine cannot make its state durable) this server takes no commands: proposals fail with ErrDiskFull, and
	// entries of a leader are not taken. The files of the log are larger than that by what the log keeps in reserve. At
	// least twice SnapshotLogBytes and twice Core.UncommittedBytesMax. Default 1 GiB, or four times the greater of these
	// when that is more; LogBytesUnbounded for none. Lower: less disk; more snapshots for followers that were away.
	LogBytesMax int
	// SnapshotKeepEntries is how many applied entries stay in a log that is compacted, for followers that are a little
	// behind; fewer when they are more than half of what is compacted. Default 4096; SnapshotKeepNone for none. Higher:
	// fewer snapshots are sent; a longer log.
	SnapshotKeepEntries int
	// ReadsMax bounds the reads that wait, for their index or for the machine; beyond it they fail with raft.ErrBusy.
	// Default 65536.
	ReadsMax int
	// ReadTimeout is how long a read is asked for again while no leader confirms it. Default 1 s. Lower: a client hears
	// sooner that there is no leader; an election that takes longer fails the reads during it.
	ReadTimeout time.Duration
	// TraceOneIn samples one in so many entries for the stage trace, the same at all servers that have the same number.
	// Default 16; TraceOff for none. Lower: tails are known from shorter runs, and the traces that are kept are of a
	// shorter time; each sample costs a server some tenths of a microsecond (BenchmarkTrace), under a lock that its loop,
	// transport, writer and applier share.
	TraceOneIn int
	// TraceKeptMax bounds the traces that are kept; the oldest are dropped. They take about 370 bytes each, all at once
	// with the first. Default 8192, of the last 131072 commands; at most TraceKeptLimit. Higher: the traces are of a
	// longer time; more memory, and more to read at once.
	TraceKeptMax int

	// Logger takes life events; nil discards.
	Logger *slog.Logger
	// Observe, when not nil, takes events from the loop; it must not block.
	Observe func(Event)
}

// TraceOff turns off the stage trace, and TraceOneInDefault is what it is otherwise.
const (
	TraceOff          = -1
	TraceOneInDefault = 16
)

// TraceKeptLimit bounds Options.TraceKeptMax: traces of about 24 MB.
const TraceKeptLimit = 1 << 16

// SnapshotOff turns off automatic compactions.
const SnapshotOff = -1

// LogBytesUnbounded is no budget of the log.
const LogBytesUnbounded = -1

// SnapshotKeepNone keeps no applied entries in a log that is compacted.
const SnapshotKeepNone = -1

// DiskStallIgnored lets a leader lead however long its disk takes.
const DiskStallIgnored time.Duration = -1

// WithDefaults returns a copy with the zero fields set.
func (o Options) WithDefaults() Options {
	o.Core = o.Core.WithDefaults()
	o.TickInterval = cmp.Or(o.TickInterval, 5*time.Millisecond)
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

// Validate returns all faults of options whose defaults are set.
func (o Options) Validate() error {
	f := valid.Faults{o.Core.Validate()}
	f.Check(o.TickInterval >= time.Millisecond, "TickInterval: %v; want at least 1ms", o.TickInterval)
	leaseMax := int64(o.Core.ElectionTicksMin-2) * o.TickInterval.Nanoseconds()
	f.Check(o.Core.LeaseNanos <= max(0, leaseMax),
		"Core.LeaseNanos: %d; want at most %d, (ElectionTicksMin %d - 2) * TickInterval %v",
		o.Core.LeaseNanos, leaseMax, o.Core.ElectionTicksMin, o.TickInterval)
	f.Check(o.DiskStallMax >= o.TickInterval || o.DiskStallMax == DiskStallIgnored,
		"DiskStallMax: %v; want at least TickInterval %v, or DiskStallIgnored", o.DiskStallMax, o.TickInterval)
	f.Check(o.Log != nil && o.Transport != nil && o.Machine != nil && o.Snapshots != nil,
		"Log, Transport, Machine, Snapshots: nil; want all four")
	f.Check(o.ReadTimeout >= o.TickInterval,
		"ReadTimeout: %v; want at least TickInterval %v", o.ReadTimeout, o.TickInterval)
	f.Check(o.SnapshotLogBytes >= 1 || o.SnapshotLogBytes == SnapshotOff,
		"SnapshotLogBytes: %d; want at least 1, or SnapshotOff", o.SnapshotLogBytes)
	least := 2 * max(o.SnapshotLogBytes, o.Core.UncommittedBytesMax)
	f.Check(o.LogBytesMax >= least || o.LogBytesMax == LogBytesUnbounded,
		"LogBytesMax: %d; want at least %d, twice SnapshotLogBytes %d and Core.UncommittedBytesMax %d, or LogBytesUnbounded",
		o.LogBytesMax, least, o.SnapshotLogBytes, o.Core.UncommittedBytesMax)
	f.Check(o.SnapshotKeepEntries >= SnapshotKeepNone,
		"SnapshotKeepEntries: %d; want at least 1, or SnapshotKeepNone", o.SnapshotKeepEntries)
	for _, limit := range []struct {
		name  string
		value int
	}{
		{"QueueEntriesMax", o.QueueEntriesMax}, {"QueueBytesMax", o.QueueBytesMax}, {"TraceKeptMax", o.TraceKeptMax},
		{"SnapshotLogEntries", o.SnapshotLogEntries}, {"ReadsMax", o.ReadsMax},
	} {
		f.Check(limit.value >= 1, "%s: %d; want at least 1", limit.name, limit.value)
	}
	f.Check(o.TraceOneIn >= TraceOff, "TraceOneIn: %d; want at least 1, or TraceOff", o.TraceOneIn)
	f.Check(o.TraceKeptMax <= TraceKeptLimit, "TraceKeptMax: %d; want at most %d", o.TraceKeptMax, TraceKeptLimit)
	return f.Err()
}
