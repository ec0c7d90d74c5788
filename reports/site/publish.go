package site

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/internal/model"
)

// Options configure Publish.
type Options struct {
	// Title is the headline of the index. If it is empty, a site keeps its title, and a new one gets
	// "raftmark: results".
	Title string
	// PNG also writes each chart as PNG, which about doubles the size of the site.
	PNG bool
	// Compare lists pairs of result names, each with the base result first. Each pair gets a comparison page. Existing
	// comparison pages are kept up to date even if they are not listed here.
	Compare [][2]string
	// Pack compresses the CSV files of the added results. Thin implies Pack, and also omits per-operation data and
	// exports. Histories includes the client histories that `raftmark check` needs.
	Pack, Thin, Histories bool
	// KeepNames keeps hosts, logins and home directories. By default, all results of the site get stand-ins for them.
	KeepNames bool
	// KeepRaw is the number of the newest results that keep their raw data in the site. An overview counts as one,
	// together with its parts. The others keep their numbers and a report. 0 deletes nothing.
	KeepRaw int
}

// Published describes a site after Publish.
type Published struct {
	Page    string   // path of the index
	Results int      // number of readable results
	Added   []string // names of the new results, and of those that have more rounds now
	Pruned  []string // names of the results whose raw data was deleted
	Bytes   int64    // size of the published files
	// Corrupt has the name and the error of each result that is no longer readable.
	Corrupt []string
	// Warnings lists the rendered results that cannot be traced to an exact source commit, or whose arm names may have
	// a secret. They are still published. It also lists the user's files that were kept, and says if the site is large.
	Warnings []string
}

// ErrSource is wrapped by errors about an unusable result or site directory.
var ErrSource = errors.New("cannot publish")

// Publish adds results to the site in the directory out, which it creates if needed. It renders these results, those
// whose files have changed, the index and the trends. Without dirs, it renders all pages. If another Publish is writing
// to the site, it waits.
func Publish(out string, dirs []string, o Options) (*Published, error) {
	if o.KeepRaw < 0 {
		return nil, fmt.Errorf("%w: the number of results that keep their raw data is negative: %d", ErrSource, o.KeepRaw)
	}
	s := &pages{dir: out, options: o, all: len(dirs) == 0}
	dirs, overviews, err := splitOverviews(dirs)
	if err != nil {
		return nil, err
	}

	names, err := validateAll(out, dirs)
	if err != nil {
		return nil, err
	}

	unlock, err := outdir.Lock(out, true)
	if err != nil {
		return nil, fmt.Errorf("create site: %w", err)
	}
	defer unlock()

	if err := checkVersions(out); err != nil {
		return nil, err
	}
	existing, err := recoverSite(out)
	if err != nil {
		return nil, fmt.Errorf("clean up after an interrupted publish: %w", err)
	}
	if err := checkConflicts(out, dirs, names, overviews); err != nil {
		return nil, err
	}
	s.scan(existing)
	if err := s.checkAnonymizable(dirs); err != nil {
		return nil, err
	}

	p := &Published{Page: filepath.Join(out, pageFile)}
	for i, dir := range dirs {
		fresh, err := s.add(dir, names[i])
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrSource, dir, err)
		}
		if fresh {
			p.Added = append(p.Added, names[i])
		}
	}
	if err := s.addOverviews(overviews); err != nil {
		return nil, err
	}
	if len(s.entries) == 0 {
		return nil, fmt.Errorf("%w: %s contains no results", ErrSource, out)
	}

	s.title = cmp.Or(o.Title, titleOf(out))
	if p.Bytes, err = s.write(); err != nil {
		return nil, err
	}

	for _, e := range s.entries {
		if e.err != nil {
			p.Corrupt = append(p.Corrupt, e.name+": "+e.err.Error())
		}
	}
	p.Results = len(s.entries) - len(p.Corrupt)
	p.Pruned = s.pruned
	p.Warnings = s.warnings
	if warning := sizeWarning(p.Bytes, o.KeepRaw); warning != "" {
		p.Warnings = append(p.Warnings, warning)
	}
	return p, nil
}

// recoverSite completes or deletes what an interrupted Publish left behind, and returns the names of the site's
// results and overviews. The caller holds the lock.
func recoverSite(site string) (names []string, err error) {
	if err := atomicfile.Recover(site); err != nil {
		return nil, err
	}
	names, err = dataDirs(site)
	dirs := []string{trendsDir}
	for _, name := range names {
		dirs = append(dirs, name, filepath.Join(name, result.ReportDir))
	}
	comparisons, _ := fs.Glob(os.DirFS(site), compareDir+"/*"+between+"*") // the pattern is valid
	for _, dir := range append(dirs, comparisons...) {
		err = errors.Join(err, atomicfile.Recover(filepath.Join(site, dir)))
	}
	return names, err
}

