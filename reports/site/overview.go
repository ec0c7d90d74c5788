package site

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/internal/outdir"
)

// splitOverviews replaces each overview directory in dirs with the result directories that it refers to. It also
// returns the overviews, keyed by name.
func splitOverviews(dirs []string) (results []string, overviews map[string]overview.Index, err error) {
	results = slices.DeleteFunc(slices.Clone(dirs), overview.Is)
	overviews = map[string]overview.Index{}
	for _, dir := range slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool { return !overview.Is(dir) }) {
		full, _ := filepath.Abs(dir) // on error, checkName rejects the resulting name
		name := filepath.Base(full)
		x, err := overview.Read(dir)
		if err == nil {
			err = checkName(name)
		}
		if given, twice := overviews[name]; err == nil && twice && !maps.Equal(given.Parts, x.Parts) {
			err = fmt.Errorf("the site already has a different result named %s", name)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%w: %s: %w", ErrSource, dir, err)
		}

		overviews[name] = x
		for _, part := range x.Listed() {
			given := func(path string) bool { return filepath.Base(path) == x.Parts[part] }
			if path := x.Find(dir, part); path != "" && !slices.ContainsFunc(results, given) {
				results = append(results, filepath.Join(dir, path))
			}
		}
	}

	return results, overviews, nil
}

// addOverviews writes the indexes of overviews, and marks them for rendering. Unless the options keep the names, it
// removes them from the errors that left a part out.
func (s *pages) addOverviews(added map[string]overview.Index) error {
	for name, x := range added {
		if !s.options.KeepNames {
			x.Omitted = anonymizeTexts(x.Omitted)
		}
		if err := x.Write(filepath.Join(s.dir, name)); err != nil {
			return err
		}
		if err := s.load(name).invalidate(); err != nil {
			return err
		}
	}
	return nil
}

// looksLikeOverview reports whether dir is an overview that raftmark wrote, even a corrupt one.
func looksLikeOverview(dir string) bool {
	return overview.Is(dir) && (outdir.Generated(filepath.Join(dir, "overview.json")) || hasReport(dir))
}
