package bench

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/bench/internal/experiment"
	"github.com/raftmark/raftmark/bench/result"
)

// rewind discards the measurements of the round that was cut short, unless it is the first or violates safety.
func (b *bench) rewind() {
	if b.Last == nil {
		return
	}
	evidence := func(f result.Finding) bool { return experiment.Unsafe(f) && (f.Run == 0 || f.Run > b.Last.Rounds) }
	if slices.ContainsFunc(b.Arms, func(a *experiment.Arm) bool { return slices.ContainsFunc(a.Findings, evidence) }) {
		return
	}

	b.Undo()
	b.rewound = true
}

// trim removes the round that rewind discarded from the files that were written during the runs. All files of the
// result must exist.
func (b *bench) trim() error {
	if !b.rewound {
		return nil
	}

	r, err := result.Open(b.Dir)
	if err == nil {
		err = b.openStreams()
	}
	if err != nil {
		return err
	}
	if err := b.copyStreams(r); err != nil {
		b.Ops.Abort()
		b.Intervals.Abort()
		return err
	}

	histories, err := historiesOf(b.Dir)
	errs := []error{err, b.replaceStream(result.OpsFile, b.Ops), b.replaceStream(result.IntervalsFile, b.Intervals)}
	for _, path := range histories {
		if b.afterCheckpoint(path) {
			errs = append(errs, b.Writer.RemoveHistory(path))
		}
	}

	runs, _ := os.ReadDir(b.DataDir()) // without it, there is nothing to remove
	for _, run := range runs {
		if b.afterCheckpoint(run.Name()) {
			errs = append(errs, os.RemoveAll(filepath.Join(b.DataDir(), run.Name())))
		}
	}
	return errors.Join(errs...)
}

// trimBytes returns the free space that trim can need, because it copies the operations of all complete rounds.
func (b *bench) trimBytes() float64 {
	if b.Ops == nil || (b.Pairs == nil && b.Scenario.Runs < 2) {
		return 0
	}
	return float64(b.Ops.Bytes())
}

// stream is a file that is written during the runs.
type stream interface {
	Close() error
	Abort()
}

// replaceStream commits the trimmed copy of a file. If a full disk prevented the original, the copy is empty, and would
// claim that there were no operations.
func (b *bench) replaceStream(name string, trimmed stream) error {
	if _, err := os.Stat(filepath.Join(b.Dir, name)); errors.Is(err, fs.ErrNotExist) {
		trimmed.Abort()
		return nil
	}
	return trimmed.Close()
}

// copyStreams writes the operations and intervals of r that belong to the runs that the arms have recorded.
func (b *bench) copyStreams(r *result.Result) error {
	ends := map[string]time.Duration{}
	for _, arm := range b.Arms {
		ends[arm.Name] = arm.End
	}

	for row, err := range r.Ops() {
		if err == nil && row.IntendedUs < ends[row.Arm].Microseconds() {
			err = b.Ops.Write(row)
		}
		if err != nil {
			return err
		}
	}

	for i, err := range r.Intervals() {
		if err == nil && i.From < ends[i.Arm] {
			err = b.Intervals.Write(i)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// historiesOf returns the histories of the result in dir, which may have none.
func historiesOf(dir string) ([]string, error) {
	paths, err := result.Histories(filepath.Join(dir, result.HistoryDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return paths, err
}

// afterCheckpoint reports whether a history or a data directory belongs to a round after the last complete one.
func (b *bench) afterCheckpoint(path string) bool {
	var round int
	_, err := fmt.Sscanf(filepath.Base(path), "run%d", &round)
	return err == nil && round > b.Last.Rounds
}
