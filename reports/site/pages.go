package site

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/page"
)

// File and directory names that a site reserves.
const (
	pageFile     = "index.html"
	markdownFile = "README.md"
	trendsDir    = "trends"
	compareDir   = "compare"
	compareFile  = "compare.md"
	figuresDir   = "figures"
)

// pages writes the pages of a site.
type pages struct {
	dir     string
	title   string
	options Options
	entries []*entry // sorted by the write method: newest first, unreadable results last
	kept    []string // a warning for each file of the user that was kept in place of a generated one
}

func (s *pages) write() error {
	overviews, err := s.overviews() // must run first: it regenerates some reports without their index link
	if err != nil {
		return err
	}

	for _, e := range s.entries {
		if e.err != nil {
			continue
		}
		if err := s.report(e); errors.Is(err, reports.ErrResult) {
			e.result = nil
			e.err = err
		} else if err != nil {
			return fmt.Errorf("publish %s: %w", e.name, err)
		}
	}

	slices.SortFunc(s.entries, func(a, b *entry) int {
		return cmp.Or(b.started().Compare(a.started()), cmp.Compare(a.name, b.name))
	})
	comparisons, err := s.compare()
	if err != nil {
		return err
	}

	trends, err := s.trends()
	if err != nil {
		return err
	}

	markdown := s.unlessForeign(markdownFile, "the index has no Markdown version")
	if err := writeDocument(s.dir, markdown, "", s.index(overviews, comparisons, trends)); err != nil {
		return err
	}
	if s.unlessForeign(checksumsFile, "the site cannot be verified") == "" {
		return nil
	}
	return writeSums(s.dir)
}

// unlessForeign returns the base name of a file of the site. If the user's own file has that name, it returns "" and
// adds a warning with the consequence.
func (s *pages) unlessForeign(name, consequence string) string {
	path := filepath.Join(s.dir, name)
	if _, err := os.Lstat(path); err != nil || !outdir.Foreign(path) {
		return filepath.Base(name)
	}
	s.kept = append(s.kept, fmt.Sprintf("kept %s, which raftmark did not write: %s", path, consequence))
	return ""
}

// report regenerates the report of an entry, with a link to the index.
func (s *pages) report(e *entry) (err error) {
	render := reports.RenderVectors
	if s.options.PNG {
		render = reports.Render
	}
	if e.rendered, err = render(filepath.Join(s.dir, e.name)); err != nil {
		return err
	}
	dir, markdown := filepath.Split(e.rendered.Markdown)
	return writeDocument(dir, markdown, "../..", e.rendered.Document)
}

// writeDocument writes a page and, unless markdown is empty, its Markdown version. index is the relative path from dir
// to the site's root. The caller has checked that both files may be replaced.
func writeDocument(dir, markdown, index string, d page.Document) error {
	d.Index = index
	if err := writeFile(filepath.Join(dir, pageFile), []byte(page.HTML(d))); err != nil || markdown == "" {
		return err
	}
	// The Markdown version links to the Markdown reports.
	text := strings.ReplaceAll(page.Markdown(d), "/"+result.ReportDir+"/"+pageFile+")", "/"+result.ReportDir+"/report.md)")
	if markdown == markdownFile {
		text += "\n" + outdir.Marker + "\n"
	}
	return writeFile(filepath.Join(dir, markdown), []byte(text))
}
