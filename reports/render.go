package reports

import (
	"errors"
	"fmt"
	"path/filepath"
	"runtime/debug"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/internal/causes"
	"github.com/raftmark/raftmark/reports/internal/layout"
	"github.com/raftmark/raftmark/reports/internal/longrun"
	"github.com/raftmark/raftmark/reports/internal/model"
	"github.com/raftmark/raftmark/reports/page"
)

// Rendered describes a rendered report.
type Rendered struct {
	Page     string // path of the HTML page
	Markdown string // path of the Markdown version
	Headline string // plain-text summary: the first screen, the setup and the main tables
	// Compact is one screen: the title, the table of arms or the key numbers, and at most three caveats.
	Compact string
	// Results has the values and ratios that the report shows. It is nil for an overview.
	Results *result.Table
	// Stamp is the validity label, such as [page.StampInvalid], or empty if the verdict is ok. Reasons explains it.
	// An INVALID result can have valid arms, which the summaries then describe; see Document.InvalidArms.
	Stamp   string
	Reasons []string
	// Gate is the outcome of the thresholds, or nil if there are none. Headline and Compact omit it. That of an overview
	// has the checks of all parts, and their Arm begins with the name of the part.
	Gate *result.Gate
	// Unverified is set if a history was not fully verified; see [result.Summary.Unverified].
	Unverified bool
	// Document is the whole report. Package site builds its preview from it.
	Document page.Document
}

// ErrResult is wrapped by errors for a directory that is missing, corrupt, not a result, or has an unknown schema.
var ErrResult = errors.New("unusable result")

// Render writes the report for the result in dir to dir/report. If dir was created by "raftmark bench overview", Render
// writes the overview page and a report for each of its results.
func Render(dir string) (Rendered, error) { return render(dir, false) }

// RenderVectors is like [Render], but omits the PNG charts, which account for most of a report's size.
func RenderVectors(dir string) (Rendered, error) { return render(dir, true) }

// recoverAsError turns a panic into an error. A bug in a report must not stop a benchmark that has more to measure, or
// hide where its result is.
func recoverAsError(dir string, err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("render the report of %s: %v; the result is intact, and this is a bug in raftmark:\n%s",
			dir, cause, debug.Stack())
	}
}

func render(dir string, vectorsOnly bool) (_ Rendered, err error) {
	defer recoverAsError(dir, &err)
	if overview.Is(dir) {
		o := Overview{Dir: dir, vectorsOnly: vectorsOnly}
		return o.Finish()
	}
	s, chapter, err := open(dir)
	if err != nil {
		return Rendered{}, err
	}
	r, err := write(dir, layout.New(s, chapter), vectorsOnly)
	r.Results = s.Results
	r.Unverified = s.Stored().Summary.Unverified()
	return r, err
}

// open reads a result and builds its report content; see [layout.Content]. Errors wrap ErrResult.
func open(dir string) (*model.Study, layout.Chapter, error) {
	r, err := result.Open(dir)
	if err != nil {
		return nil, layout.Chapter{}, fmt.Errorf("%w: %w", ErrResult, err)
	}

	s, chapter, err := layout.Content(model.New(r), contentOf)
	if err != nil {
		return nil, layout.Chapter{}, fmt.Errorf("%w: %w", ErrResult, err)
	}
	return s, chapter, nil
}

// contentOf builds the chapter of a study, with the sections that all kinds of experiment share.
func contentOf(s *model.Study) (layout.Chapter, error) {
	chapter, err := chapterOf(s)
	if err == nil && !chapter.Pinned {
		err = causes.Add(s, &chapter)
	}
	if err == nil {
		err = longrun.Add(s, &chapter)
	}
	if err == nil {
		err = s.ReadRest()
	}
	return chapter, err
}

func write(dir string, made layout.Report, vectorsOnly bool) (Rendered, error) {
	d := made.Document
	d.VectorsOnly = vectorsOnly
	out := filepath.Join(dir, result.ReportDir)
	if err := layout.Write(out, d); err != nil {
		return Rendered{}, fmt.Errorf("write report: %w", err)
	}

	return Rendered{
		Page:     filepath.Join(out, layout.PageFile),
		Markdown: filepath.Join(out, layout.MarkdownFile),
		Headline: made.Headline,
		Compact:  made.Compact,
		Stamp:    made.Stamp,
		Reasons:  made.Reasons,
		Gate:     made.Thresholds,
		Document: d,
	}, nil
}
