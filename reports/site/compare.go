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

// comparisons lists the comparison pages of a site, sorted by name.
type comparisons struct {
	links page.Links
	gaps  []string // why an existing page cannot be updated
}

// blocks lists the last n comparisons.
func (c comparisons) blocks(n int) (blocks []page.Block) {
	if len(c.links) > 0 {
		blocks = append(blocks, c.links[max(0, len(c.links)-n):])
	}
	if len(c.gaps) > 0 {
		blocks = append(blocks, page.List{Items: c.gaps[max(0, len(c.gaps)-n):]})
	}
	return blocks
}

// compare writes the requested comparison pages, updates the existing ones, and returns links to them.
func (s *pages) compare() (c comparisons, err error) {
	pairs := pairsIn(s.dir)
	asked := map[[2]string]bool{}
	for _, pair := range s.options.Compare {
		asked[pair] = true
		if !slices.Contains(pairs, pair) {
			pairs = append(pairs, pair)
		}
	}

	slices.SortFunc(pairs, func(a, b [2]string) int { return strings.Compare(a[0]+between+a[1], b[0]+between+b[1]) })
	for _, pair := range pairs {
		e := loadEntry(s.dir, pairDir(pair), digestFile)
		s.comparisons = append(s.comparisons, e)
		switch err := s.comparePair(e, pair); {
		case err == nil:
			c.links = append(c.links, page.Link{
				Href: e.name + "/" + pageFile,
				Text: e.Title,
				Note: pair[1] + " compared with " + pair[0],
			})
		case asked[pair]:
			return c, fmt.Errorf("compare %s with %s: %w", pair[1], pair[0], err)
		default:
			c.gaps = append(c.gaps, fmt.Sprintf("Cannot compare %s with %s: %v", pair[1], pair[0], err))
			if err := e.keepOutdated(); err != nil {
				return c, err
			}
		}
	}
	return c, nil
}

// keepOutdated records the checksums of a comparison that cannot be updated.
func (e *entry) keepOutdated() (err error) {
	if err := e.invalidate(); err != nil {
		return err
	}
	e.Files, err = hashFiles(e.dir, outdir.Files(e.dir, compareFile))
	return err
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
		err = outdir.Check(e.dir, digestFile)
	}
	if err == nil && !e.stale {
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
	switch e := s.byName[name]; {
	case e == nil:
		return nil, fmt.Errorf("%w: the site has no result named %s", ErrSource, name)
	case e.err != nil:
		return nil, fmt.Errorf("%s: %w", name, e.err)
	default:
		return openFully(e.dir)
	}
}
