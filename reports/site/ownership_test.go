package site_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/outdir"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

const userText = "my own words\n"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeUserFiles(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		path := filepath.Join(dir, name)
		must(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(userText), 0o644)))
	}
}

func wantUserFiles(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		if got, err := os.ReadFile(filepath.Join(dir, name)); string(got) != userText {
			t.Errorf("%s: got %.40q, %v, want the user's text", name, got, err)
		}
	}
}

// wantSiteCheckPasses checks that site.Check finds no problems in dir.
func wantSiteCheckPasses(t *testing.T, dir string) {
	t.Helper()
	if problems, err := site.Check(dir); err != nil || len(problems) > 0 {
		t.Errorf("site.Check: got problems %q, %v; want none", problems, err)
	}
}

// writeResultSeries writes n results of one scenario, named a, b and so on. A site with at least two of them has a
// trend page.
func writeResultSeries(t *testing.T, n int) (dirs []string) {
	t.Helper()
	baseDir := t.TempDir()
	for i := range n {
		dirs = append(dirs, makeResult(t, baseDir, string(rune('a'+i)), resulttest.Options{Seed: uint64(i + 1)},
			withNthCommit(i)))
	}
	return dirs
}

// wantSameAsFreshSite checks that the site in dir equals a new site to which the results were published in a single
// call.
func wantSameAsFreshSite(t *testing.T, dir string, results ...string) {
	t.Helper()
	want := t.TempDir()
	publish(t, want, site.Options{}, results...)
	if read(t, dir, "SHA256SUMS") != read(t, want, "SHA256SUMS") {
		t.Errorf("the site differs from a newly published one; got checksums\n%s\nwant\n%s", read(t, dir, "SHA256SUMS"),
			read(t, want, "SHA256SUMS"))
	}
	wantSiteCheckPasses(t, dir)
}

func TestPublishKeepsUserFiles(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	siteDir := t.TempDir()
	results := writeResultSeries(t, 2)
	userFiles := []string{
		"README.md", "CNAME", ".git/HEAD", "manifest.json", "trends/notes.txt", "trends/README.md", "trends/figures/own.svg",
		"compare/a..b/notes.txt", "compare/x..y/index.html", "app/manifest.json", "downloads/SHA256SUMS",
		"talk/overview.json",
	}

	writeUserFiles(t, siteDir, userFiles...)
	must(t, os.Symlink("CNAME", filepath.Join(siteDir, "link")))
	publish(t, siteDir, site.Options{}, results[0])
	userFiles = append(userFiles, "a/report/notes.txt", "a/report/figures/own.svg")
	writeUserFiles(t, siteDir, userFiles...)
	p := publish(t, siteDir, site.Options{Compare: [][2]string{{"a", "b"}}}, results[1])
	wantUserFiles(t, siteDir, userFiles...)
	wantWarning := "kept " + filepath.Join(siteDir, "README.md")
	if p.Results != 2 || !strings.Contains(strings.Join(p.Warnings, "\n"), wantWarning) {
		t.Errorf("got %+v, want 2 results and the warning %q", p, wantWarning)
	}

	index := read(t, siteDir, "index.html")
	if !strings.Contains(index, `href="trends/index.html#trend-1"`) || strings.Contains(index, "x..y") {
		t.Error("the index must link to the trends, and must not list the user's directory as a comparison")
	}

	for _, name := range []string{"README.md", "CNAME", ".git/HEAD"} {
		must(t, os.Remove(filepath.Join(siteDir, name)))
	}
	wantSiteCheckPasses(t, siteDir)

	must(t, os.RemoveAll(filepath.Join(siteDir, "b")))
	publish(t, siteDir, site.Options{})
	wantUserFiles(t, siteDir, userFiles[3:]...)
	if trendFiles, _ := filepath.Glob(filepath.Join(siteDir, "trends", "*", "trend-*")); len(trendFiles) > 0 {
		t.Errorf("obsolete trends remain: %v", trendFiles)
	}
}

