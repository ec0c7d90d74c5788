package site

import (
	"fmt"
	"maps"
	"os"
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

// writeOverviews writes the indexes of the added overviews. Unless o keeps the names, it also removes them from all
// indexes of the site, which quote the error that left a part out.
func writeOverviews(site string, added map[string]overview.Index, o Options) error {
	names, err := dataDirs(site)
	if err != nil {
		return err
	}

	all := maps.Clone(added)
	for _, name := range names {
		_, isAdded := added[name]
		if x, err := overview.Read(filepath.Join(site, name)); err == nil && !isAdded {
			all[name] = x
		}
	}

	for name, x := range all {
		_, isAdded := added[name]
		stored := x.Omitted
		if !o.KeepNames {
			x.Omitted = anonymizeTexts(stored)
		}
		if !isAdded && maps.Equal(stored, x.Omitted) {
			continue
		}
		if err := x.Write(filepath.Join(site, name)); err != nil {
			return err
		}
	}
	return nil
}

// looksLikeOverview reports whether dir is an overview that raftmark wrote, even a corrupt one.
func looksLikeOverview(dir string) bool {
	return overview.Is(dir) && (outdir.Generated(filepath.Join(dir, "overview.json")) || hasReport(dir))
}

// summary is an overview in the site.
type summary struct {
	*entry                   // has no result
	parts  map[string]*entry // the results that it summarizes, by the name of the part
}

func (o summary) has(e *entry) bool { return slices.Contains(slices.Collect(maps.Values(o.parts)), e) }

// part returns the result of a part, or nil if it is missing or unreadable.
func (o summary) part(name string) *entry {
	if e := o.parts[name]; e != nil && e.err == nil {
		return e
	}
	return nil
}

// overviews renders the site's overviews.
func (s *pages) overviews() (found []summary, err error) {
	all, err := os.ReadDir(s.dir)
	for _, f := range all {
		dir := filepath.Join(s.dir, f.Name())
		if !looksLikeOverview(dir) {
			continue
		}

		o := summary{entry: &entry{name: f.Name()}, parts: map[string]*entry{}}
		x, err := overview.Read(dir)
		if err == nil {
			err = s.report(o.entry)
		}
		if err != nil {
			return nil, fmt.Errorf("publish %s: %w", f.Name(), err)
		}

		for part, name := range x.Parts {
			if i := slices.IndexFunc(s.entries, func(e *entry) bool { return e.name == name }); i >= 0 {
				o.parts[part] = s.entries[i]
			}
		}
		found = append(found, o)
	}

	return found, err
}
