package study

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/scenario"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/textfile"
)

const (
	// CellsDir is the directory of the finished cells. A cell is the result of one scenario.
	CellsDir = "cells"
	// unfinishedDir holds the files of the cell in progress, or of the last cell that failed.
	unfinishedDir = "unfinished"
)

// Folder is a directory of cells.
type Folder struct {
	Path string // created if it is missing
}

// Finished reports whether a cell already has a result for the scenario s that was not invalidated by host noise.
func (f Folder) Finished(cell string, s scenario.Scenario) (bool, error) {
	dir := filepath.Join(f.Path, CellsDir, cell)
	has, err := os.ReadFile(filepath.Join(dir, result.ScenarioFile))
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	summary, err := f.summary(cell)
	if err != nil {
		return false, err
	}

	stored, err := scenario.Parse(cell, has)
	if err == nil && stored.Interleave == "" && s.Interleave == "runs" {
		s.Interleave = "" // releases without that key always measured whole runs
	}
	if err == nil && s.Budget > 0 {
		s.Budget = max(s.Budget, stored.Budget) // the cell may have had more than its share
		if q := summary.Sequential; q != nil && (len(analysis.Open(q.Pairs)) == 0 || resumable(dir)) {
			s.Budget = stored.Budget // it needs no more time, or Extend adds it
		}
	}

	scenario, err := scenario.Marshal(s)
	if err != nil {
		return false, err
	}

	if !sameValues(has, scenario) {
		return false, errors.New("it was measured with another plan, such as other runs or a smaller budget: " +
			"choose another directory with --output")
	}

	// Keep a result with a safety violation even if the host was noisy, because a rerun might not reproduce it.
	unsafe := slices.ContainsFunc(summary.Arms, func(arm result.Arm) bool { return arm.Safety.Violated() })
	return unsafe || !slices.ContainsFunc(summary.Findings, result.Finding.Noise), nil
}

// sameValues reports whether two YAML files have the same values. Releases differ in which texts they quote.
func sameValues(a, b []byte) bool {
	var first, second any
	return textfile.Unmarshal(a, &first) == nil && textfile.Unmarshal(b, &second) == nil &&
		reflect.DeepEqual(first, second)
}

// summary reads the summary of a finished cell.
func (f Folder) summary(cell string) (summary result.Summary, err error) {
	text, err := os.ReadFile(filepath.Join(f.Path, CellsDir, cell, result.SummaryFile))
	if err != nil {
		return summary, err
	}
	if err := json.Unmarshal(text, &summary); err != nil {
		return summary, fmt.Errorf("%s: %w", result.SummaryFile, err)
	}
	summary.FillFindings()
	return summary, nil
}

// Measure runs a cell in a working directory, and moves it to the finished cells if it completes. The files of a failed
// cell, including the node logs, stay until the next cell starts. A cell to which rounds can be added keeps
// all its files, even if it was interrupted. Measure overrides o.Dir.
func (f Folder) Measure(ctx context.Context, cell string, o bench.Options) error {
	scratch, err := outdir.Scratch(filepath.Join(f.Path, unfinishedDir))
	if err != nil {
		return err
	}

	dir := filepath.Join(scratch, cell)
	home := filepath.Join(f.Path, CellsDir, cell)
	if err := errors.Join(os.MkdirAll(dir, 0o755), os.MkdirAll(filepath.Dir(home), 0o755)); err != nil {
		return err
	}

	o.Dir = dir
	outcome, err := bench.Run(ctx, o)
	if err != nil {
		return err
	}

	var interrupted error
	if outcome.Interrupted {
		interrupted = context.Cause(ctx)
	}

	kept := []string{result.SummaryFile, result.ManifestFile, result.ScenarioFile}
	if resumable(dir) {
		if kept, err = fs.Glob(os.DirFS(dir), "*"); err != nil {
			return err
		}
	} else if outcome.Interrupted && outcome.Summary.Verdict != result.VerdictUnsafe {
		return errors.Join(interrupted, os.RemoveAll(scratch))
	}

	if err := store(dir, home, kept); err != nil {
		return err
	}
	return errors.Join(interrupted, os.RemoveAll(scratch))
}

// resumable reports whether the result in dir has a checkpoint.
func resumable(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, result.CheckpointFile))
	return err == nil
}

// Used returns how much of its budget a finished cell has used, if rounds must be added to reach the given budget.
// Otherwise, ok is false. A cell that was only interrupted is not an error if it cannot continue, such as after a
// rebuild: it keeps its rounds, so that the remaining cells can be measured.
func (f Folder) Used(cell string, budget scenario.Duration) (used scenario.Duration, ok bool, err error) {
	dir := filepath.Join(f.Path, CellsDir, cell)
	if !resumable(dir) {
		return 0, false, nil
	}

	r, err := result.Open(dir)
	if err != nil {
		return 0, false, err
	}

	stored, err := scenario.Parse(cell, r.Scenario)
	if err != nil {
		return 0, false, err
	}

	raised := budget > stored.Budget
	if q := r.Summary.Sequential; (!raised && !r.Manifest.Interrupted) || q == nil || len(analysis.Open(q.Pairs)) == 0 {
		return 0, false, nil
	}

	s, err := bench.Resumable(dir)
	if err != nil && raised {
		return 0, false, fmt.Errorf("%w: choose another directory with --output", err)
	}
	return s.Budget, err == nil && s.Budget < budget, nil
}

// Extend adds rounds to a finished cell, until it has used the budget of o.Scenario. Extend overrides o.Dir.
func (f Folder) Extend(ctx context.Context, cell string, o bench.Options) error {
	o.Dir = filepath.Join(f.Path, CellsDir, cell)
	o.Resume = true
	outcome, err := bench.Run(ctx, o)
	if err == nil && outcome.Interrupted {
		return context.Cause(ctx)
	}
	return err
}

// store moves those of the named files that dir has to home, all at once. Other files in home stay.
func store(dir, home string, names []string) error {
	move := func(fresh string) error {
		for _, name := range names {
			err := os.Rename(filepath.Join(dir, name), filepath.Join(fresh, name))
			if err != nil && !errors.Is(err, os.ErrNotExist) {
				return err
			}
		}
		return nil
	}

	if _, err := os.Stat(home); err == nil {
		return atomicfile.ReplaceFiles(home, move)
	}

	fresh, err := atomicfile.TempDir(dir) // not among the cells, where a leftover would be read as one
	if err == nil {
		err = move(fresh)
	}
	if err != nil {
		return err
	}
	return os.Rename(fresh, home)
}
