package site_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

const digestOfA = "a/report/digest.jsonl"

// edit replaces the first occurrence of a text in a file.
func edit(t *testing.T, path, old, fresh string) {
	t.Helper()
	text := read(t, path)
	if !strings.Contains(text, old) {
		t.Fatalf("%s does not contain %q", path, old)
	}
	must(t, os.WriteFile(path, []byte(strings.Replace(text, old, fresh, 1)), 0o644))
}

// Changes that keep the size of a file show which files Publish reads and writes.
func TestAddingAResultOpensNoOther(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	results := writeResultSeries(t, 3)
	publish(t, dir, site.Options{Compare: [][2]string{{"a", "b"}}}, results[:2]...)
	edit(t, filepath.Join(dir, "a", result.SummaryFile), "{", "[")
	pages := []string{"b/report/index.html", "compare/a..b/index.html"}
	for _, name := range pages {
		edit(t, filepath.Join(dir, name), "All results", "ALL RESULTS")
	}

	if p := publish(t, dir, site.Options{}, results[2]); p.Results != 3 {
		t.Errorf("got %+v, want three results", p)
	}
	reporttest.Contains(t, read(t, dir, "trends/index.html"), "3 results")
	problems, err := site.Check(dir)
	must(t, err)
	reporttest.Contains(t, strings.Join(problems, "\n"), "a/summary.json: changed", pages[0]+": changed",
		pages[1]+": changed")

	edit(t, filepath.Join(dir, "a", result.SummaryFile), "[", "{")
	publish(t, dir, site.Options{})
	for _, name := range pages {
		reporttest.Contains(t, read(t, dir, name), "!ALL RESULTS")
	}
	wantSiteCheckPasses(t, dir)
}

func TestAddingAResultRepairsStalePages(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	results := writeResultSeries(t, 5)
	publish(t, dir, site.Options{}, results[:4]...)
	must(t, os.Remove(filepath.Join(dir, digestOfA)))
	edit(t, filepath.Join(dir, "b/report/digest.jsonl"), `"value":"`, `"value":"9`)
	must(t, os.Remove(filepath.Join(dir, "c/report/index.html")))
	edit(t, filepath.Join(dir, "d/report/digest.jsonl"), "raftmark.digest/4", "raftmark.digest/0")

	publish(t, dir, site.Options{}, results[4])
	wantSameAsFreshSite(t, dir, results...)
}

func TestSiteOfALaterReleaseIsRefusedUnchanged(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	results := writeResultSeries(t, 2)
	publish(t, dir, site.Options{}, results[0])
	edit(t, filepath.Join(dir, digestOfA), "raftmark.digest/4", "raftmark.digest/99")
	before := contents(t, dir)

	_, err := site.Publish(t.Context(), dir, results[1:], site.Options{})
	if !errors.Is(err, site.ErrSource) || !strings.Contains(err.Error(), "version 99") {
		t.Errorf("got %v, want a refusal that names the version", err)
	}
	if !reflect.DeepEqual(contents(t, dir), before) {
		t.Error("the refusal changed the site")
	}
}

func TestAddingAResultRemovesNamesFromTheOthers(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	base := t.TempDir()
	dir := filepath.Join(base, "site")
	other := makeResult(t, base, "b", resulttest.Options{}, func(m *result.Manifest) {
		m.Labels = map[string]string{"program": "/srv/people/dave/new"}
	})
	publish(t, dir, site.Options{KeepNames: true}, makeNamedResult(t, base, "a"))
	publish(t, dir, site.Options{}, other)
	wantAnonymousSite(t, dir)

	// Only the next publisher knows that the label has a home directory.
	reporttest.Contains(t, read(t, dir, "b", result.ManifestFile), "dave")
	t.Setenv("HOME", "/srv/people/dave")
	publish(t, dir, site.Options{}, makeResult(t, base, "c", resulttest.Options{}, nil))
	for name, text := range contents(t, dir) {
		if strings.Contains(text, "dave") {
			t.Errorf("%s names the publisher", name)
		}
	}
}

func TestPublishRefusesALinkToTheOriginal(t *testing.T) {
	dir := t.TempDir()
	source := makeNamedResult(t, t.TempDir(), "a")
	must(t, os.Symlink(source, filepath.Join(dir, "a")))
	if _, err := site.Publish(t.Context(), dir, []string{source}, site.Options{}); !errors.Is(err, site.ErrSource) {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestLargeSiteListsOlderResultsOnAnotherPage(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	a := makeResult(t, t.TempDir(), "a", resulttest.Options{}, nil)
	publish(t, dir, site.Options{Thin: true}, a)
	for i := range 59 {
		must(t, os.CopyFS(filepath.Join(dir, fmt.Sprint("copy-", i)), os.DirFS(filepath.Join(dir, "a"))))
	}

	publish(t, dir, site.Options{}, a)
	index := read(t, dir, "index.html")
	const row = `/report/index.html">`
	_, rows, _ := strings.Cut(index, `id="results"`)
	got := []int{
		strings.Count(index, "<h2><a "), strings.Count(rows, row), strings.Count(read(t, dir, "results.html"), row),
	}
	if want := []int{12, 50, 60}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v cards, rows in the index and rows in the list, want %v", got, want)
	}
	reporttest.Contains(t, index, `href="results.html"`)
	reporttest.Contains(t, read(t, dir, "SHA256SUMS"), "  results.html\n")
	wantSiteCheckPasses(t, dir)
}

// Jenkins ignores style elements and style attributes.
func TestPagesNeedNoInlineStyle(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	publish(t, dir, site.Options{Compare: [][2]string{{"a", "b"}}}, writeResultSeries(t, 2)...)
	for _, name := range []string{".", "a/report", "trends", "compare/a..b"} {
		text := read(t, dir, name, "index.html")
		reporttest.Contains(t, text, `<link rel="stylesheet" href="raftmark.css">`, `! style="`)
		_, embedded, _ := strings.Cut(text, "<style>\n")
		embedded, _, _ = strings.Cut(embedded, "</style>")
		if !strings.HasSuffix(read(t, dir, name, "raftmark.css"), embedded) || !strings.Contains(embedded, "[data-style=") {
			t.Errorf("%s: the linked and the embedded style sheet differ, or lack the rules of the charts", name)
		}
	}
}

// The target: adding to the large site takes at most twice as long as adding to the small one.
func BenchmarkAddResult(b *testing.B) {
	source := filepath.Join("..", "testdata", "releases", "20270104T024743Z-latency")
	name := filepath.Base(source)
	for _, results := range []int{10, 365} {
		b.Run(fmt.Sprint("results=", results), func(b *testing.B) {
			dir := b.TempDir()
			_, err := site.Publish(b.Context(), dir, []string{source}, site.Options{})
			for i := range results {
				err = errors.Join(err, os.CopyFS(filepath.Join(dir, fmt.Sprint("copy-", i)), os.DirFS(filepath.Join(dir, name))))
			}
			for b.Loop() {
				err = errors.Join(err, os.RemoveAll(filepath.Join(dir, name)))
				_, errAdd := site.Publish(b.Context(), dir, []string{source}, site.Options{})
				if err := errors.Join(err, errAdd); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
