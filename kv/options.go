package kv

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/procs"
	"github.com/raftmark/raftmark/internal/telemetry"
	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
	logpebble "github.com/raftmark/raftmark/storage/pebble"
	"github.com/raftmark/raftmark/storage/statefile"
)

// Bounds and defaults of Options.
const (
	MemTableBytesMin     = 1 << 20
	MemTableBytesMax     = 1 << 30
	MemTableBytesDefault = 32 << 20
	CacheBytesMin        = 1 << 20
	CacheBytesMax        = 1 << 36
	CacheBytesDefault    = 32 << 20
)

// Options configure a [Pebble] state machine.
type Options struct {
	// Dir is the state machine's directory, which must not be shared. It is created if missing. Required.
	Dir string `json:"dir"`
	// MemTableBytes is the amount of dirty data that triggers a flush of the write-back cache. Values of 512 B or more
	// count twice. The whole cache uses up to four times this size. A higher value serves more reads from memory and
	// reduces disk writes, but more commands must be replayed after a crash. Default: 32 MiB.
	MemTableBytes int `json:"mem_table_bytes"`
	// CacheBytes is the size of the block cache, for keys that are not in the write-back cache. Default: 32 MiB.
	CacheBytes int `json:"cache_bytes"`
	// KeepFreeBytes is the disk space that compactions leave free. A compaction that would use it is aborted and
	// retried later. Default: 0, no limit.
	KeepFreeBytes uint64 `json:"keep_free_bytes,omitempty"`
	// FS is the file system that Dir is on. Default: the operating system's.
	FS vfs.FS `json:"-"`
	// Logger receives lifecycle events. Default: none.
	Logger *slog.Logger `json:"-"`
	// Telemetry is set by package server to collect data for "raftmark explain". Other callers leave it zero.
	Telemetry *telemetry.Recorder `json:"-"`
	// Procs lets background work and slow reads raise GOMAXPROCS. Package server sets it; other callers leave it zero.
	Procs *procs.Limiter `json:"-"`
}

// WithDefaults returns a copy with every zero field set to its default.
func (o Options) WithDefaults() Options {
	o.MemTableBytes = cmp.Or(o.MemTableBytes, MemTableBytesDefault)
	o.CacheBytes = cmp.Or(o.CacheBytes, CacheBytesDefault)
	if o.FS == nil {
		o.FS = logpebble.SystemFS()
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return o
}

// Validate returns all validation errors of o, or nil. Call WithDefaults first.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Dir != "", "kv.Dir: empty, want a directory")
	errs.Check(o.MemTableBytes >= MemTableBytesMin && o.MemTableBytes <= MemTableBytesMax,
		"kv.MemTableBytes: %d, need %d to %d", o.MemTableBytes, MemTableBytesMin, MemTableBytesMax)
	errs.Check(o.CacheBytes >= CacheBytesMin && o.CacheBytes <= CacheBytesMax,
		"kv.CacheBytes: %d, need %d to %d", o.CacheBytes, CacheBytesMin, int64(CacheBytesMax))
	return errs.Err()
}

// MemOptions configure where a [Mem] or [Null] state machine persists its state.
type MemOptions struct {
	// Dir is the state machine's directory, which must not be shared. It is created if missing. Required.
	Dir string `json:"dir"`
	// FS is the file system that Dir is on. Default: the operating system's.
	FS vfs.FS `json:"-"`
}

// WithDefaults returns a copy with every zero field set to its default.
func (o MemOptions) WithDefaults() MemOptions {
	if o.FS == nil {
		o.FS = logpebble.SystemFS()
	}
	return o
}

// Validate returns all validation errors of o, or nil.
func (o MemOptions) Validate() error {
	if o.Dir == "" {
		return errors.New("kv.Dir: empty, want a directory")
	}
	return nil
}

// open validates o and creates the directory. Call WithDefaults first.
func (o MemOptions) open() error {
	if err := o.Validate(); err != nil {
		return err
	}
	return logpebble.MakeDir(o.FS, o.Dir)
}

// openState opens the state file and passes its stream to load.
func (o MemOptions) openState(load func(io.Reader) (raft.Index, error)) (*statefile.File, error) {
	return statefile.Open(o.FS, o.Dir, func(r io.Reader) (raft.Index, error) {
		index, err := load(r)
		if errors.Is(err, ErrStream) {
			err = fmt.Errorf("%w: %w", storage.ErrCorrupt, err)
		}
		return index, err
	})
}
