package storage

import (
	"cmp"
	"log/slog"
	"path/filepath"
	"regexp"
	"time"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
)

// Sync is a durability class. It determines what is guaranteed once a log append is acknowledged.
type Sync string

const (
	// SyncFsync means that the write is on stable storage and survives a power loss.
	SyncFsync Sync = "fsync"
	// SyncNone means that the write was passed to the storage engine without fsync, so a process or host crash may lose
	// it. Use it only to measure the cost of durability.
	SyncNone Sync = "none"
)

// Bounds and defaults of Options.
const (
	ClusterBytesMax      = 64
	MemTableBytesMin     = 1 << 20
	MemTableBytesMax     = 1 << 30
	MemTableBytesDefault = 16 << 20
	CacheBytesMin        = 1 << 20
	CacheBytesMax        = 1 << 36
	CacheBytesDefault    = 8 << 20
	// WALPrimeOff disables prefilling of write-ahead logs.
	WALPrimeOff = -1
	// WALPrimeBytesMax is the maximum of Options.WALPrimeBytes.
	WALPrimeBytesMax = 1 << 30
	// WALPrimeBytesDefault is the size of four write-ahead logs at the default memtable size.
	WALPrimeBytesDefault = 4 * MemTableBytesDefault
	// WatermarkSyncAlways is the WatermarkSyncInterval that syncs as often as the disk allows.
	WatermarkSyncAlways          = -1
	WatermarkSyncIntervalMin     = time.Millisecond
	WatermarkSyncIntervalMax     = time.Minute
	WatermarkSyncIntervalDefault = 100 * time.Millisecond
)

// Options configure a node's stable storage.
type Options struct {
	// Dir is the node's data directory, which is created if missing. Required.
	Dir string `json:"dir"`
	// Cluster is the cluster name: 1 to 64 of the characters a-z A-Z 0-9 . _ -. Required. Another cluster's directory is
	// refused.
	Cluster string `json:"cluster"`
	// Node is the node's non-zero ID. Required. Another node's directory is refused.
	Node raft.NodeID `json:"node"`
	// Sync is the durability class. Default: SyncFsync.
	Sync Sync `json:"sync"`
	// MemTableBytes is the size of the log's memtable and of each write-ahead log or segment. A higher value means fewer
	// flushes, which delay concurrent syncs, but more memory (up to three times this) and longer recovery. Default: 16
	// MiB.
	MemTableBytes int `json:"mem_table_bytes"`
	// CacheBytes is the size of the block cache for entries read from Pebble's tables. It shrinks while more than one
	// memtable is in use. A higher value helps when several followers catch up at once. Default: 8 MiB.
	CacheBytes int `json:"cache_bytes"`
	// WALPrimeBytes is the amount of filler data written to prefill write-ahead logs and memtables for reuse. An fsync is
	// faster when it overwrites a file than when it extends one, and memory that was written before causes no page faults.
	// A new log is prefilled before Open returns, and an existing one in the background. With a higher value, the
	// prefilled files are more likely to last until Pebble starts recycling its own. At four times MemTableBytes or more,
	// memtables start at full size. Package segments instead prefills one segment at a time, and keeps up to this many
	// bytes of spare segments. WALPrimeOff disables prefilling. Default: 64 MiB with SyncFsync.
	WALPrimeBytes int `json:"wal_prime_bytes"`
	// Joins means that a node with a new directory waits to be added to a running cluster. See Cluster.Joined.
	Joins bool `json:"joins,omitempty"`
	// AdoptCopied accepts a copied directory as the original, for example after moving it to another disk. Set it only if
	// the original will never be used again and is not newer than the copy. Default: a copy is refused with ErrCopied.
	AdoptCopied bool `json:"adopt_copied,omitempty"`
	// WatermarkSyncInterval is the minimum time between fsyncs of the watermark, which records how far the log was
	// durable. Corruption at the end of the log is detected after a process crash. After a power loss it is detected
	// unless it affects only writes from the last interval. A lower value narrows that window, but the additional fsyncs
	// delay some log writes; WatermarkSyncAlways roughly doubles the fsyncs of a busy log. Votes do not depend on it, and
	// SyncNone ignores it. Default: 100 ms, which delays under 1% of the fsyncs on a fast disk.
	WatermarkSyncInterval time.Duration `json:"watermark_sync_interval"`
	// Logger receives lifecycle events. Default: none.
	Logger *slog.Logger `json:"-"`
	// Telemetry is set by package server to collect data for "raftmark explain". Other callers leave it zero.
	Telemetry *telemetry.Recorder `json:"-"`
	// Procs is set by package server, for a node that shares CPUs. Other callers leave it zero.
	Procs *procs.Limiter `json:"-"`
}

