package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/format"
)

// isRaw reports whether Options.KeepRaw may delete a file of a result.
func isRaw(name string) bool {
	unpacked := strings.TrimSuffix(name, result.PackedSuffix)
	return path.Dir(name) == result.HistoryDir ||
		(path.Dir(name) == "." && (omittedWhenThin(name) || packed(unpacked) || name == result.TelemetryFile))
}

// prune deletes the raw data of all but the newest Options.KeepRaw measurements, whose reports the next refresh renders
// again. An overview counts as one measurement, together with its parts.
func (s *pages) prune(ctx context.Context) error {
	if s.options.KeepRaw == 0 {
		return nil
	}

	recent := map[*entry]bool{}
	all := s.measurements()
	for _, m := range all[:min(len(all), s.options.KeepRaw)] {
		recent[m.entry] = true
		for _, part := range s.partsOf(m.entry) {
			recent[part] = true
		}
	}

	for _, e := range s.entries {
		hasRaw := slices.ContainsFunc(e.Files, func(f file) bool { return isRaw(f.Name) })
		if recent[e] || e.Pruned || !hasRaw {
			continue
		}
		if err := cmp.Or(s.pruneResult(e), context.Cause(ctx)); err != nil {
			return fmt.Errorf("delete the raw data of %s: %w", e.name, err)
		}
	}
	return nil
}

// pruneResult deletes the dispensable files of a result, and updates its checksums.
func (s *pages) pruneResult(e *entry) error {
	e.Pruned = true
	if err := e.invalidate(); err != nil {
		return err
	}
	r, err := openFully(e.dir)
	if err != nil {
		return e.unreadable(err)
	}
	raw, errRaw := dispensable(r)
	files, errFiles := filesOf(e.dir)
	if err := errors.Join(errRaw, errFiles); err != nil || len(raw) == 0 {
		return err
	}

	for _, name := range raw {
		if err := os.Remove(filepath.Join(e.dir, name)); err != nil {
			return err
		}
	}
	_ = os.Remove(filepath.Join(e.dir, result.HistoryDir)) // fails unless it is empty

	s.pruned = append(s.pruned, e.name)
	return writeSumsOf(e.dir, slices.DeleteFunc(files, func(name string) bool { return slices.Contains(raw, name) }))
}

// dispensable returns the raw data without which a result has the same table of results and the same facts. The numbers
// of some results, especially those of earlier releases, are derived from their records.
func dispensable(r *result.Result) (names []string, err error) {
	files, err := filesWithHistories(r.Dir)
	if err != nil {
		return nil, err
	}
	files = slices.DeleteFunc(files, func(name string) bool { return name == checksumsFile })

	trial, err := os.MkdirTemp("", "raftmark-pruned-*")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(trial)

	// Start without any raw data. If that changes a number, start with all of it, and omit one file after the other.
	names = slices.DeleteFunc(slices.Clone(files), func(name string) bool { return !isRaw(name) })
	if err := copyFiles(r.Dir, trial, slices.DeleteFunc(files, isRaw)); err != nil {
		return nil, err
	}
	want := numbersOf(r)
	same := func() bool {
		reduced, err := openFully(trial)
		return err == nil && numbersOf(reduced) == want
	}
	if same() {
		return names, nil
	}

	records := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return path.Dir(name) != "." })
	if err := copyFiles(r.Dir, trial, records); err != nil || !same() {
		return nil, err
	}
	for _, name := range records {
		if err := os.Remove(filepath.Join(trial, name)); err != nil {
			return nil, err
		}
		if same() {
			continue
		}
		names = slices.DeleteFunc(names, func(other string) bool { return other == name })
		if err := copyFiles(r.Dir, trial, []string{name}); err != nil {
			return nil, err
		}
	}
	return names, nil
}

// numbersOf returns a text that is equal for results with the same numbers.
func numbersOf(r *result.Result) string {
	return string(encodeJSON(analysis.Tabulate(r))) + string(encodeJSON(factsOf(r)))
}

// hostedBytesMax is the size limit of a site on GitHub Pages.
const hostedBytesMax = 1e9

// sizeWarning returns a warning if a site has at least 80% of hostedBytesMax, or else "".
func sizeWarning(size int64, keepRaw int) string {
	if size < .8*hostedBytesMax {
		return ""
	}
	fix := "pass --keep-raw N to keep the raw data of only the newest N results"
	if keepRaw > 0 {
		fix = "lower --keep-raw, or delete old results from the site"
	}
	return fmt.Sprintf("the site has %s MB, and GitHub Pages allows 1 GB: %s", format.Grouped(size/1e6), fix)
}