func TestPublishKeepsUserFilesThatReplacedGeneratedOnes(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	siteDir := t.TempDir()
	publish(t, siteDir, site.Options{}, writeResultSeries(t, 2)...)
	userFiles := []string{"README.md", "SHA256SUMS", "trends/index.html"}
	writeUserFiles(t, siteDir, userFiles...)
	warnings := strings.Join(publish(t, siteDir, site.Options{}).Warnings, "\n")
	wantUserFiles(t, siteDir, userFiles...)
	for _, name := range userFiles {
		if !strings.Contains(warnings, filepath.Join(siteDir, name)) {
			t.Errorf("no warning names %s: %s", name, warnings)
		}
	}
	if strings.Contains(read(t, siteDir, "index.html"), `href="trends/`) {
		t.Error("the index links to the user's file as if it were the generated trends page")
	}
}

// In a site written by an earlier release, README.md is not marked as generated, and SHA256SUMS lists every file,
// including the user's files.
func TestPublishUpdatesSiteWrittenByEarlierRelease(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	siteDir := t.TempDir()
	results := writeResultSeries(t, 3)
	publish(t, siteDir, site.Options{}, results[:2]...)
	for _, name := range []string{"README.md", "trends/README.md"} {
		text := strings.TrimSuffix(read(t, siteDir, name), "\n"+outdir.Marker+"\n")
		must(t, os.WriteFile(filepath.Join(siteDir, name), []byte(text), 0o644))
	}

	writeUserFiles(t, siteDir, "CNAME", ".git/HEAD")
	var sums []byte
	must(t, fs.WalkDir(os.DirFS(siteDir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && name != "SHA256SUMS" {
			sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256([]byte(read(t, siteDir, name))), name)
		}
		return err
	}))

	must(t, os.WriteFile(filepath.Join(siteDir, "SHA256SUMS"), sums, 0o644))
	must(t, os.RemoveAll(filepath.Join(siteDir, ".git")))
	wantSiteCheckPasses(t, siteDir)
	if p := publish(t, siteDir, site.Options{}, results[2]); strings.Contains(strings.Join(p.Warnings, "\n"), siteDir) {
		t.Errorf("got warnings about the site's files: %q", p.Warnings)
	}

	wantUserFiles(t, siteDir, "CNAME")
	wantSameAsFreshSite(t, siteDir, results...)
}

func TestConcurrentPublishesAllAddTheirResults(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	siteDir := filepath.Join(t.TempDir(), "site")
	results := writeResultSeries(t, 4)
	var wg sync.WaitGroup
	for _, dir := range results {
		wg.Go(func() {
			if _, err := site.Publish(t.Context(), siteDir, []string{dir}, site.Options{}); err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
	wantSameAsFreshSite(t, siteDir, results...)
}

func TestPublishResolvesRebaseConflictOfTwoClones(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	t.Parallel()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}

	home := t.TempDir()
	results := writeResultSeries(t, 3)
	git := func(dir string, args ...string) error {
		cmd := exec.Command("git", append([]string{"-c", "user.name=test", "-c", "user.email=test@example.com"}, args...)...)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "GIT_CONFIG_NOSYSTEM=1", "GIT_EDITOR=true"}
		if output, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("git %v: %w: %s", args, err, output)
		}
		return nil
	}

	commit := func(dir, result string) {
		publish(t, dir, site.Options{}, result)
		must(t, errors.Join(git(dir, "add", "-A"), git(dir, "commit", "-m", "Add a result")))
	}
	firstClone := filepath.Join(home, "first")
	secondClone := filepath.Join(home, "second")
	must(t, git(home, "init", firstClone))
	commit(firstClone, results[0])
	must(t, git(home, "clone", firstClone, secondClone))
	commit(firstClone, results[1])
	commit(secondClone, results[2])
	if git(secondClone, "pull", "--rebase") == nil {
		t.Fatal("the rebase succeeded, want a conflict")
	}

	publish(t, secondClone, site.Options{})
	must(t, errors.Join(git(secondClone, "add", "-A"), git(secondClone, "rebase", "--continue")))
	wantSameAsFreshSite(t, secondClone, results...)
}
