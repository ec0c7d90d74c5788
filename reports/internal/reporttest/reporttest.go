package reporttest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// Write writes a result into a temporary directory.
func Write(t *testing.T, write func(dir string) error) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := write(dir); err != nil {
		t.Fatalf("write fixture: %v", err)
	}
	return dir
}

// WriteTrials writes a synthetic result with fault trials under load, and returns its directory.
func WriteTrials(t *testing.T, o resulttest.Options) string {
	t.Helper()
	return Write(t, func(dir string) error { return resulttest.Write(dir, o) })
}

// Small returns options for a small result that still produces every chart.
func Small() resulttest.Options {
	return resulttest.Options{Trials: 3, Noops: 1, RatePS: 100, SteadyS: 1}
}

// Render renders a report without the PNG charts, which take most of the time.
func Render(t *testing.T, dir string) reports.Rendered {
	t.Helper()
	return rendered(t, dir, reports.RenderVectors)
}

// RenderAll renders a report including the PNG charts.
func RenderAll(t *testing.T, dir string) reports.Rendered {
	t.Helper()
	return rendered(t, dir, reports.Render)
}

func rendered(t *testing.T, dir string, by func(dir string) (reports.Rendered, error)) reports.Rendered {
	t.Helper()
	rendered, err := by(dir)
	if err != nil {
		t.Fatalf("render: %v", err)
	}
	return rendered
}

// Read returns the content of a file.
func Read(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// Golden compares got with a golden file in testdata. If update is set, it rewrites the file first.
func Golden(t *testing.T, update bool, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if want := Read(t, path); got != want {
		t.Errorf("%s differs from what was rendered; look at it, and run with -update if it is right", name)
		for i, line := range strings.Split(got, "\n") {
			if old := strings.Split(want, "\n"); i >= len(old) || old[i] != line {
				t.Errorf("first difference in line %d: got %q", i+1, line)
				break
			}
		}
	}
}

// SelfContained checks that a page loads no external resources.
func SelfContained(t *testing.T, dir, html string) {
	t.Helper()
	for _, pattern := range []string{
		`https?://[^"]*\.(js|css|woff)`, `<script[^>]+`, `fetch\(|XMLHttp|import\(`, `<img`, `@import`, `url\(`, `/tmp/`,
		`<link[^>]*href="http`,
	} {
		if found := regexp.MustCompile(pattern).FindString(html); found != "" {
			t.Errorf("the page has %q", found)
		}
	}
	for _, link := range regexp.MustCompile(`href="([^"#:]+)"`).FindAllStringSubmatch(html, -1) {
		if _, err := os.Stat(filepath.Join(dir, result.ReportDir, link[1])); err != nil {
			t.Errorf("link to a file that is not there: %v", err)
		}
	}
}

var (
	heading = regexp.MustCompile(`<h([1-6])`)
	idOf    = regexp.MustCompile(` id="([^"]+)"`)
	target  = regexp.MustCompile(`(?:href="#|aria-labelledby=")([^"]+)"`)
	figure  = regexp.MustCompile(`<div class="plot"[^>]*>|<svg class="sheet"[^>]*>`)
)

// Accessible checks the structure that screen readers need.
func Accessible(t *testing.T, html string) {
	t.Helper()
	before := "0"
	for _, h := range heading.FindAllStringSubmatch(html, -1) {
		if h[1] > before && h[1] != string(before[0]+1) {
			t.Errorf("h%s follows h%s", h[1], before)
		}
		before = h[1]
	}

	ids := map[string]bool{}
	for _, id := range idOf.FindAllStringSubmatch(html, -1) {
		if ids[id[1]] {
			t.Errorf("id %s is used twice", id[1])
		}
		ids[id[1]] = true
	}

	for _, to := range target.FindAllStringSubmatch(html, -1) {
		if !ids[to[1]] {
			t.Errorf("nothing has the id %s", to[1])
		}
	}

	figures := figure.FindAllString(html, -1)
	if len(figures) < 3 {
		t.Errorf("got %d drawings, want at least 3", len(figures))
	}

	for _, svg := range figures {
		if !strings.Contains(svg, `role="`) || !strings.Contains(svg, `aria-label="`) {
			t.Errorf("no description: %s", svg)
		}
	}

	if !strings.Contains(html, `<html lang="en">`) || strings.Count(html, "<h1") != 1 {
		t.Error("want a language and one h1")
	}
}

// Contains fails the test unless the text has every phrase. A phrase that starts with "!" must be absent. A
// phrase without a line break may be wrapped in the text.
func Contains(t *testing.T, text string, phrases ...string) {
	t.Helper()
	unwrapped := regexp.MustCompile(`\n *`).ReplaceAllString(text, " ")
	for _, phrase := range phrases {
		phrase, absent := strings.CutPrefix(phrase, "!")
		if (strings.Contains(text, phrase) || strings.Contains(unwrapped, phrase)) == absent {
			t.Errorf("contains %q: got %v in the text that starts with:\n%.600s", phrase, absent, text)
		}
	}
}
