package site_test

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/checksum"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

func writeText(t *testing.T, path, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(path), 0o755))
	must(t, os.WriteFile(path, []byte(text), 0o644))
}

func TestPublishRefusesAnyResultThatItDidNotCopy(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	results := writeResultSeries(t, 2)
	rendered, err := reports.RenderVectors(results[1])
	must(t, err)
	manifest := read(t, results[1], result.ManifestFile)
	published := t.TempDir()
	publish(t, published, site.Options{}, results[0])

	for name, text := range map[string]string{
		"monday/manifest.json":             manifest,
		"2026/01/monday/summary.json":      read(t, results[1], result.SummaryFile),
		".hidden/manifest.json":            manifest,
		"a/again/manifest.json":            manifest,
		"a/logs/run1-tcp/node-1.log":       "log",
		"a/history/run1-tcp.csv.gz":        "history",
		"killed/data/run1/node-1/node.log": "log",
		"all/overview.json":                `{"schema": "raftmark.overview/1"}`,
		"probe/probe.json":                 `{"schema": "raftmark.probe/1"}`,
		"league/league.json":               `{"schema": "raftmark.league/2"}`,
		"study/cells/one/manifest.json":    manifest,
		"pr/ab.json":                       `{"version": 1}`,
		"load.txt":                         `{"leader": "db:7000", "cpu_us_per_op": 3}`,
		"notes/report.md":                  read(t, filepath.Dir(rendered.Page), "report.md"),
		"old/events.jsonl":                 "{}",
		"index.html":                       read(t, rendered.Page),
		"compare/a..b/index.html":          read(t, rendered.Page),
		"nested/a/" + result.ManifestFile:  read(t, published, "a", result.ManifestFile),
	} {
		dir := t.TempDir()
		must(t, os.CopyFS(dir, os.DirFS(published)))
		writeText(t, filepath.Join(dir, name), text)
		top, _, _ := strings.Cut(name, "/")
		reporttest.Contains(t, wantFailure(t, dir, site.Options{KeepNames: true}, site.ErrSource, results[1]), " has "+top)
	}

	must(t, os.Symlink(filepath.Dir(results[1]), filepath.Join(published, "link")))
	reporttest.Contains(t, wantFailure(t, published, site.Options{}, site.ErrSource), "link/b")
}

// The original has no name to replace, so only the mark distinguishes it from its copy.
func TestOriginalDoesNotInheritTheMarkOfItsCopy(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	results := writeResultSeries(t, 2)
	writeText(t, filepath.Join(results[0], result.HistoryDir, result.LogChainsFile), "arm,run\n")
	sum, err := checksum.File(filepath.Join(results[0], result.HistoryDir, result.LogChainsFile))
	must(t, err)
	writeText(t, filepath.Join(results[0], result.HistoryDir, result.ChecksumsFile), sum+"  "+result.LogChainsFile+"\n")

	for _, part := range []string{".", result.HistoryDir} {
		dir := t.TempDir()
		publish(t, dir, site.Options{Histories: true}, results[0])
		for name, text := range tree(t, filepath.Join(results[0], part)) {
			if text != "" && filepath.Dir(name) == "." {
				writeText(t, filepath.Join(dir, "a", part, name), text)
			}
		}
		wantFailure(t, dir, site.Options{KeepRaw: 1}, site.ErrSource, results[1])
	}
}

// downgrade turns the copy a into one of 0.6.0, whose only mark is the digest.
func downgrade(t *testing.T, dir string, isCopy bool) {
	t.Helper()
	digest := read(t, dir, digestOfA)
	rewrite := func(name, old, fresh string) (was, is string) {
		path := filepath.Join(dir, "a", name)
		was, _ = checksum.File(path)
		edit(t, path, old, fresh)
		is, _ = checksum.File(path)
		digest = regexp.MustCompile(`\d+,"sha256":"`+was).ReplaceAllString(digest,
			fmt.Sprint(len(read(t, path)), `,"sha256":"`, is))
		return was, is
	}
	was, is := rewrite(result.ManifestFile, "\n  \"published\": true,", "")
	rewrite(result.ChecksumsFile, was, is)

	_, rest, _ := bytes.Cut([]byte(digest), []byte("\n{"))
	rest = fmt.Appendf(nil, `{"copy":%t,%s`, isCopy, rest)
	writeText(t, filepath.Join(dir, digestOfA),
		fmt.Sprintf(`{"schema":"raftmark.digest/1","crc32":"%08x"}`+"\n%s", crc32.ChecksumIEEE(rest), rest))
}

func TestDigestOfTheFirstVersionProvesAnUnchangedCopy(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	base := t.TempDir()
	results := []string{
		makeResult(t, base, "a", resulttest.Options{}, nil), makeResult(t, base, "b", resulttest.Options{}, withNthCommit(1)),
	}
	oldSite := func(isCopy bool) string {
		dir := t.TempDir()
		publish(t, dir, site.Options{}, results[0])
		downgrade(t, dir, isCopy)
		return dir
	}

	dir := oldSite(true)
	publish(t, dir, site.Options{}, results[1])
	wantSameAsFreshSite(t, dir, results...)

	wantFailure(t, oldSite(false), site.Options{}, site.ErrSource, results[1])

	dir = oldSite(true)
	edit(t, filepath.Join(dir, "a/report/report.md"), "All results", "ALL RESULTS")
	wantFailure(t, dir, site.Options{}, site.ErrSource, results[1])
}
