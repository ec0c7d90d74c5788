package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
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
	Results int      // number of results
	Added   []string // names of the new results, and of those that have more rounds now
	Pruned  []string // names of the results whose raw data was deleted
	Bytes   int64    // size of the published files
	// Warnings lists the rendered results that cannot be traced to an exact source commit, or whose arm names may have
	// a secret. They are still published. It also lists the user's files that were kept, and says if the site is large.
	Warnings []string
}

var (
	// ErrSource is wrapped by errors about an unusable result, option or site directory.
	ErrSource = errors.New("cannot publish")
	// ErrCorrupt is wrapped by the error for a copy in the site that is no longer readable.
	ErrCorrupt = errors.New("the site has a corrupt result")
)

// Publish adds results to the site in the directory out, which it creates if needed. It renders these results, those
// whose files have changed, the index and the trends. Without dirs, it renders all pages. If another Publish is writing
// to the site, it waits. If it fails or ctx is canceled, the site stays as it was.
func Publish(ctx context.Context, out string, dirs []string, o Options) (*Published, error) {
	if o.KeepRaw < 0 {
		return nil, fmt.Errorf("%w: the number of results that keep their raw data is negative: %d", ErrSource, o.KeepRaw)
	}
	s := &pages{site: out, options: o, all: len(dirs) == 0}
	dirs, overviews, err := splitOverviews(dirs)
	if err != nil {
		return nil, err
	}
	names, err := validateAll(ctx, out, dirs)
	if err != nil {
		return nil, err
	}

	release, err := outdir.Await(ctx, out)
	if err != nil {
		return nil, fmt.Errorf("create site: %w", err)
	}
	defer release()

	if err := checkVersions(out); err != nil {
		return nil, err
	}
	if s.stage, err = openStage(out); err != nil {
		return nil, fmt.Errorf("prepare site: %w", err)
	}

	p, err := s.update(ctx, dirs, names, overviews)
	if err == nil {
		err = context.Cause(ctx)
	}
	if err == nil {
		err = s.stage.commit()
	}

	errClose := s.stage.close()
	if err != nil {
		return nil, errors.Join(s.explain(err), errClose)
	}
	if errClose != nil {
		p.Warnings = append(p.Warnings, "the site is complete, but its working files remain: "+errClose.Error())
	}
	return p, nil
}

// update stages the results in dirs, the overviews, and all pages that they affect.
func (s *pages) update(
	ctx context.Context, dirs, names []string, overviews map[string]overview.Index,
) (*Published, error) {
	existing, err := copiesIn(s.site)
	if err != nil {
		return nil, err
	}
	s.scan(existing)
	if err := errors.Join(s.checkConflicts(dirs, names, overviews), s.checkDirNames(dirs)); err != nil {
		return nil, err
	}

	for _, name := range []string{checksumsFile, pageFile, markdownFile, listFile, outdir.StyleFile, trendsDir} {
		if _, err := s.stage.checkOut(name); err != nil {
			return nil, err
		}
	}

	p := &Published{Page: filepath.Join(s.site, pageFile)}
	for i, dir := range dirs {
		fresh, err := s.add(dir, names[i])
		if err = cmp.Or(context.Cause(ctx), err); err != nil {
			return nil, fmt.Errorf("copy %s: %w", dir, err)
		}
		if fresh {
			p.Added = append(p.Added, names[i])
		}
	}
	if err := s.addOverviews(overviews); err != nil {
		return nil, err
	}
	if len(s.entries) == 0 {
		return nil, fmt.Errorf("%w: %s contains no results", ErrSource, s.site)
	}

	s.title = cmp.Or(s.options.Title, titleOf(s.site))
	if p.Bytes, err = s.write(ctx); err != nil {
		return nil, err
	}

	p.Results = len(s.entries)
	p.Pruned = s.pruned
	for _, warning := range s.warnings {
		p.Warnings = append(p.Warnings, s.stage.inSite(warning))
	}
	if warning := sizeWarning(p.Bytes, s.options.KeepRaw); warning != "" {
		p.Warnings = append(p.Warnings, warning)
	}
	return p, nil
}

// explain returns an error that names the files of the site, and not their staged versions, which are gone.
func (s *pages) explain(err error) error {
	if errors.Is(err, outdir.ErrForeign) {
		err = fmt.Errorf("%w: %w", ErrSource, err)
	}
	return rewordedError{err, s.stage.inSite(err.Error())}
}

type rewordedError struct {
	cause   error
	message string
}

func (e rewordedError) Error() string { return e.message }
func (e rewordedError) Unwrap() error { return e.cause }

// checkConflicts rejects the results and overviews whose names the site already uses for something else.
func (s *pages) checkConflicts(dirs, names []string, overviews map[string]overview.Index) error {
	var errs []error
	check := func(name string, same func(copied string) bool) {
		switch to := filepath.Join(s.site, name); {
		case !exists(to):
		case s.byName[name] == nil:
			errs = append(errs, fmt.Errorf("%s is in the way, and %w: move it, or rename the result", to, outdir.ErrForeign))
		case !same(to):
			errs = append(errs, fmt.Errorf("%w: the site already has a different result named %s", ErrSource, name))
		}
	}

	for i, dir := range dirs {
		check(names[i], func(copied string) bool { return sameMeasurement(dir, copied) || extends(dir, copied) })
	}
	for _, name := range slices.Sorted(maps.Keys(overviews)) {
		check(name, func(copied string) bool {
			there, err := overview.Read(copied)
			return err == nil && maps.Equal(there.Parts, overviews[name].Parts)
		})
		if slices.Contains(names, name) {
			errs = append(errs, fmt.Errorf("%w: a result and an overview are both named %s", ErrSource, name))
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
func validateAll(ctx context.Context, out string, dirs []string) (names []string, err error) {
	var errs []error
	if err := checkSite(out); err != nil {
		errs = append(errs, err)
	}

	seen := map[string]string{}
	for _, dir := range dirs {
		if err := context.Cause(ctx); err != nil {
			return nil, err
		}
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
