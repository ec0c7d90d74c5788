package reports

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"

	index "github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/chapter/overview"
	"github.com/raftmark/raftmark/reports/internal/layout"
)

// Overview renders the directory of "raftmark bench overview" while its results (parts) are measured. It reads and
// renders each part only once. A missing or corrupt part is not an error: the page shows a notice instead.
type Overview struct {
	Dir string

	vectorsOnly bool
	parts       map[string]overview.Part // the parts whose reports are written
}

// Add writes the report of a part that has ended, and a page on which the parts not yet added are pending. It returns
// the part's main finding as one line, and the path of the page.
func (o *Overview) Add(part string) (answer, page string, err error) {
	defer recoverAsError(o.Dir, &err)
	x, err := index.Read(o.Dir)
	if err != nil {
		return "", "", fmt.Errorf("%w: %w", ErrResult, err)
	}
	if err := o.renderPart(x, part); err != nil {
		return "", "", err
	}

	report := overview.New(o.listed(x), x)
	r, err := write(o.Dir, report.Report, true) // the PNG charts would delay the next part
	return report.PartAnswers[part], r.Page, err
}

// Finish writes the reports of the remaining parts, and the final page. The files equal those of [Render].
func (o *Overview) Finish() (_ Rendered, err error) {
	defer recoverAsError(o.Dir, &err)
	x, err := index.Read(o.Dir)
	if err != nil {
		return Rendered{}, fmt.Errorf("%w: %w", ErrResult, err)
	}

	for _, p := range o.listed(x) {
		if !p.Pending {
			continue
		}
		if err := o.renderPart(x, p.Name); err != nil {
			return Rendered{}, err
		}
	}

	parts := o.listed(x)
	r, err := write(o.Dir, overview.New(parts, x).Report, o.vectorsOnly)
	r.Unverified = slices.ContainsFunc(parts, func(p overview.Part) bool {
		return p.Study != nil && p.Summary.Unverified()
	})
	return r, err
}

// listed returns all parts of the index. Those without a report are pending.
func (o *Overview) listed(x index.Index) (parts []overview.Part) {
	for _, name := range x.Listed() {
		p, rendered := o.parts[name]
		if !rendered {
			p = overview.Part{Name: name, Pending: true}
		}
		parts = append(parts, p)
	}
	return parts
}

// renderPart writes the report of a part, so that links to it work, and keeps the part for the page.
func (o *Overview) renderPart(x index.Index, name string) error {
	p, path := openPart(o.Dir, x, name)
	if p.Study != nil {
		if _, err := write(path, p.Report, o.vectorsOnly); err != nil {
			return err
		}
	}

	if o.parts == nil {
		o.parts = map[string]overview.Part{}
	}
	o.parts[name] = p.WithoutDetails()
	return nil
}

// openPart reads a part of the overview in dir, and returns it with its directory.
func openPart(dir string, x index.Index, name string) (p overview.Part, path string) {
	p.Name = name
	relative := x.Find(dir, name)
	if relative == "" {
		p.Missing = "The scenario did not run, or its directory `" + x.Parts[name] + "` is missing."
		return p, ""
	}

	path = filepath.Join(dir, relative)
	s, chapter, err := open(path)
	if err != nil {
		p.Missing = "The result cannot be read. `raftmark report " + x.Parts[name] + "` prints the reason."
		return p, path
	}

	p.Study = s
	p.Chapter = chapter
	p.Report = layout.New(s, chapter)
	p.Href = (&url.URL{Path: filepath.Join("..", relative, result.ReportDir, layout.PageFile)}).String()
	return p, path
}
