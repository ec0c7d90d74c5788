package site

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/reports/page"
)

// pages is a site during one Publish.
type pages struct {
	site    string
	stage   *stage // receives all writes
	title   string
	options Options
	all     bool // render all pages again

	entries     []*entry // the results; refresh sorts them, newest first
	overviews   []*entry
	comparisons []*entry
	byName      map[string]*entry // the results and overviews

	pruned   []string // the results whose raw data was deleted
	warnings []string
}

// write brings all pages and the checksums up to date, and returns the size of the site.
func (s *pages) write(ctx context.Context) (size int64, err error) {
	if err := s.refresh(ctx); err != nil {
		return 0, err
	}
	if err := s.prune(ctx); err != nil {
		return 0, err
	}
	if err := s.refresh(ctx); err != nil {
		return 0, err
	}

	comparisons, err := s.compare(ctx)
	if err != nil {
		return 0, err
	}
	trends, err := s.writeTrends()
	if err != nil {
		return 0, err
	}
	if err := s.writeIndex(comparisons, trends); err != nil {
		return 0, err
	}
	if err := s.disableJekyll(); err != nil {
		return 0, err
	}
	return s.writeSums()
}

// disableJekyll makes GitHub Pages serve a branch as it is. Jekyll would convert the Markdown reports, and take "{{" in
// a user's text for a template. A directory with Jekyll's configuration relies on it, and stays as it is.
func (s *pages) disableJekyll() error {
	if exists(filepath.Join(s.site, noJekyllFile)) || exists(filepath.Join(s.site, "_config.yml")) {
		return nil
	}
	path, err := s.stage.checkOut(noJekyllFile)
	if err != nil {
		return err
	}
	return writeFile(path, nil)
}

// unlessForeign returns the base name of a file of the site. If the user's own file has that name, it returns "" and
// adds a warning with the consequence.
func (s *pages) unlessForeign(name, consequence string) string {
	path := filepath.Join(s.stage.root, name)
	if _, err := os.Lstat(path); err != nil || !outdir.Foreign(path) {
		return filepath.Base(name)
	}
	s.warnings = append(s.warnings, fmt.Sprintf("kept %s, which raftmark did not write: %s", path, consequence))
	return ""
}

// writeDocument writes a page and, unless markdown is empty, its Markdown version. index is the relative path from dir
// to the site's root. The caller has checked that both files may be replaced.
func writeDocument(dir, markdown, index string, d page.Document) error {
	d.Index = index
	if err := page.Write(dir, pageFile, d); err != nil || markdown == "" {
		return err
	}
	// The Markdown version links to the Markdown reports.
	text := strings.ReplaceAll(page.Markdown(d), "/"+result.ReportDir+"/"+pageFile+")", "/"+result.ReportDir+"/report.md)")
	if markdown == markdownFile {
		text += "\n" + outdir.Marker + "\n"
	}
	return writeFile(filepath.Join(dir, markdown), []byte(text))
}
