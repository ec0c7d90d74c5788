package site

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/layout"
)

// entry is a result directory in the site.
type entry struct {
	name     string         // the directory's name
	result   *result.Result // nil if err is set
	err      error          // why the result is unreadable
	rendered reports.Rendered
}

// started returns the start of the measurement, or the zero time for an unreadable result.
func (e *entry) started() time.Time {
	if e.err != nil {
		return time.Time{}
	}
	return e.result.Manifest.Started
}

// goodName matches the directory names that need no escaping in links.
var goodName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._+-]*$`)

func checkName(name string) error {
	switch {
	case !goodName.MatchString(name) || strings.Contains(name, "..") || strings.HasSuffix(name, "."):
		return fmt.Errorf("invalid name %q: use letters, digits and . _ + -, starting with a letter or digit", name)
	case name == trendsDir || name == compareDir || name == pageFile || name == markdownFile || name == checksumsFile:
		return fmt.Errorf("the name %q is reserved: rename the directory", name)
	}
	return nil
}

// read returns the results of a site, sorted by name.
func read(dir string) ([]*entry, error) {
	dirs, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("read site: %w", err)
	}

	var entries []*entry
	for _, f := range dirs {
		if !f.IsDir() || strings.HasPrefix(f.Name(), ".") || f.Name() == trendsDir || f.Name() == compareDir {
			continue
		}
		path := filepath.Join(dir, f.Name())
		if !looksLikeResult(path) {
			continue
		}
		e := &entry{name: f.Name()}
		e.result, e.err = openFully(path)
		entries = append(entries, e)
	}

	return entries, nil
}

// looksLikeResult reports whether dir is a result, even a corrupt one. The names of its files do not suffice, because
// a web site may have its own manifest.json or SHA256SUMS.
func looksLikeResult(dir string) bool {
	exists := false
	for _, name := range []string{result.ManifestFile, result.SummaryFile, result.ChecksumsFile} {
		path := filepath.Join(dir, name)
		if name != result.ChecksumsFile && outdir.Generated(path) {
			return true
		}
		if _, err := os.Lstat(path); err == nil {
			exists = true
		}
	}
	return exists && hasReport(dir)
}

func hasReport(dir string) bool {
	return outdir.Generated(filepath.Join(dir, result.ReportDir, layout.MarkdownFile))
}

// dataDirs returns the names of the results and overviews of a site.
func dataDirs(site string) (names []string, err error) {
	all, err := os.ReadDir(site)
	for _, f := range all {
		dir := filepath.Join(site, f.Name())
		if f.IsDir() && !strings.HasPrefix(f.Name(), ".") && (looksLikeResult(dir) || looksLikeOverview(dir)) {
			names = append(names, f.Name())
		}
	}
	return names, err
}

// openFully opens a result and also validates the files that result.Open does not read.
func openFully(dir string) (*result.Result, error) {
	r, err := result.Open(dir)
	if err != nil {
		// Unwrap the error to drop the local path, so that the site's content does not depend on its location.
		return nil, cmp.Or(errors.Unwrap(err), err)
	}
	if _, _, _, err := r.Elections(); err != nil {
		return nil, err
	}
	if _, err := os.Lstat(filepath.Join(dir, result.OpsFile)); errors.Is(err, fs.ErrNotExist) {
		return r, nil
	}

	for _, err := range r.Ops() {
		if err != nil {
			return nil, err
		}
	}
	return r, nil
}

// add copies a result into the site, unless the site already has it. It replaces a copy with fewer rounds.
func add(site, dir, name string, o Options) error {
	to := filepath.Join(site, name)
	if extends(dir, to) {
		return replace(dir, to, o)
	}
	same, err := sameResult(dir, to)
	if err != nil || same {
		return err
	}
	names, err := filesOf(dir)
	if err != nil {
		return err
	}
	return atomicfile.CreateDir(to, func(fresh string) error { return copyResult(dir, fresh, names, o) })
}

// copyResult copies the named files of a result to a new directory. It then verifies, redacts and optionally compresses
// the copy.
func copyResult(dir, fresh string, names []string, o Options) error {
	if err := copyFiles(dir, fresh, names); err != nil {
		return err
	}

	// The source may have changed since it was validated.
	if _, err := openFully(fresh); err != nil {
		return err
	}
	if o.Histories {
		if err := copyHistories(dir, fresh, o.Pack || o.Thin); err != nil {
			return err
		}
	}
	if _, err := redactCopy(fresh, o); err != nil {
		return err
	}
	if o.Pack || o.Thin || slices.Contains(names, result.CheckpointFile) {
		return reduce(fresh, o)
	}

	return nil
}

// sameFiles reports whether the destination directory (to) already holds the result in dir. It returns an error if the
// destination holds a different result.
func sameFiles(dir, to string) (bool, error) {
	there, err := os.Stat(to)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	if here, err := os.Stat(dir); err != nil || os.SameFile(here, there) {
		return true, err
	}

	conflict := func(name string) error {
		return fmt.Errorf("the site already has a different result named %s: %s differs", filepath.Base(to), name)
	}
	for _, name := range []string{result.ManifestFile, result.SummaryFile} {
		a, errA := os.ReadFile(filepath.Join(dir, name))
		b, errB := os.ReadFile(filepath.Join(to, name))
		if (errA == nil) != (errB == nil) || !bytes.Equal(a, b) {
			return false, conflict(name)
		}
	}

	ours, errA := readSums(dir)
	theirs, errB := readSums(to)
	if (errA == nil) != (errB == nil) {
		return false, conflict(checksumsFile)
	}

	for name, sum := range theirs { // a copy published with Options.Thin has fewer files
		if want, ok := ours[name]; ok && want != sum {
			return false, conflict(name)
		}
	}
	return true, nil
}

// filesOf lists the files of a result according to its SHA256SUMS. If that file is missing, it lists all regular files.
func filesOf(dir string) ([]string, error) {
	listed, err := readSums(dir)
	if err == nil {
		return append([]string{checksumsFile}, slices.Sorted(maps.Keys(listed))...), nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	entries, err := os.ReadDir(dir)
	var names []string
	for _, e := range entries {
		if e.Type().IsRegular() && !strings.HasPrefix(e.Name(), ".") {
			names = append(names, e.Name())
		}
	}
	return names, err
}
