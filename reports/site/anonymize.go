package site

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/checksum"
)

// edit is the change of one file of a result. Its paths are relative to the result, and slash-separated.
type edit struct {
	from, to string
	content  content
}

// anonymize replaces the hosts, logins and home directories in the copy of a result, and updates its checksums. It
// reports whether any file changed.
func anonymize(dir string) (changed bool, err error) {
	edits, err := planEdits(dir)
	if err == nil && len(edits) > 0 {
		err = applyEdits(dir, edits)
	}
	if err != nil {
		return false, fmt.Errorf("replace the names of hosts and users: %w", err)
	}
	return len(edits) > 0, nil
}

// planEdits returns the changes that remove the names from the result in dir.
func planEdits(dir string) (edits []edit, err error) {
	files, err := filesWithHistories(dir)
	if err != nil {
		return nil, err
	}
	s, err := surveyResult(dir, files)
	if err != nil {
		return nil, err
	}
	r, err := newRewriter(dir, s)
	if err != nil {
		return nil, err
	}

	for _, name := range files {
		e := edit{from: name, to: r.fileName(name)}
		file := filepath.Join(dir, name)
		if e.content, err = r.file(file, formatOf(name)); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if e.content == nil && e.to != name {
			e.content = copyOf(file)
		}
		if e.content != nil {
			edits = append(edits, e)
		}
	}
	return edits, nil
}

// filesWithHistories lists the files of a result and of its history directory. The manifest and the summary come first,
// so that the numbers of their stand-ins do not depend on the files that a copy omits.
func filesWithHistories(dir string) ([]string, error) {
	names, err := filesOf(dir)
	if err != nil {
		return nil, err
	}
	first := []string{result.ManifestFile, result.SummaryFile}
	names = append(first, slices.DeleteFunc(names, func(name string) bool { return slices.Contains(first, name) })...)

	histories, err := filesOf(filepath.Join(dir, result.HistoryDir))
	if errors.Is(err, fs.ErrNotExist) {
		return names, nil
	}
	for _, name := range histories {
		names = append(names, path.Join(result.HistoryDir, name))
	}
	return names, err
}

// applyEdits replaces the files and their checksums.
func applyEdits(dir string, edits []edit) error {
	err := atomicfile.ReplaceFiles(dir, func(fresh string) error {
		for _, sub := range []string{".", result.HistoryDir} {
			own := slices.DeleteFunc(slices.Clone(edits), func(e edit) bool { return path.Dir(e.from) != sub })
			if len(own) == 0 {
				continue
			}
			if err := writeEdits(filepath.Join(dir, sub), filepath.Join(fresh, sub), own); err != nil {
				return err
			}
		}
		return nil
	})

	for _, e := range edits {
		if err == nil && e.to != e.from {
			err = os.Remove(filepath.Join(dir, e.from))
		}
	}
	return err
}

// writeEdits writes the edited files of the directory old to fresh, and the updated checksums if old has any.
func writeEdits(old, fresh string, edits []edit) error {
	sums, err := readSums(old)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.MkdirAll(fresh, 0o755); err != nil {
		return err
	}

	edited := checksum.List{}
	for _, e := range edits {
		delete(sums, path.Base(e.from))
		name := path.Base(e.to)
		if err := e.content.create(filepath.Join(fresh, name)); err != nil {
			return fmt.Errorf("%s: %w", e.from, err)
		}
		if edited[name], err = checksum.File(filepath.Join(fresh, name)); err != nil {
			return err
		}
	}
	if sums == nil {
		return nil
	}

	for name, sum := range sums {
		edited[name] = cmp.Or(edited[name], sum)
	}
	var list bytes.Buffer
	_ = edited.Write(&list) // writes to a bytes.Buffer cannot fail
	return os.WriteFile(filepath.Join(fresh, checksumsFile), list.Bytes(), 0o644)
}

// checkDirNames applies checkDirName to the stale results, and to dirs, which are the results to add.
func (s *pages) checkDirNames(dirs []string) error {
	if s.options.KeepNames {
		return nil
	}

	var errs []error
	for _, e := range s.entries {
		if e.stale {
			errs = append(errs, checkDirName(e.dir))
		}
	}
	for _, dir := range dirs {
		errs = append(errs, checkDirName(dir))
	}
	return errors.Join(errs...)
}

// checkDirName refuses a result whose directory is named after a host or a user. The name is the result's address in
// the site and its identity, so a stand-in would break links and could collide with another result.
func checkDirName(dir string) error {
	s, err := surveyResult(dir, []string{result.ManifestFile, result.SummaryFile})
	if err != nil { // a corrupt result, which refresh reports
		return nil
	}
	full, _ := filepath.Abs(dir) // validateAll has resolved it
	if name := filepath.Base(full); s.names.Text(name) != name {
		return fmt.Errorf("%w: the name of the directory %s has a host or a login: rename it, or pass --keep-names",
			ErrSource, dir)
	}
	return nil
}
