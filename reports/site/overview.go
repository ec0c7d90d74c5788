package site

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/redact"
)

// splitOverviews replaces each overview directory in dirs with the result directories that it refers to. It also
// returns the overviews, keyed by name.
func splitOverviews(dirs []string) (results []string, overviews map[string]overview.Index, err error) {
	results = slices.DeleteFunc(slices.Clone(dirs), overview.Is)
	overviews = map[string]overview.Index{}
	for _, dir := range slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool { return !overview.Is(dir) }) {
		full, _ := filepath.Abs(dir) // on error, checkName rejects the resulting name
		name := filepath.Base(full)
		x, err := overview.Read(dir)
		if err == nil {
			err = checkName(name)
		}
		if given, twice := overviews[name]; err == nil && twice && !maps.Equal(given.Parts, x.Parts) {
			err = fmt.Errorf("the site already has a different result named %s", name)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%w: %s: %w", ErrSource, dir, err)
		}

		overviews[name] = x
		for _, part := range x.Listed() {
			given := func(path string) bool { return filepath.Base(path) == x.Parts[part] }
			if path := x.Find(dir, part); path != "" && !slices.ContainsFunc(results, given) {
				results = append(results, filepath.Join(dir, path))
			}
		}
	}

	return results, overviews, nil
}

// addOverviews copies the indexes of overviews into the site, and marks them for rendering.
func (s *pages) addOverviews(added map[string]overview.Index) error {
	for name, x := range added {
		dir, err := s.stage.checkOut(name)
		if err != nil {
			return err
		}
		if err := x.Write(dir); err != nil {
			return err
		}
		if err := s.load(name).invalidate(); err != nil {
			return err
		}
	}
	return nil
}

// prepareOverview brings the index of an overview into its published form.
func (s *pages) prepareOverview(o *entry) error {
	if err := o.invalidate(); err != nil {
		return err
	}
	x, err := overview.Read(o.dir)
	if err != nil {
		return err
	}

	x.Published = true
	for part, why := range x.Omitted {
		if sentence, cause, quotesError := strings.Cut(why, ": "); quotesError {
			x.Omitted[part] = sentence + ": " + finding.Failure(cause) + "."
		}
	}
	if !s.options.KeepNames {
		o.Anonymous = true
		o.Words = wordsOf(slices.Values(anonymizeIndex(&x)))
	}
	return x.Write(o.dir)
}

// anonymizeIndex puts stand-ins into the free texts of an overview, and returns those texts.
func anonymizeIndex(x *overview.Index) (texts []string) {
	names := redact.NewNames()
	addLocalNames(names)
	editTexts(x, func(text string) string {
		names.Learn(text)
		return text
	})

	editTexts(x, func(text string) string {
		text = names.Text(text)
		texts = append(texts, text)
		return text
	})
	return texts
}

// editTexts replaces each free text of an overview, in a fixed order.
func editTexts(x *overview.Index, edit func(string) string) {
	x.Description = edit(x.Description)
	for _, sentences := range []map[string]string{x.Omitted, x.Sized} {
		for _, part := range slices.Sorted(maps.Keys(sentences)) {
			sentences[part] = edit(sentences[part])
		}
	}

	if d := x.Deployment; d != nil {
		d.NodeFile = edit(d.NodeFile)
		for i, sentence := range d.Advice {
			d.Advice[i] = edit(sentence)
		}
	}
}

// looksLikeOverview reports whether dir is an overview that raftmark wrote, even a corrupt one.
func looksLikeOverview(dir string) bool {
	return overview.Is(dir) && (outdir.Generated(filepath.Join(dir, overview.File)) || hasReport(dir))
}
