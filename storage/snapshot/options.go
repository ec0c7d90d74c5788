package snapshot

import (
	"cmp"
	"errors"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/internal/valid"
	"github.com/raftmark/raftmark/storage/pebble"
)

// Bounds and defaults of Options.
const (
	BytesMaxDefault = 16 << 30
	BytesMaxMin     = 1 << 10
	BytesMaxMax     = 1 << 46
)

// Options configure the location and maximum size of snapshots.
type Options struct {
	// Dir is a directory that holds only snapshots. It is created if missing. Required.
	Dir string `json:"dir"`
	// BytesMax is the maximum size of a created or received snapshot file. A higher value lets a larger state be sent to
	// followers, but up to four times this may be on disk. Default: 16 GiB.
	BytesMax int64 `json:"bytes_max"`
	// Stager, if not nil, receives incoming snapshots directly, so that they are not written to a file. It must be the
	// replica's state machine. With a Stager, the previously received snapshot is discarded when the first chunk of a new
	// one arrives. Default: none.
	Stager Stager `json:"-"`
	// FS is the file system that Dir is on. Default: the operating system's.
	FS vfs.FS `json:"-"`
	// Logger receives lifecycle events. Default: none.
	Logger *slog.Logger `json:"-"`
}

// WithDefaults returns a copy with every zero field set to its default.
func (o Options) WithDefaults() Options {
	o.BytesMax = cmp.Or(o.BytesMax, BytesMaxDefault)
	o.FS = cmp.Or(o.FS, pebble.SystemFS())
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	return o
}

// Validate returns all validation errors. Call it on the result of WithDefaults.
func (o Options) Validate() error {
	var errs valid.Errors
	errs.Check(o.Dir != "", "snapshot.Dir: empty, need a directory")
	errs.Check(o.BytesMax >= BytesMaxMin && o.BytesMax <= BytesMaxMax,
		"snapshot.BytesMax: %d, need %d to %d", o.BytesMax, BytesMaxMin, int64(BytesMaxMax))
	return errs.Err()
}

// ErrTooLarge means that a snapshot exceeds Options.BytesMax. The partial file is removed.
var ErrTooLarge = errors.New("snapshot too large")
