package site_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/analysis/overview"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/internal/reporttest"
	"github.com/raftmark/raftmark/reports/resulttest"
	"github.com/raftmark/raftmark/reports/site"
)

// Two overviews have only the part "standard", and differ in its durability.
func TestOverviewIsOneCard(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	baseDir := t.TempDir()
	siteDir := filepath.Join(baseDir, "site")
	dirs := []string{}
	for i, durability := range []result.Durability{result.DurabilityFsync, result.DurabilityMem} {
		name := string(durability)
		index := overview.Index{Parts: map[string]string{}}
		for _, part := range overview.Parts() {
			index.Parts[part] = name + "-" + part
		}
		makeResult(t, baseDir, index.Parts[overview.Standard], resulttest.Options{Durability: durability}, withNthCommit(i))
		dirs = append(dirs, filepath.Join(baseDir, name))
		if err := index.Write(dirs[i]); err != nil {
			t.Fatal(err)
		}
	}

	publish(t, siteDir, site.Options{}, dirs...)
	_, index, _ := strings.Cut(read(t, siteDir, "index.html"), "<main")
	list, rows, _ := strings.Cut(index, `id="results"`)
	cards := strings.Split(list, `<p class="kicker">`)[1:]
	if len(cards) != 2 {
		t.Fatalf("got %d cards, want one per overview", len(cards))
	}

	reporttest.Contains(t, cards[0], `href="mem/report/index.html"`, `href="mem-standard/report/index.html"`,
		"INVALID", "NO RESULT", "NOT DURABLE", "Durability (standard): memory only")
	reporttest.Contains(t, cards[1], `href="fsync/report/index.html"`, "Durability (standard): fsync",
		"<dt>Leader-kill outage", "ms</b> TCP")
	reporttest.Contains(t, rows, `href="mem-standard/report/index.html"`)
	if n := strings.Count(list, "Placement"); n != 1 {
		t.Errorf("got the shared placement %d times, want it once", n)
	}

	for _, m := range linkPattern.FindAllStringSubmatch(list, -1) {
		if _, err := os.Stat(filepath.Join(siteDir, m[1])); err != nil {
			t.Errorf("a card has a broken link: %v", err)
		}
	}
}

func TestTrendsHaveThroughputAndNamedPoints(t *testing.T) {
	race.SkipSequential(t)
	for name, c := range map[string]struct {
		write  func(dir string) error
		change func(m *result.Manifest, n string)
		want   []string
	}{
		"saturation of a release": {
			func(dir string) error { return resulttest.WriteSaturation(dir, resulttest.SaturationOptions{Runs: 1}) },
			func(m *result.Manifest, n string) {
				m.Version = "v1.0.0"
				m.Labels = map[string]string{"pr": n, "ci": "yes"}
			},
			[]string{" throughput", "Higher is better", "2030-01-01 01:00 · raftmark v1.0.0 · pr=1: "},
		},
		"closed loop of a service": {
			func(dir string) error { return resulttest.WriteClosed(dir, resulttest.ClosedOptions{Runs: 1}) },
			func(m *result.Manifest, n string) { m.Service = []result.Server{{Node: 1, Program: "redis 7." + n}} },
			[]string{"1,024 clients, 128", "1 client, 128", "02:00 · redis 7.2: "},
		},
	} {
		t.Run(name, func(t *testing.T) {
			baseDir := t.TempDir()
			var dirs []string
			for i, n := range []string{"1", "2"} {
				dirs = append(dirs, filepath.Join(baseDir, n))
				if err := c.write(dirs[i]); err != nil {
					t.Fatal(err)
				}
				changeManifest(t, dirs[i], func(m *result.Manifest) {
					m.Started = time.Date(2030, 1, 1, i+1, 0, 0, 0, time.UTC)
					m.Finished = m.Started.Add(time.Minute)
					c.change(m, n)
				})
			}
			publish(t, filepath.Join(baseDir, "site"), site.Options{}, dirs...)
			reporttest.Contains(t, read(t, baseDir, "site", "trends", "index.html"), c.want...)
		})
	}
}

func TestSiteKeepsItsTitle(t *testing.T) {
	race.SkipSequential(t)
	out := t.TempDir()
	publish(t, out, site.Options{Title: "R&D <lab>"}, makeResult(t, t.TempDir(), "a", resulttest.Options{}, nil))
	first := read(t, out, "index.html")

	publish(t, out, site.Options{})
	if read(t, out, "index.html") != first {
		t.Error("publishing again without a title changed the index")
	}

	publish(t, out, site.Options{Title: "Another"})
	reporttest.Contains(t, read(t, out, "index.html"), "Another", "!R&amp;D")
}
