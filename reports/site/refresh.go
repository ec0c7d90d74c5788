package site

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports"
)

// scan loads the digests of the named results and overviews, and decides which of them must be rendered again.
func (s *pages) scan(names []string) {
	s.byName = map[string]*entry{}
	local := localWords()
	for _, name := range names {
		e := s.load(name)
		named := !e.Anonymous || slices.ContainsFunc(local, func(word string) bool { return hasWord(e.Words, word) })
		e.stale = e.stale || s.all || e.PNG != s.options.PNG || (named && !s.options.KeepNames)
		e.Words = ""
	}
}

// load returns the entry of a result or an overview, and adds it if it is new.
func (s *pages) load(name string) *entry {
	if e := s.byName[name]; e != nil {
		return e
	}

	e := loadData(s.stage, name)
	s.byName[name] = e
	if overview.Is(e.dir) {
		s.overviews = append(s.overviews, e)
	} else {
		s.entries = append(s.entries, e)
		e.stale = e.stale || e.Result == nil
	}
	return e
}

// partsOf returns the results of an overview that the site has, in a fixed order.
func (s *pages) partsOf(o *entry) (parts []*entry) {
	for _, part := range slices.Sorted(maps.Keys(o.Parts)) {
		if e := s.byName[o.Parts[part]]; e != nil && e.Parts == nil {
			parts = append(parts, e)
		}
	}
	return parts
}

func isStale(e *entry) bool { return e.stale }

// refresh renders the stale results and overviews, one at a time, and stores their digests. It then sorts the results.
func (s *pages) refresh(ctx context.Context) error {
	overviews, err := s.staleOverviews()
	if err != nil {
		return err
	}

	results := slices.DeleteFunc(slices.Clone(s.entries), func(e *entry) bool { return !e.stale })
	previews := map[*entry]*preview{}
	for _, step := range []struct {
		entries []*entry
		run     func(e *entry) error
	}{
		{overviews, s.prepareOverview},
		{results, s.prepareResult},
		// An overview also renders its parts, but without their link to the index, so it comes first.
		{overviews, func(o *entry) (err error) {
			previews[o], err = s.report(o, overviewPreview)
			return err
		}},
		{results, s.renderResult},
		{overviews, func(o *entry) error {
			o.Inputs = inputsOf(s.partsOf(o)...)
			return o.seal(previews[o])
		}},
	} {
		for _, e := range step.entries {
			if err := context.Cause(ctx); err != nil {
				return err
			}
			if err := step.run(e); err != nil {
				return fmt.Errorf("publish %s: %w", e.name, err)
			}
		}
	}

	slices.SortFunc(s.entries, func(a, b *entry) int {
		return cmp.Or(b.started().Compare(a.started()), cmp.Compare(a.name, b.name))
	})
	return nil
}

// staleOverviews returns the overviews that changed or have a changed part, and marks all their parts as stale.
func (s *pages) staleOverviews() (stale []*entry, err error) {
	for _, o := range s.overviews {
		if parts := s.partsOf(o); o.stale || slices.ContainsFunc(parts, isStale) || o.Inputs != inputsOf(parts...) {
			stale = append(stale, o)
		}
	}

	for _, o := range stale {
		x, err := overview.Read(o.dir)
		if err != nil {
			return nil, fmt.Errorf("publish %s: %w", o.name, o.unreadable(err))
		}
		o.Parts = x.Parts
		for _, e := range s.partsOf(o) {
			e.stale = true
		}
	}
	return stale, nil
}

// prepareResult brings the data of a result into its published form, and extracts its facts.
func (s *pages) prepareResult(e *entry) error {
	if err := e.invalidate(); err != nil {
		return err
	}

	r, err := openFully(e.dir)
	if err != nil {
		return e.unreadable(err)
	}
	if err := markCopy(e.dir); err != nil {
		return err
	}

	changed, err := redactCopy(e.dir, s.options)
	if changed && err == nil {
		r, err = result.Open(e.dir)
	}
	if err == nil && !s.options.KeepNames {
		e.Anonymous = true
		e.Words, err = wordsOfResult(e.dir)
	}
	if err != nil {
		return err
	}

	e.Result = factsOf(r)
	for _, warning := range []string{untraceable(&r.Manifest), secretInArm(r)} {
		if text := e.name + " " + warning; warning != "" && !slices.Contains(s.warnings, text) {
			s.warnings = append(s.warnings, text)
		}
	}
	return nil
}

func (s *pages) renderResult(e *entry) error {
	p, err := s.report(e, resultPreview)
	if errors.Is(err, reports.ErrResult) {
		return e.unreadable(err)
	}
	if err != nil {
		return err
	}
	return e.seal(p)
}

// report regenerates the report of an entry, with a link to the index, and returns its preview.
func (s *pages) report(e *entry, previewOf func(reports.Rendered) *preview) (*preview, error) {
	render := reports.RenderVectors
	if s.options.PNG {
		render = reports.Render
	}
	rendered, err := render(e.dir)
	if err != nil {
		return nil, err
	}

	e.PNG = s.options.PNG
	e.Title = cmp.Or(rendered.Document.Stamp, rendered.Document.Title)
	dir, markdown := filepath.Split(rendered.Markdown)
	return previewOf(rendered), writeDocument(dir, markdown, "../..", rendered.Document)
}
