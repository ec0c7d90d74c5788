package reports

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/raftmark/raftmark/bench/result"
	index "github.com/raftmark/raftmark/internal/analysis/overview"
	"github.com/raftmark/raftmark/reports/internal/chapter/overview"
	"github.com/raftmark/raftmark/reports/internal/layout"
)

// renderOverview first renders the report of each constituent result (part), so that links to them work, and then the
// overview page. A missing or corrupt part is not an error: the page shows a notice instead.
func renderOverview(dir string, vectorsOnly bool) (Rendered, error) {
	x, err := index.Read(dir)
	if err != nil {
		return Rendered{}, fmt.Errorf("%w: %w", ErrResult, err)
	}
	parts := make([]overview.Part, len(x.Listed()))
	var rendering errgroup.Group
	for i, name := range x.Listed() {
		rendering.Go(func() (err error) {
			parts[i], err = renderPart(dir, x, name, vectorsOnly)
			return err
		})
	}
	if err := rendering.Wait(); err != nil {
		return Rendered{}, err
	}
	r, err := write(dir, overview.New(parts, x), vectorsOnly)
	r.Unverified = slices.ContainsFunc(parts, func(p overview.Part) bool {
		return p.Study != nil && p.Summary.Unverified()
	})
	return r, err
}

func renderPart(dir string, x index.Index, name string, vectorsOnly bool) (p overview.Part, err error) {
	p = overview.Part{Name: name, Missing: "The part did not run, or its directory `" + x.Parts[name] + "` is missing."}
	path := x.Find(dir, name)
	if path == "" {
		return p, nil
	}
	if s, chapter, unreadable := open(filepath.Join(dir, path)); unreadable != nil {
		p.Missing = "The result cannot be read. `raftmark report " + x.Parts[name] + "` prints the reason."
	} else {
		p.Study, p.Chapter, p.Report = s, chapter, layout.New(s, chapter)
		p.Href = (&url.URL{Path: filepath.Join("..", path, result.ReportDir, layout.PageFile)}).String()
		_, err = write(filepath.Join(dir, path), p.Report, vectorsOnly)
	}
	return p, err
}
