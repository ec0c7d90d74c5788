package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/versus"
)

// between is the separator of the two result names in the directory name of a comparison. Result names cannot contain
// it.
const between = ".."

// lastLinks returns a block with the last n links, or nothing if there are none.
func lastLinks(links page.Links, n int) []page.Block {
	if len(links) == 0 {
		return nil
	}
	return []page.Block{links[max(0, len(links)-n):]}
}

// compare writes the requested comparison pages, updates the existing ones, and returns links to them, sorted by name.
func (s *pages) compare(ctx context.Context) (links page.Links, err error) {
	pairs := pairsIn(s.site)
	asked := map[[2]string]bool{}
	for _, pair := range s.options.Compare {
		asked[pair] = true
		if !slices.Contains(pairs, pair) {
			pairs = append(pairs, pair)
		}
	}

	slices.SortFunc(pairs, func(a, b [2]string) int { return strings.Compare(a[0]+between+a[1], b[0]+between+b[1]) })
	for _, pair := range pairs {
		e := loadEntry(s.stage, pairDir(pair), digestFile)
		err := s.comparePair(e, pair)
		switch {
		case err == nil:
			s.comparisons = append(s.comparisons, e)
			links = append(links, page.Link{
				Href: e.name + "/" + pageFile,
				Text: e.Title,
				Note: pair[1] + " compared with " + pair[0],
			})
		case errors.Is(err, ErrSource) && !asked[pair]:
			s.warnings = append(s.warnings, fmt.Sprintf("deleted the comparison of %s with %s: %v", pair[1], pair[0], err))
			err = e.removeComparison()
		}
		if err := cmp.Or(err, context.Cause(ctx)); err != nil {
			return nil, fmt.Errorf("compare %s with %s: %w", pair[1], pair[0], err)
		}
	}
	return links, nil
}

// removeComparison deletes a page that cannot be rendered again. It may have names that the site no longer keeps.
func (e *entry) removeComparison() error {
	if err := e.invalidate(); err != nil {
		return err
	}
	if err := os.Remove(e.digestPath()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return outdir.Remove(e.dir, compareFile)
}

// pairDir returns the directory of a comparison, relative to the site.
func pairDir(pair [2]string) string { return compareDir + "/" + pair[0] + between + pair[1] }

// pairsIn returns the comparisons that a site has pages for.
func pairsIn(site string) (pairs [][2]string) {
	dirs, _ := os.ReadDir(filepath.Join(site, compareDir)) // it may be missing, or be a file of the user
	for _, f := range dirs {
		base, fresh, ok := strings.Cut(f.Name(), between)
		pair := [2]string{base, fresh}
		dir := filepath.Join(site, pairDir(pair))
		if ok && base != "" && !hidden(base) &&
			(versionOf(filepath.Join(dir, digestFile)) > 0 || len(outdir.Files(dir, compareFile)) > 0) {
			pairs = append(pairs, pair)
		}
	}
	return pairs
}

// comparePair writes the comparison page for two results or overviews, unless it is up to date.
func (s *pages) comparePair(e *entry, pair [2]string) error {
	inputs := inputsOf(s.byName[pair[0]], s.byName[pair[1]])
	changed := func(f file) bool {
		info, err := os.Lstat(filepath.Join(e.dir, f.Name))
		return err != nil || info.Size() != f.Size
	}
	if !e.stale && !s.all && e.Inputs == inputs && !slices.ContainsFunc(e.Files, changed) {
		return nil
	}

	c, err := s.comparison(pair)
	if err == nil {
		err = e.invalidate()
	}
	if err != nil {
		return err
	}

	d, figure := c.DocumentIn(e.dir)
	err = outdir.Update(e.dir, func(fresh string) error {
		if err := plot.Write(filepath.Join(fresh, figuresDir), []plot.Figure{figure}); err != nil {
			return err
		}
		return writeDocument(fresh, compareFile, "../..", d)
	})
	if err == nil {
		e.Files, err = hashFiles(e.dir, outdir.Files(e.dir, compareFile))
	}
	if err != nil {
		return err
	}

	e.Title = d.Title
	e.Inputs = inputs
	return e.store(nil)
}

// comparison compares two results or two overviews of the site. It stages them, because the page links to them by
// relative paths.
func (s *pages) comparison(pair [2]string) (c *versus.Comparison, err error) {
	var sides [2]*entry
	for i, name := range pair {
		if sides[i] = s.byName[name]; sides[i] == nil {
			return nil, fmt.Errorf("%w: the site has no result named %s", ErrSource, name)
		}
		for _, e := range append(s.partsOf(sides[i]), sides[i]) {
			if err := e.checkOut(); err != nil {
				return nil, err
			}
		}
	}

	switch isResult := slices.IndexFunc(sides[:], func(e *entry) bool { return !overview.Is(e.dir) }); {
	case isResult < 0:
		c, err = versus.CompareOverviews(sides[0].dir, sides[1].dir, "", versus.Options{})
	case overview.Is(sides[1-isResult].dir):
		err = fmt.Errorf("%s: must be an overview in the site, like the other name", pair[isResult])
	default:
		var results [2]*result.Result
		for i, e := range sides {
			if results[i], err = openFully(e.dir); err != nil {
				return nil, fmt.Errorf("%s: %w", e.name, e.unreadable(err))
			}
		}
		c, err = versus.Compare(results[0], results[1:], versus.Options{})
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrSource, err)
	}
	return c, nil
}
