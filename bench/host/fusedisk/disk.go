package fusedisk

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/program"
	"github.com/raftmark/raftmark/internal/quantity"
)

// ErrUnavailable means that the host has no /dev/fuse, or that this process lacks permission to mount.
var ErrUnavailable = errors.New("cannot mount a FUSE file system on this host")

// Defaults of Options. They match ext4 and Linux (commit=5, vm.dirty_expire_centisecs).
const (
	DefaultCommit    = 5 * time.Second
	DefaultWriteback = 30 * time.Second
)

// Options configure a disk.
type Options struct {
	// Folder is the backing directory, which stores the data as ordinary files. It is created if it is missing.
	Folder string
	// Mount is the mount point that servers use. It must be outside Folder, and is created if it is missing.
	Mount string
	// Program is an executable whose subcommand [program.Disk] runs [Main]. Default: the current executable.
	Program string
	// Commit is the journal commit interval, at which directory operations become durable without a sync. Default:
	// DefaultCommit.
	Commit time.Duration
	// Writeback is the age at which data becomes durable without a sync. It is checked once per commit interval. Default:
	// DefaultWriteback.
	Writeback time.Duration
}

// WithDefaults returns the options with defaults in place of zeros.
func (o Options) WithDefaults() Options {
	if o.Commit == 0 {
		o.Commit = DefaultCommit
	}
	if o.Writeback == 0 {
		o.Writeback = DefaultWriteback
	}
	return o
}

// Validate returns all validation errors of the options.
func (o Options) Validate() error {
	var errs []error
	if o.Folder == "" {
		errs = append(errs, errors.New("Folder is empty: want the backing directory"))
	}
	if o.Mount == "" {
		errs = append(errs, errors.New("Mount is empty: want the mount point"))
	}
	if o.Folder != "" && o.Mount != "" && (within(o.Folder, o.Mount) || within(o.Mount, o.Folder)) {
		errs = append(errs, fmt.Errorf("Mount %s and Folder %s: neither may contain the other", o.Mount, o.Folder))
	}
	if o.Commit < 0 {
		errs = append(errs, fmt.Errorf("Commit %v: want more than 0", o.Commit))
	}
	if o.Writeback < 0 {
		errs = append(errs, fmt.Errorf("Writeback %v: want more than 0", o.Writeback))
	}

	return errors.Join(errs...)
}

// within reports whether path is the given directory or is inside it.
func within(dir, path string) bool {
	way, err := filepath.Rel(dir, path)
	return err == nil && way != ".." && !strings.HasPrefix(way, "../")
}

// Counts holds a disk's operation counters since its start.
type Counts struct {
	// Syncs counts the requested syncs: fsync, fdatasync, msync, and each write with O_SYNC or O_DSYNC.
	Syncs uint64 `json:"syncs"`
	// HeldSyncs counts the syncs that a stalled or slow disk delayed.
	HeldSyncs uint64 `json:"held_syncs"`
	// HeldWrites counts the writes and directory operations that blocked behind a stalled sync.
	HeldWrites uint64 `json:"held_writes"`
	// Waiting is the number of operations that are blocked now.
	Waiting int `json:"waiting"`
}

// Disk is a mounted file system. It is safe for concurrent use.
type Disk struct {
	child *child.Worker
	mount string
}

// Start mounts a disk, and returns when servers can use it. ctx applies only to the startup. Start removes any stale
// mount that a killed disk process left behind. It returns [ErrUnavailable] if the host cannot mount a disk.
func Start(ctx context.Context, o Options) (*Disk, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}

	for _, path := range []*string{&o.Folder, &o.Mount} { // the disk process may have another working directory
		absolute, err := filepath.Abs(*path)
		if err != nil {
			return nil, err
		}
		*path = absolute
	}

	if o.Program == "" {
		own, err := program.Own()
		if err != nil {
			return nil, err
		}
		o.Program = own
	}

	child, err := child.StartWorker("the disk", exec.Command(o.Program, program.Disk))
	if err != nil {
		return nil, err
	}

	d := &Disk{child, o.Mount}
	if _, err := d.call(ctx, command{Start: &o}); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// Stall blocks all syncs until [Disk.Heal]. Once a sync is waiting, writes block too.
func (d *Disk) Stall() error { return d.do(command{Stall: true}) }

// Slow makes each sync take longer by its own draw from delay, until [Disk.Heal].
func (d *Disk) Slow(delay quantity.Spread) error {
	if delay.Max <= 0 {
		return fmt.Errorf("slow disk: delay %v: want more than 0", delay)
	}
	return d.do(command{Slow: delay})
}

// Heal undoes Stall and Slow, and releases blocked operations.
func (d *Disk) Heal() error { return d.do(command{Heal: true}) }

// WriteBack makes all earlier writes durable, as Linux writeback does after 30 s. It fails if the disk is stalled.
func (d *Disk) WriteBack() error { return d.do(command{WriteBack: true}) }

// Cut simulates a power loss. When it returns, the backing directory contains only the durable state, and all later
// operations fail with EIO. To read the surviving data, call [Disk.Close] and start a new disk on the same directory.
func (d *Disk) Cut() error { return d.do(command{Cut: true}) }

// Counts returns the disk's operation counters.
func (d *Disk) Counts() (Counts, error) {
	a, err := d.call(context.Background(), command{Counts: true})
	return a.Counts, err
}

func (d *Disk) do(c command) error {
	_, err := d.call(context.Background(), c)
	return err
}

func (d *Disk) call(ctx context.Context, c command) (a answer, err error) {
	switch err = d.child.Tell(ctx, 0, &c, &a); {
	case err != nil:
		return a, err
	case a.Unavailable:
		return a, fmt.Errorf("%w: %s", ErrUnavailable, a.Error)
	case a.Error != "":
		return a, errors.New(a.Error)
	}
	return a, nil
}

// Close heals and unmounts the disk. Servers that still use it get errors. Without a Cut, all written data is kept.
// Close is idempotent.
func (d *Disk) Close() error {
	err := d.child.Close()
	_, cleanErr := clean(d.mount) // unmounts only stale mounts: a live one belongs to another disk
	return errors.Join(err, cleanErr)
}
