package site

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/page"
	"github.com/raftmark/raftmark/reports/versus"
)

// between is the separator of the two result names in the directory name of a comparison. Result names cannot contain
// it.
const between = ".."

// compare writes the requested comparison pages, regenerates the existing ones, and returns their entries for the
// index.
func (s *pages) compare() ([]page.Block, error) {
	dir := filepath.Join(s.dir, compareDir)
	pairs, err := pairsIn(dir)
	if err != nil {
		return nil, err
	}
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
		title, err := s.comparePair(dir, pair)
		switch {
		case err == nil:
			links = append(links, page.Link{
				Href: compareDir + "/" + pair[0] + between + pair[1] + "/" + pageFile, Text: title,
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

func pairsIn(dir string) ([][2]string, error) {
	dirs, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var pairs [][2]string
	for _, f := range dirs {
		if base, fresh, ok := strings.Cut(f.Name(), between); ok && base != "" && !strings.HasPrefix(base, ".") {
			pairs = append(pairs, [2]string{base, fresh})
		}
	}
	return pairs, err
}

// comparePair writes or replaces the comparison page for two results, and returns its title.
func (s *pages) comparePair(dir string, pair [2]string) (title string, err error) {
	to := filepath.Join(dir, pair[0]+between+pair[1])
	base, err := s.named(pair[0])
	if err != nil {
		return "", err
	}
	fresh, err := s.named(pair[1])
	if err != nil {
		return "", err
	}
	c, err := versus.Compare(base, []*result.Result{fresh}, versus.Options{})
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	scratch, err := os.MkdirTemp(s.dir, ".compare-*")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(scratch)
	made := filepath.Join(scratch, "page")
	if _, err := c.WritePage(made); err != nil {
		return "", err
	}
	d, _ := c.Document()
	if err := errors.Join(writeDocument(made, "compare.md", "../..", d), os.RemoveAll(to)); err != nil {
		return "", err
	}
	return d.Title, os.Rename(made, to)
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
