package site_test

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// tree returns the files and directories below dir, or nil if it does not exist.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	if !exists(dir) {
		return nil
	}

	all := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if all[name] = ""; err == nil && entry.Type().IsRegular() {
			all[name] = read(t, dir, name)
		}
		return err
	}))
	return all
}

// wantFailure checks that Publish fails for the given cause and changes nothing. It returns the message.
func wantFailure(t *testing.T, dir string, o site.Options, cause error, results ...string) string {
	t.Helper()
	before := tree(t, dir)
	_, err := site.Publish(t.Context(), dir, results, o)
	if !errors.Is(err, cause) {
		t.Fatalf("got %v, want %v", err, cause)
	}
	if !maps.Equal(tree(t, dir), before) {
		t.Errorf("the site changed, although Publish failed with %v", err)
	}
	return err.Error()
}

func TestFailedPublishLeavesTheSiteAsItWas(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "site")
	results := []string{
		makeResult(t, t.TempDir(), "a", resulttest.Options{Hosts: []string{"me@zeus", "n2", "n3"}}, nil),
		makeResult(t, t.TempDir(), "b", resulttest.Options{}, withNthCommit(1)),
	}
	mistyped := site.Options{KeepRaw: 1, Compare: [][2]string{{"typo", "b"}}}
	wantFailure(t, dir, mistyped, site.ErrSource, results[0])

	// Before it fails, Publish replaces names in the first result, deletes its raw data, and renders it again.
	publish(t, dir, site.Options{KeepNames: true}, results[0])
	wantFailure(t, dir, mistyped, site.ErrSource, results[1])
	wantFailure(t, dir, site.Options{}, site.ErrSource, results[1], t.TempDir())

	writeUserFiles(t, dir, "a/report/index.html")
	reporttest.Contains(t, wantFailure(t, dir, site.Options{}, site.ErrSource, results[1]),
		filepath.Join(dir, "a/report/index.html"))

	must(t, os.Truncate(filepath.Join(dir, "a", result.SummaryFile), 99))
	reporttest.Contains(t, wantFailure(t, dir, site.Options{}, site.ErrCorrupt, results[1]), "summary.json")
}

// countdown is a context that is canceled after its error was read a number of times.
type countdown struct {
	context.Context
	cancel func()
	left   int
}

func (c *countdown) Err() error {
	if c.left--; c.left < 0 {
		c.cancel()
	}
	return c.Context.Err()
}

func TestInterruptionAtAnyStepLeavesTheSiteAsItWas(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	results := writeResultSeries(t, 2)
	publish(t, dir, site.Options{}, results[0])
	before := tree(t, dir)

	for steps := 0; ; steps++ {
		ctx, cancel := context.WithCancel(t.Context())
		_, err := site.Publish(&countdown{ctx, cancel, steps}, dir, results[1:], site.Options{})
		cancel()
		if err == nil && steps > 3 {
			break
		}
		if !errors.Is(err, context.Canceled) || !maps.Equal(tree(t, dir), before) {
			t.Fatalf("after %d steps: got %v, want a cancellation that leaves the site unchanged", steps, err)
		}
	}
	wantSiteCheckPasses(t, dir)
}

func TestComparisonOfADeletedResultIsDeleted(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	dir := t.TempDir()
	publish(t, dir, site.Options{Compare: [][2]string{{"a", "b"}}}, writeResultSeries(t, 2)...)
	reporttest.Contains(t, read(t, dir, "compare/a..b/index.html"), `href="../../a/report/index.html"`)

	must(t, os.RemoveAll(filepath.Join(dir, "b")))
	p := publish(t, dir, site.Options{})
	if exists(dir, "compare/a..b") || !strings.Contains(strings.Join(p.Warnings, "\n"), "deleted the comparison") {
		t.Errorf("got warnings %q, want one about the deleted comparison", p.Warnings)
	}
	wantSiteCheckPasses(t, dir)
}
