package loadcommand

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/raftmark/raftmark/bench/check/spill"
	"github.com/raftmark/raftmark/bench/oprow"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outfile"
	"github.com/raftmark/raftmark/loadgen"
)

// traceOpBytes is the approximate size of an operation in the temporary file of --all-ops.
const traceOpBytes = 30

// allOps is the Recorder for --all-ops. During the load it only fills a trace, which spills to a temporary file. The
// rows are sorted, formatted and compressed afterwards.
type allOps struct {
	*loadgen.Trace
	load   loadgen.Options
	file   *outfile.File
	store  *spill.Store
	failed context.Context // done once the store has failed, and so keeps further operations in memory
	began  time.Time

	mu       sync.Mutex
	from, to time.Duration // the measured time
}

var _ loadgen.Windowed = (*allOps)(nil)

// newAllOps opens the file, so that an unusable one fails before the load, but leaves its content as it is.
func newAllOps(ctx context.Context, path string, load loadgen.Options) (*allOps, error) {
	if err := spill.Probe(os.TempDir()); err != nil {
		return nil, fmt.Errorf("--all-ops: %w; set TMPDIR to a writable directory", err)
	}
	file, err := outfile.Open(ctx, path)
	if err != nil {
		return nil, fmt.Errorf("--all-ops: %w", err)
	}
	if file.Regular() && !strings.HasSuffix(path, ".gz") {
		_ = file.Abandon() // nothing was written
		return nil, fmt.Errorf("--all-ops = %q: want a file name that ends in .gz, such as ops.csv.gz", path)
	}

	failed, fail := context.WithCancelCause(context.Background())
	store := spill.New(os.TempDir(), spill.MemoryBytes, func(err error) {
		fail(fmt.Errorf("--all-ops: %w; set TMPDIR to a directory with more space", err))
	})
	trace := loadgen.NewStoredTrace(load.Seed, store)
	return &allOps{Trace: trace, load: load, file: file, store: store, failed: failed}, nil
}

// diskNeeds returns the disk space that the operations take.
func (a *allOps) diskNeeds() []diskNeed {
	n := a.load.Operations()
	needs := []diskNeed{
		{"the temporary file of --all-ops", os.TempDir(), traceOpBytes*n - spill.MemoryBytes, "set TMPDIR"},
	}
	if a.file.Regular() { // a pipe or device needs no disk space
		dir := filepath.Dir(a.file.Name())
		needs = append(needs, diskNeed{"--all-ops", dir, result.OpRowBytes * n, "it will be incomplete"})
	}
	return needs
}

// begin empties the file, so that a killed load does not leave the operations of an earlier one.
func (a *allOps) begin() error {
	a.began = time.Now()
	if err := a.file.Empty(); err != nil {
		return fmt.Errorf("--all-ops: %w", err)
	}
	return nil
}

// SetWindow implements loadgen.Windowed.
func (a *allOps) SetWindow(from, to time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.from, a.to = from, to
}

// complete writes the file. It returns an error unless the file has all operations that were offered.
func (a *allOps) complete(offered int64) error {
	rows, err := a.write()
	if err == nil && rows < offered {
		err = fmt.Errorf("it has %d of %d operations", rows, offered)
	}
	if err != nil {
		return fmt.Errorf("--all-ops: %s is incomplete: %w", a.file.Name(), err)
	}
	return nil
}

func (a *allOps) write() (rows int64, err error) {
	defer func() { err = cmp.Or(err, a.file.Close()) }()

	buffered := bufio.NewWriterSize(a.file, 1<<16)
	out, err := result.NewOpsEncoder(buffered)
	if err != nil {
		return 0, err
	}

	origin := a.load.Clock.At(a.began)
	label := a.labeler()
	for e := range a.Between(-loadgen.Forever, loadgen.Forever) {
		row := oprow.Of(e, origin)
		row.Arm, row.Run, row.UnixUs = "load", 1, a.began.UnixMicro()+row.IntendedUs
		row.Phase, row.Step = label(e.Intended)
		if err := out.Write(row); err != nil {
			return rows, err
		}
		rows++
	}
	return rows, cmp.Or(out.Close(), buffered.Flush())
}

// labeler returns a function that gives the phase and the step of an intended start. The times must not decrease.
func (a *allOps) labeler() func(intended time.Duration) (phase string, step int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	from, to := a.from, a.to
	step, stepEnd := 0, from
	return func(intended time.Duration) (string, int) {
		switch {
		case intended < from:
			return "warmup", 0
		case intended >= to:
			return "drain", 0
		}
		for ; intended >= stepEnd && step < len(a.load.Steps); step++ {
			stepEnd += a.load.Steps[step].For
		}
		return result.PhaseSteady, step
	}
}

// end frees the temporary file, and removes an output file that was created for a load that never started.
func (a *allOps) end() {
	_ = a.store.Close() // its errors have stopped the load, or left rows missing
	if a.began.IsZero() {
		_ = a.file.Abandon() // nothing was written
	} else {
		_ = a.file.Close() // complete has closed it, unless the load failed
	}
}