// WithDefaults returns a copy with every zero field set to its default.
func (o Options) WithDefaults() Options {
	o.Sync = cmp.Or(o.Sync, SyncFsync)
	o.MemTableBytes = cmp.Or(o.MemTableBytes, MemTableBytesDefault)
	o.CacheBytes = cmp.Or(o.CacheBytes, CacheBytesDefault)
	if o.WALPrimeBytes == 0 {
		o.WALPrimeBytes = WALPrimeBytesDefault
		if o.Sync == SyncNone {
			o.WALPrimeBytes = WALPrimeOff
		}
	}
	o.WatermarkSyncInterval = cmp.Or(o.WatermarkSyncInterval, WatermarkSyncIntervalDefault)
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

// clusterLetters matches the characters allowed in a cluster name.
var clusterLetters = regexp.MustCompile(`^[A-Za-z0-9._-]*$`)

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Dir != "", "storage.Dir: empty, need a directory")
	errs.Check(len(o.Cluster) >= 1 && len(o.Cluster) <= ClusterBytesMax,
		"storage.Cluster: %d bytes, need 1 to %d", len(o.Cluster), ClusterBytesMax)
	errs.Check(clusterLetters.MatchString(o.Cluster), "storage.Cluster: %.80q, need only a-z A-Z 0-9 . _ -", o.Cluster)
	errs.Check(o.Node != raft.None, "storage.Node: 0, need at least 1")
	errs.Check(o.Sync == SyncFsync || o.Sync == SyncNone, "storage.Sync: %q, need %q or %q", o.Sync, SyncFsync, SyncNone)
	errs.Check(o.MemTableBytes >= MemTableBytesMin && o.MemTableBytes <= MemTableBytesMax,
		"storage.MemTableBytes: %d, need %d to %d", o.MemTableBytes, MemTableBytesMin, MemTableBytesMax)
	errs.Check(o.CacheBytes >= CacheBytesMin && o.CacheBytes <= CacheBytesMax,
		"storage.CacheBytes: %d, need %d to %d", o.CacheBytes, CacheBytesMin, int64(CacheBytesMax))
	errs.Check(o.WALPrimeBytes == WALPrimeOff || (o.WALPrimeBytes >= 1 && o.WALPrimeBytes <= WALPrimeBytesMax),
		"storage.WALPrimeBytes: %d, need 1 to %d, or %d for none", o.WALPrimeBytes, WALPrimeBytesMax, WALPrimeOff)

	d := o.WatermarkSyncInterval
	errs.Check(d == WatermarkSyncAlways || (d >= WatermarkSyncIntervalMin && d <= WatermarkSyncIntervalMax),
		"storage.WatermarkSyncInterval: %v, need %v to %v, or %d for no pause",
		d, WatermarkSyncIntervalMin, WatermarkSyncIntervalMax, WatermarkSyncAlways)
	return errs.Err()
}

// LogDir returns the raft log's directory in the data directory dir.
func LogDir(dir string) string { return filepath.Join(dir, "log") }

// WatermarkName is the file name of the raft log's watermark in the data directory.
const WatermarkName = "WATERMARK"

// MachineDir returns the key-value state machine's directory in the data directory dir.
func MachineDir(dir string) string { return filepath.Join(dir, "kv") }

// OwnMachineDir returns the directory of a custom state machine. It differs from MachineDir, so that the built-in and
// custom state machines never mistake each other's data for an empty state and replay each other's commands.
func OwnMachineDir(dir string) string { return filepath.Join(dir, "machine") }

// SnapshotDir returns the snapshot directory in the data directory dir.
func SnapshotDir(dir string) string { return filepath.Join(dir, "snapshot") }