// checkConflicts rejects the results and overviews whose names the site already uses for something else.
func checkConflicts(out string, dirs, names []string, overviews map[string]overview.Index) error {
	var errs []error
	for _, name := range slices.Concat(names, slices.Sorted(maps.Keys(overviews))) {
		to := filepath.Join(out, name)
		if info, err := os.Lstat(to); err == nil && info.Mode()&fs.ModeSymlink != 0 {
			errs = append(errs, fmt.Errorf("%w: %s is a symbolic link: remove it, so that the site gets a copy", ErrSource, to))
		}
	}

	for i, dir := range dirs {
		to := filepath.Join(out, names[i])
		if _, err := sameResult(dir, to); err != nil && !extends(dir, to) {
			errs = append(errs, fmt.Errorf("%w: %s: %w", ErrSource, dir, err))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(overviews)) {
		dir := filepath.Join(out, name)
		there, err := overview.Read(dir)
		if looksLikeResult(dir) || (overview.Is(dir) && (err != nil || !maps.Equal(there.Parts, overviews[name].Parts))) {
			errs = append(errs, fmt.Errorf("%w: the site already has a different result named %s", ErrSource, name))
		}
	}
	return errors.Join(errs...)
}

// untraceable returns why readers cannot rebuild the programs of a result, or "" if they can.
func untraceable(m *result.Manifest) string {
	own := result.Build{Version: m.Version, Commit: m.Commit, Dirty: m.Dirty}
	for _, build := range append(model.Builds(m), own) {
		switch {
		case build.Commit == "" && build != own && len(m.Builds) == 0:
			return fmt.Sprintf("identifies a program only by its %s: measure again with this release to record its commit",
				build.Version)
		case build.Commit == "":
			return fmt.Sprintf("records no commit (version %q): measure with a program built by make build in a git checkout",
				build.Version)
		case build.Dirty:
			return "was measured with uncommitted changes in raftmark's source: commit them, rebuild and measure again"
		}
	}
	return ""
}

// validateAll validates the site and all results before anything is written, and returns the names of the results.
func validateAll(out string, dirs []string) (names []string, err error) {
	var errs []error
	if err := checkSite(out); err != nil {
		errs = append(errs, err)
	}

	seen := map[string]string{}
	for _, dir := range dirs {
		name, err := validateResult(dir)
		if other, twice := seen[name]; err == nil && twice {
			err = fmt.Errorf("has the same name as %s", other)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%w: %s: %w", ErrSource, dir, err))
			continue
		}
		seen[name] = dir
		names = append(names, name)
	}

	return names, errors.Join(errs...)
}

func validateResult(dir string) (name string, err error) {
	full, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	name = filepath.Base(full)
	if err := checkName(name); err != nil {
		return "", err
	}
	_, err = openFully(dir)
	return name, err
}

// checkSite refuses to overwrite a result or an index page that raftmark did not write.
func checkSite(out string) error {
	if outdir.Generated(filepath.Join(out, result.ManifestFile)) {
		return fmt.Errorf("%w: %s is a result directory: choose another directory for the site", ErrSource, out)
	}
	for _, name := range []string{pageFile, outdir.StyleFile} {
		if info, err := os.Stat(out); err == nil && info.IsDir() && outdir.Foreign(filepath.Join(out, name)) {
			return fmt.Errorf("%w: %s contains a file %s that raftmark did not write: publish into a subdirectory, such as %s",
				ErrSource, out, name, filepath.Join(out, "benchmarks"))
		}
	}
	return nil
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

	var sums strings.Builder
	for _, name := range names {
		path := filepath.Join(dir, name)
		switch {
		case name == result.ChecksumsFile:
			continue
		case o.Thin && omittedWhenThin(name), name == result.CheckpointFile:
			if err := os.Remove(path); err != nil {
				return err
			}
			continue
		case (o.Pack || o.Thin) && packed(name):
			if err := result.Pack(path); err != nil {
				return err
			}
			name += result.PackedSuffix
			path += result.PackedSuffix
		}

		sum, err := checksum.File(path)
		if err != nil {
			return err
		}
		fmt.Fprintf(&sums, "%s  %s\n", sum, name)
	}

	return os.WriteFile(filepath.Join(dir, result.ChecksumsFile), []byte(sums.String()), 0o644)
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
