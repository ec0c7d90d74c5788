package loadcommand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/loadgen"
)

// verifyTimeout is the timeout of each read for --verify. It is long enough to outlast an election.
const verifyTimeout = 10 * time.Second

// verifyOpsMax is the maximum number of operations held in memory for verification, at about 300 B each. A key with
// more operations is not verified.
const verifyOpsMax = 1 << 22

// historyOpBytes is the approximate size of an operation in the file.
const historyOpBytes = 25

// history records all operations in a file: the one named by --history, or a temporary file if only --verify is set.
type history struct {
	seed      uint64
	workload  loadgen.Workload
	writer    *check.Writer
	stream    *loadgen.Stream // nil until the load starts
	temporary bool
	completed bool
}

// openHistory opens the file before the load starts, so that an unwritable path fails early.
func openHistory(path string, verify bool, load loadgen.Options) (*history, error) {
	h := &history{seed: load.Seed, workload: load.Workload}
	if path == "" {
		file, err := os.CreateTemp("", "raftmark-verify-*.csv.gz")
		if err != nil {
			return nil, fmt.Errorf("--verify: %w", err)
		}
		path, h.temporary = file.Name(), true
		_ = file.Close() // nothing was written
	}
	var err error
	if h.writer, err = check.Create(path, load.Seed, load.Workload); err != nil {
		return nil, fmt.Errorf("--history: %w", err)
	}
	if verify && !h.writer.Regular() {
		_ = h.writer.Abandon()
		return nil, fmt.Errorf("--history %s with --verify: want a regular file, because it is read again", path)
	}
	return h, nil
}

// warnIfDiskFull prints a warning if the expected history exceeds the free disk space.
func (h *history) warnIfDiskFull(f *loadFlags, notes io.Writer) {
	if !h.writer.Regular() {
		return // a pipe or device needs no disk space
	}
	var disk unix.Statfs_t
	if err := unix.Statfs(filepath.Dir(h.writer.Path()), &disk); err != nil || f.opts.Closed || f.opts.Duration == 0 {
		return
	}
	free := float64(disk.Bavail) * float64(disk.Bsize)
	wanted := historyOpBytes * f.opts.Operations()
	if wanted > free {
		fmt.Fprintf(notes, "warning: the history takes about %.1f MB, but %s has only %.1f MB free: it will be "+
			"incomplete\n", wanted/1e6, filepath.Dir(h.writer.Path()), free/1e6)
	}
}

// begin overwrites any previous history file, so that stale data cannot be mistaken for this run's history if the
// process is killed.
func (h *history) begin() error { return h.writer.Flush() }

// start returns the recorder that writes the history.
func (h *history) start() loadgen.Recorder {
	h.stream = loadgen.NewStream(h.seed, func(entries []loadgen.Entry) error { return h.writer.Write(entries, false) })
	return h.stream
}

// end closes the history, unless the complete method has already done so. It removes the file if the file is temporary,
// or was created for a load that never started.
func (h *history) end() {
	switch {
	case h.completed:
	case h.stream == nil:
		_ = h.writer.Abandon() // nothing was written
	default:
		dropped, _ := h.stream.Close() // another error was already reported
		_ = h.writer.Close(dropped)
	}
	if h.temporary {
		_ = os.Remove(h.writer.Path()) // it may already be removed
	}
}

// complete writes the rest of the history and, with --verify, reads the written keys back. It adds errors to the
// report.
func (h *history) complete(ctx context.Context, r *loadRun) {
	h.completed = true
	stuck := r.generator.Counters().InFlight // these operations may have been applied, but are not recorded
	dropped, err := h.stream.Close()
	dropped += stuck
	err = cmp.Or(err, h.writer.Flush())
	if err == nil && r.flags.verify && !r.report.Interrupted {
		if r.opts.Duration == 0 {
			ctx = context.WithoutCancel(ctx) // the interrupt only ends the load; still verify
		}
		lost := check.LostReport{Dropped: dropped}
		err = h.readBack(ctx, r, &lost)
		if err != nil {
			lost.Unread++ // a lower bound: the remaining keys were not read
		}
		if errors.Is(err, context.Canceled) {
			err, r.report.Interrupted = nil, true
		}
		r.report.Verified = &lost
	}
	if err = cmp.Or(err, h.writer.Close(dropped)); err != nil {
		r.report.fail(err)
	}
}

// readBack reads each written key, and checks its value against the recorded writes.
func (h *history) readBack(ctx context.Context, r *loadRun, lost *check.LostReport) error {
	next := uint64(r.generator.Counters().Offered)
	limits := check.ReadLimits{OpsMax: verifyOpsMax}
	return check.EachPart(h.writer.Path(), limits, func(part *check.History) error {
		part.Dropped-- // until Close, the header reports one dropped operation as a placeholder
		keys := part.WrittenKeys()
		reads := loadgen.NewTrace(h.seed, max(1, len(keys)))
		err := loadgen.ReadBack(ctx, r.target, keys, next, verifyTimeout, r.clock, reads)
		next += uint64(len(keys))
		part.AddFinal(reads, h.workload)
		lost.Add(check.LostWrites(part))
		if err != nil {
			err = fmt.Errorf("read back: %w", err)
		}
		return errors.Join(err, h.writer.Write(reads.Entries(), true), h.writer.Flush())
	})
}
