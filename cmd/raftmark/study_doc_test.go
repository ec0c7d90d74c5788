package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/testkit/race"
	"github.com/raftmark/raftmark/reports/network"
)

// TestPublishedStudy checks that the network study in docs/network matches its stored measurements. -update rewrites
// the README. "raftmark report docs/network" rewrites the HTML page and the charts.
func TestPublishedStudy(t *testing.T) {
	race.SkipSequential(t)
	published, dir := filepath.Join(repository, "docs", "network"), t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "cells"), os.DirFS(filepath.Join(published, "cells"))); err != nil {
		t.Fatal(err)
	}
	s, err := network.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	title, advice, slowest := s.Finding()
	checkPage(t, "network/README.md", map[string]string{
		"finding": "**" + title + ".** " + advice + "\n", "slowest": slowest.Markdown(),
	})
	if _, err := s.Write(); err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"index.html", "figures/*"} {
		rendered, err := filepath.Glob(filepath.Join(dir, filepath.FromSlash(pattern)))
		if err != nil || len(rendered) == 0 {
			t.Fatalf("pattern %s: got files %v and error %v, want at least one rendered file", pattern, rendered, err)
		}
		for _, name := range rendered {
			relative, err := filepath.Rel(dir, name)
			if err != nil {
				t.Fatal(err)
			}
			want, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := os.ReadFile(filepath.Join(published, relative)); err != nil || !bytes.Equal(got, want) {
				t.Errorf("docs/network/%s is out of date (%v): run raftmark report docs/network", relative, err)
			}
		}
	}
}
