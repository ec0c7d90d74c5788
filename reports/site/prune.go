package site

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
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

// prune marks the raw data of all but the newest Options.KeepRaw measurements for deletion, which the next refresh
// carries out. An overview counts as one measurement, together with its parts.
func (s *pages) prune() error {
	if s.options.KeepRaw == 0 {
		return nil
	}

	for _, pair := range s.options.Compare { // a mistake must fail the command before it deletes anything
		if _, err := s.comparison(pair); err != nil {
			return fmt.Errorf("compare %s with %s: %w", pair[1], pair[0], err)
		}
	}

	recent := map[*entry]bool{}
	all := s.measurements()
	for _, m := range all[:min(len(all), s.options.KeepRaw)] {
		recent[m.entry] = true
		for _, part := range s.partsOf(m.entry) {
			recent[part] = true
		}
	}

	var originals []string
	for _, e := range s.entries {
		hasRaw := slices.ContainsFunc(e.Files, func(f file) bool { return isRaw(f.Name) })
		if recent[e] || e.err != nil || e.Pruned || !hasRaw {
			continue
		}
		if !e.Copy {
			originals = append(originals, e.name)
		} else if err := s.pruneResult(e); err != nil {
			return fmt.Errorf("delete the raw data of %s: %w", e.name, err)
		}
	}

	if len(originals) > 0 {
		s.warnings = append(s.warnings, fmt.Sprintf("kept the raw data of %s, which may be the only copy: "+
			"to let --keep-raw delete it, publish the result again from a directory outside the site",
			format.Named(originals, "result")))
	}
	return nil
}

// pruneResult records in the digest which files to delete.
func (s *pages) pruneResult(e *entry) (err error) {
	r, err := openFully(e.dir)
	if err != nil { // refresh reports the result as corrupt
		return e.invalidate()
	}
	if e.Deleting, err = dispensable(r); err != nil {
		return err
	}

	e.Pruned = true
	if len(e.Deleting) > 0 {
		s.pruned = append(s.pruned, e.name)
	}
	return e.invalidate()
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

// finishPruning deletes the files that the digest lists for deletion. It can be repeated after an interruption.
func (e *entry) finishPruning() error {
	if len(e.Deleting) == 0 {
		return nil
	}

	sums, err := readSums(e.dir)
	if err == nil {
		for _, name := range e.Deleting {
			delete(sums, name)
		}
		var list bytes.Buffer
		_ = sums.Write(&list) // writes to a bytes.Buffer cannot fail
		err = writeFile(filepath.Join(e.dir, checksumsFile), list.Bytes())
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	for _, name := range e.Deleting {
		if err := os.Remove(filepath.Join(e.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	_ = os.Remove(filepath.Join(e.dir, result.HistoryDir)) // fails unless it is empty
	e.Deleting = nil
	return nil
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
