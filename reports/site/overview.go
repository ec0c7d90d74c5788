package site

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/page"
)

// splitOverviews replaces each overview directory in dirs with the result directories that it refers to. It also
// returns the overviews, keyed by name.
func splitOverviews(dirs []string) (results []string, overviews map[string]overview.Index, err error) {
	results, overviews = slices.DeleteFunc(slices.Clone(dirs), overview.Is), map[string]overview.Index{}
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
		for _, part := range overview.Parts() {
			given := func(path string) bool { return filepath.Base(path) == x.Parts[part] }
			if path := x.Find(dir, part); path != "" && !slices.ContainsFunc(results, given) {
				results = append(results, filepath.Join(dir, path))
			}
		}
	}
	return results, overviews, nil
}

// looksLikeOverview reports whether dir is an overview that raftmark wrote, even a corrupt one.
func looksLikeOverview(dir string) bool {
	return overview.Is(dir) && (outdir.Generated(filepath.Join(dir, "overview.json")) || hasReport(dir))
}

// overviews renders the site's overviews and returns links to them, in reverse order of their names.
func (s *pages) overviews() (links page.Links, err error) {
	all, err := os.ReadDir(s.dir)
	for _, f := range slices.Backward(all) {
		if looksLikeOverview(filepath.Join(s.dir, f.Name())) {
			e := &entry{name: f.Name()}
			if err := s.report(e); err != nil {
				return nil, fmt.Errorf("publish %s: %w", f.Name(), err)
			}
			links = append(links, page.Link{
				Href: e.page(), Text: "Overview: " + e.rendered.Document.Title,
				Note: strings.TrimSpace(e.name + " " + e.rendered.Stamp),
			})
		}
	}
	return links, err
}
