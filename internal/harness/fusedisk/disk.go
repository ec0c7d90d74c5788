package fusedisk

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/program"
)

// ErrUnavailable says that there can be no such disk here: the system has no /dev/fuse, or this process may not mount.
var ErrUnavailable = errors.New("cannot mount a FUSE file system on this host")

// Defaults of Options: what ext4 and Linux do (commit=5, vm.dirty_expire_centisecs).
const (
	DefaultCommit    = 5 * time.Second
	DefaultWriteback = 30 * time.Second
)

// Options say what a disk is made of.
type Options struct {
	// Folder is the backing folder: what survives is there, as ordinary files. It is made when it is missing.
	Folder string
	// Mount is where servers find their files, outside of Folder. It is made when it is missing.
	Mount string
	// Program has [Main] behind its command [program.Disk]. Empty is this program.
	Program string
	// Commit is how often names become durable when nothing syncs. 0 is DefaultCommit.
	Commit time.Duration
	// Writeback is the age at which data becomes durable when nothing syncs it; it is looked at once every Commit. 0 is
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

// Validate returns all that is wrong with the options.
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

// within reports whether a path is a folder or in it.
func within(folder, path string) bool {
	way, err := filepath.Rel(folder, path)
	return err == nil && way != ".." && !strings.HasPrefix(way, "../")
}

// Counts says what came to a disk since its start.
type Counts struct {
	// Syncs are those that were asked for: fsync, fdatasync, msync, and each write with O_SYNC or O_DSYNC.
	Syncs uint64 `json:"syncs"`
	// HeldSyncs had to wait as the disk hung or was slow.
	HeldSyncs uint64 `json:"held_syncs"`
	// HeldWrites are writes and changes of names that had to wait behind a sync, as the disk hung.
	HeldWrites uint64 `json:"held_writes"`
	// Waiting are the operations that wait at this moment.
	Waiting int `json:"waiting"`
}

// Disk is a file system that runs. Its methods may be called at any time, from any goroutine.
type Disk struct {
	child *child.Worker
	mount string
}

// Start mounts a disk, and returns when servers can use it. ctx bounds the start only. What an earlier disk left at the
// same place when it was killed is cleaned up. The error is [ErrUnavailable] where there can be none.
func Start(ctx context.Context, o Options) (*Disk, error) {
	o = o.WithDefaults()
	if err := o.Validate(); err != nil {
		return nil, err
	}
	for _, path := range []*string{&o.Folder, &o.Mount} { // the process may see another working directory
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

// Stall makes the disk hang until [Disk.Heal]: no sync ends, and once one waits, no write does.
func (d *Disk) Stall() error { return d.do(command{Stall: true}) }

// Slow makes each sync take longer by delay, until [Disk.Heal].
func (d *Disk) Slow(delay time.Duration) error {
	if delay <= 0 {
		return fmt.Errorf("slow disk: delay %v: want more than 0", delay)
	}
	return d.do(command{Slow: delay})
}

// Heal ends Stall and Slow: what waits goes on.
func (d *Disk) Heal() error { return d.do(command{Heal: true}) }

// WriteBack makes durable what was written so far, as Linux does by itself after half a minute. A disk that hangs
// cannot.
func (d *Disk) WriteBack() error { return d.do(command{WriteBack: true}) }

// Cut is a power loss. When it returns, the backing folder has what was durable, and stays like that. Each operation
// since fails with EIO. What survived is seen by a new disk on the same folder, after [Disk.Close].
func (d *Disk) Cut() error { return d.do(command{Cut: true}) }

// Counts returns what came to the disk so far.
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
		return a, fmt.Errorf("%w: %s", ErrUnavailable, strings.TrimPrefix(a.Error, ErrUnavailable.Error()+": "))
	case a.Error != "":
		return a, errors.New(a.Error)
	}
	return a, nil
}

// Close heals the disk and unmounts it, also when servers still use it: they get errors. Without a cut, what was
// written stays. It may be called again.
func (d *Disk) Close() error {
	err := d.child.Close()
	_, cleanErr := clean(d.mount) // one that lives is another's
	return errors.Join(err, cleanErr)
}
