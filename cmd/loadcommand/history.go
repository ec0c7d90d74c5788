package loadcommand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/check/verify"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/loadgen"
)

// Approximate disk space per operation: in the history file, and in the temporary file of --verify.
const historyOpBytes, verifyOpBytes = 25, 80

// history records all operations, for the file named by --history and for --verify.
type history struct {
	seed      uint64
	writer    *check.Writer   // nil without --history
	stream    *loadgen.Stream // nil until the load starts
	store     *spill.Store    // nil without --verify, like load
	load      *verify.Load
	completed bool
}

// openHistory opens the file before the load starts, so that an unwritable path fails early.
func openHistory(ctx context.Context, path string, verifies bool, load loadgen.Options) (h *history, err error) {
	if verifies {
		if err := spill.Probe(os.TempDir()); err != nil {
			return nil, fmt.Errorf("--verify: %w; set TMPDIR to a writable directory", err)
		}
	}

	h = &history{seed: load.Seed}
	if path != "" {
		if h.writer, err = check.Create(ctx, path, load.Seed, load.Workload); err != nil {
			return nil, fmt.Errorf("--history: %w", err)
		}
	}
	if verifies {
		h.store = spill.New(os.TempDir(), spill.MemoryBytes, nil)
		h.load = verify.New(load, h.store)
	}

	return h, nil
}

// diskNeeds returns the disk space that the history takes for a load.
func (h *history) diskNeeds(o loadgen.Options) (needs []diskNeed) {
	operations := o.Operations()
	if o.Workload.Preload {
		operations += float64(o.Workload.Keys)
	}

	if h.writer != nil && h.writer.Regular() { // a pipe or device needs no disk space
		dir := filepath.Dir(h.writer.Path())
		needs = append(needs, diskNeed{"the history", dir, historyOpBytes * operations, "it will be incomplete"})
	}
	if h.load != nil {
		needs = append(needs, diskNeed{"--verify", os.TempDir(), verifyOpBytes*operations - spill.MemoryBytes, "set TMPDIR"})
	}
	return needs
}

// begin overwrites any previous history file, so that stale data cannot be mistaken for this run's history if the
// process is killed.
func (h *history) begin() error {
	if h.writer == nil {
		return nil
	}
	return h.writer.Flush()
}

// start returns the recorder of the operations.
func (h *history) start() loadgen.Recorder {
	var recorders []loadgen.Recorder
	if h.writer != nil {
		h.stream = loadgen.NewStream(h.seed, func(entries []loadgen.Entry) error { return h.writer.Write(entries, false) })
		recorders = append(recorders, h.stream)
	}
	if h.load != nil {
		recorders = append(recorders, h.load.Trace)
	}
	return withoutNodes{loadgen.Tee(recorders...)}
}

// withoutNodes omits an operation's node, which is only its position in --targets. The checks would report it as an ID.
type withoutNodes struct{ loadgen.Recorder }

// Record implements loadgen.Recorder.
func (w withoutNodes) Record(op *loadgen.Op) {
	node := op.Node
	op.Node = 0
	w.Recorder.Record(op)
	op.Node = node
}

// end closes the history, unless the complete method has already done so. It removes the file if it was created for a
// load that never started.
func (h *history) end() {
	if h.store != nil && !h.completed {
		_ = h.store.Close() // nothing was verified
	}
	switch {
	case h.completed || h.writer == nil:
	case h.stream == nil:
		_ = h.writer.Abandon() // nothing was written
	default:
		dropped, _ := h.stream.Close() // another error was already reported
		_ = h.writer.Close(dropped)
	}
}

// complete writes the rest of the history and, with --verify, reads the written keys back. It adds errors to the
// report.
func (h *history) complete(ctx context.Context, r *loadRun) {
	h.completed = true
	stuck := r.generator.Counters().InFlight // these operations may have been applied, but are not recorded
	var dropped int64
	var err error
	if h.writer != nil {
		dropped, err = h.stream.Close()
		err = cmp.Or(err, h.writer.Flush())
	}
	if err == nil && h.load != nil && !r.report.Interrupted {
		if r.opts.Duration == 0 {
			ctx = context.WithoutCancel(ctx) // the interrupt only ends the load; still verify
		}

		lost := check.LostReport{Dropped: stuck}
		err = h.readBack(ctx, r, &lost)
		if err != nil {
			lost.Unread++ // a lower bound: the remaining keys were not read
		}
		if errors.Is(err, context.Canceled) {
			err = nil
			r.report.Interrupted = true
		}

		lost.Unread += int(r.evictions.Excused())
		lost.Keys += int(r.evictions.Excused())
		r.report.Verified = &lost
	}

	if h.store != nil {
		// Operations that could not be written stayed in memory, and unreadable ones count as dropped.
		if err := h.store.Close(); err != nil {
			r.report.Warnings = append(r.report.Warnings, fmt.Sprintf("--verify: %v", exit.OneLine(err)))
		}
	}
	if h.writer != nil {
		err = cmp.Or(err, h.writer.Close(dropped+stuck))
	}
	if err == nil && dropped > 0 {
		err = fmt.Errorf("--history: %s lacks %d operations, because it was written too slowly", h.writer.Path(), dropped)
	}
	if err != nil {
		r.report.fail(err)
	}
}

// readBack reads each written key, and checks its value against the recorded writes.
func (h *history) readBack(ctx context.Context, r *loadRun, lost *check.LostReport) error {
	skipped, err := h.load.EachPart(func(part *check.History) error {
		reads, err := h.load.ReadBack(ctx, r.target, part)
		r.evictions.Excuse(ctx, part)
		lost.Add(check.LostWrites(part))
		return h.record(reads.Entries(), err)
	})
	if err != nil || r.evictions.ExcuseKeys(skipped.Keys) {
		return err
	}
	return h.record(h.load.CheckSkipped(ctx, r.target, skipped, 0, lost))
}

// record adds final reads to the history file. err is the error that stopped them, if any.
func (h *history) record(reads []loadgen.Entry, err error) error {
	if err != nil {
		err = fmt.Errorf("read back: %w", err)
	}
	if h.writer == nil {
		return err
	}
	return errors.Join(err, h.writer.Write(reads, true), h.writer.Flush())
}
