package site

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
)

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

// add copies a result into the site, and marks it for rendering. It reports whether the result is new or has more
// rounds now.
func (s *pages) add(dir, name string) (fresh bool, err error) {
	to, err := s.stage.checkOut(name)
	if err != nil {
		return false, err
	}

	switch {
	case !exists(to):
		fresh = true
		err = atomicfile.CreateDir(to, func(empty string) error { return copyResult(dir, empty, s.options) })
	case extends(dir, to):
		fresh = true
		err = replace(dir, to, s.options)
	}
	if err != nil {
		return false, err
	}

	e := s.load(name)
	e.added = fresh
	e.Pruned = e.Pruned && !fresh
	return fresh, e.invalidate()
}

// copyResult copies the files of a result to a new directory. It then verifies, redacts and optionally compresses the
// copy.
func copyResult(dir, fresh string, o Options) error {
	names, err := filesOf(dir)
	if err != nil {
		return err
	}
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

// sameMeasurement reports whether two directories hold one result. It does not compare their files, because a copy has
// stand-ins, and may be thin or pruned.
func sameMeasurement(dir, copied string) bool {
	here, errHere := readManifest(dir)
	there, errThere := readManifest(copied)
	return errHere == nil && errThere == nil && here.Seed == there.Seed &&
		here.Started.Equal(there.Started) && here.Finished.Equal(there.Finished)
}

func readManifest(dir string) (m result.Manifest, err error) {
	data, err := os.ReadFile(filepath.Join(dir, result.ManifestFile))
	if err == nil {
		err = json.Unmarshal(data, &m)
	}
	return m, err
}

// filesOf lists the files of a result or of its histories according to SHA256SUMS. An unfinished result has none, so
// the names of its files decide. Any other file may be a log.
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
		isHistory := filepath.Base(dir) == result.HistoryDir && strings.Contains(e.Name(), ".csv")
		if e.Type().IsRegular() && !hidden(e.Name()) && (isResultFile(e.Name()) || isHistory) {
			names = append(names, e.Name())
		}
	}
	return names, err
}

// isResultFile reports whether a benchmark writes a file with that name into the directory of its result.
func isResultFile(name string) bool {
	isSystemFile, _ := path.Match(result.SystemFile("*"), name) // the pattern is valid
	return isSystemFile || (path.Dir(name) == "." && isRaw(name)) || slices.Contains([]string{
		result.ManifestFile, result.SummaryFile, result.ScenarioFile, result.CalibrationFile, result.TrialsFile,
		result.SaturationFile, result.ElectionsFile, result.ElectionsTrialsFile, result.ElectionsHoursFile,
	}, name)
}

// omittedWhenThin reports whether Options.Thin omits the file: per-operation data, profiles and summary exports.
func omittedWhenThin(name string) bool {
	suffixed := strings.HasSuffix(name, result.PercentilesSuffix) || strings.HasSuffix(name, result.ProfileSuffix)
	return suffixed || slices.Contains([]string{
		result.OpsFile, result.IntervalsFile, result.FollowersFile, result.SummaryCSVFile, result.BenchfmtFile,
		result.SmallerIsBetterFile, result.BiggerIsBetterFile,
	}, name)
}

// packed reports whether Options.Pack compresses the file.
func packed(name string) bool {
	return slices.Contains([]string{
		result.TimelineFile, result.StagesFile, result.FollowersFile, result.EventsFile, result.ExchangeFile,
		result.SeriesFile,
	}, name)
}

// reduce applies Options.Pack and Options.Thin to a copied result, and rewrites its checksums. It always deletes the
// checkpoint, which identifies the host and cannot be redacted.
func reduce(dir string, o Options) error {
	names, err := filesOf(dir)
	if err != nil {
		return err
	}

	var kept []string
	for _, name := range names {
		path := filepath.Join(dir, name)
		switch {
		case o.Thin && omittedWhenThin(name), name == result.CheckpointFile:
			err = os.Remove(path)
		case (o.Pack || o.Thin) && packed(name):
			err = result.Pack(path)
			kept = append(kept, name+result.PackedSuffix)
		default:
			kept = append(kept, name)
		}
		if err != nil {
			return err
		}
	}
	return writeSumsOf(dir, kept)
}

// copyHistories copies and verifies the client histories, which are the input of the safety checks.
func copyHistories(from, to string, pack bool) error {
	from, to = filepath.Join(from, result.HistoryDir), filepath.Join(to, result.HistoryDir)
	names, err := filesOf(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o755); err != nil {
		return err
	}
	if err := copyFiles(from, to, names); err != nil {
		return err
	}

	if err := result.VerifyHistories(to); err != nil || !pack {
		return err
	}
	return result.PackHistories(to)
}

func copyFiles(from, to string, names []string) error {
	for _, name := range names {
		if err := copyOf(filepath.Join(from, name)).create(filepath.Join(to, name)); err != nil {
			return err
		}
	}
	return nil
}
