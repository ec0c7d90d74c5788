package site

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/plot"
	"github.com/raftmark/raftmark/reports/versus"
)

// between is the separator of the two result names in the directory name of a comparison. Result names cannot contain
// it.
const between = ".."

// compare writes the requested comparison pages, regenerates the existing ones, and returns their entries for the
// index.
func (s *pages) compare() ([]page.Block, error) {
	pairs := pairsIn(s.dir)
	asked := map[[2]string]bool{}
	for _, pair := range s.options.Compare {
		asked[pair] = true
		if !slices.Contains(pairs, pair) {
			pairs = append(pairs, pair)
		}
	}

	slices.SortFunc(pairs, func(a, b [2]string) int { return strings.Compare(a[0]+between+a[1], b[0]+between+b[1]) })
	var links page.Links
	var gaps page.List
	for _, pair := range pairs {
		title, err := s.comparePair(pair)
		switch {
		case err == nil:
			links = append(links, page.Link{
				Href: pairDir(pair) + "/" + pageFile,
				Text: title,
				Note: pair[1] + " compared with " + pair[0],
			})
		case asked[pair]:
			return nil, fmt.Errorf("compare %s with %s: %w", pair[1], pair[0], err)
		default:
			gaps.Items = append(gaps.Items, fmt.Sprintf("Cannot compare %s with %s: %v", pair[1], pair[0], err))
		}
	}

	var blocks []page.Block
	if len(links) > 0 {
		blocks = append(blocks, links)
	}
	if len(gaps.Items) > 0 {
		blocks = append(blocks, gaps)
	}
	return blocks, nil
}

// pairDir returns the directory of a comparison, relative to the site.
func pairDir(pair [2]string) string { return compareDir + "/" + pair[0] + between + pair[1] }

// pairsIn returns the comparisons that a site has pages for.
func pairsIn(site string) (pairs [][2]string) {
	dirs, _ := os.ReadDir(filepath.Join(site, compareDir)) // it may be missing, or be a file of the user
	for _, f := range dirs {
		base, fresh, ok := strings.Cut(f.Name(), between)
		pair := [2]string{base, fresh}
		if ok && base != "" && !hidden(base) && len(outdir.Files(filepath.Join(site, pairDir(pair)), compareFile)) > 0 {
			pairs = append(pairs, pair)
		}
	}
	return pairs
}

// comparePair writes or replaces the comparison page for two results or overviews, and returns its title.
func (s *pages) comparePair(pair [2]string) (title string, err error) {
	c, err := s.comparison(pair)
	if err != nil {
		return "", err
	}

	dir := filepath.Join(s.dir, pairDir(pair))
	d, figure := c.DocumentIn(dir)
	return d.Title, outdir.Update(dir, func(fresh string) error {
		if err := plot.Write(filepath.Join(fresh, figuresDir), []plot.Figure{figure}); err != nil {
			return err
		}
		return writeDocument(fresh, compareFile, "../..", d)
	})
}

// comparison compares two results or two overviews of the site.
func (s *pages) comparison(pair [2]string) (*versus.Comparison, error) {
	isOverview := func(name string) bool {
		return checkName(name) == nil && looksLikeOverview(filepath.Join(s.dir, name))
	}
	if slices.ContainsFunc(pair[:], isOverview) {
		for _, name := range pair {
			if !isOverview(name) {
				return nil, fmt.Errorf("%w: %s: must be an overview in the site, like the other name", ErrSource, name)
			}
		}
		return versus.CompareOverviews(filepath.Join(s.dir, pair[0]), filepath.Join(s.dir, pair[1]), "", versus.Options{})
	}

	base, err := s.named(pair[0])
	if err != nil {
		return nil, err
	}
	fresh, err := s.named(pair[1])
	if err != nil {
		return nil, err
	}
	return versus.Compare(base, []*result.Result{fresh}, versus.Options{})
}

func (s *pages) named(name string) (*result.Result, error) {
	for _, e := range s.entries {
		if e.name != name {
			continue
		}
		if e.result == nil {
			return nil, fmt.Errorf("%s: %w", name, e.err)
		}
		return e.result, nil
	}
	return nil, fmt.Errorf("%w: the site has no result named %s", ErrSource, name)
}
