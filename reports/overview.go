package reports

import (
	"fmt"
	"net/url"
	"path/filepath"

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

	var parts []overview.Part
	unverified := false
	for _, name := range x.Listed() {
		p := overview.Part{Name: name, Missing: "The part did not run, or its directory `" + x.Parts[name] + "` is missing."}
		if path := x.Find(dir, name); path != "" {
			s, chapter, err := open(filepath.Join(dir, path))
			if err != nil {
				p.Missing = "The result cannot be read. `raftmark report " + x.Parts[name] + "` prints the reason."
			} else {
				p.Study, p.Chapter, p.Report = s, chapter, layout.New(s, chapter)
				unverified = unverified || s.Summary.Unverified()
				p.Href = (&url.URL{Path: filepath.Join("..", path, result.ReportDir, layout.PageFile)}).String()
				if _, err := write(filepath.Join(dir, path), p.Report, vectorsOnly); err != nil {
					return Rendered{}, err
				}
			}
		}

		parts = append(parts, p)
	}

	r, err := write(dir, overview.New(parts, x), vectorsOnly)
	r.Unverified = unverified
	return r, err
}
