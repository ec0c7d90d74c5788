package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/network"
)

// The network study in docs/network compares transports on emulated networks. TestPublishedStudy checks that its pages
// match the stored measurements. -update rewrites the README. "raftmark report docs/network" rewrites the HTML page and
// the charts.
func TestPublishedStudy(t *testing.T) {
	race.SkipSequential(t)
	publishedDir := filepath.Join(repoRoot, "docs", "network")
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "cells"), os.DirFS(filepath.Join(publishedDir, "cells"))); err != nil {
		t.Fatal(err)
	}

	s, err := network.Read(dir)
	if err != nil {
		t.Fatal(err)
	}

	checkGeneratedTables(t, "network/README.md", map[string]string{"finding": "**" + s.Title() + ".** " + s.Lead() + "\n"})
	if _, err := s.Write(); err != nil {
		t.Fatal(err)
	}

	for _, pattern := range []string{"index.html", "figures/*"} {
		renderedFiles, err := filepath.Glob(filepath.Join(dir, filepath.FromSlash(pattern)))
		if err != nil || len(renderedFiles) == 0 {
			t.Fatalf("pattern %s: got files %v and error %v, want at least one rendered file", pattern, renderedFiles, err)
		}
		for _, name := range renderedFiles {
			relativePath, err := filepath.Rel(dir, name)
			if err != nil {
				t.Fatal(err)
			}
			want, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := os.ReadFile(filepath.Join(publishedDir, relativePath)); err != nil || !bytes.Equal(got, want) {
				t.Errorf("docs/network/%s is out of date (%v): run raftmark report docs/network", relativePath, err)
			}
		}
	}
}
