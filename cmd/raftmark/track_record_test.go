package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench"
	"github.com/raftmark/raftmark/bench/system/systemfile"
)

// docs/track-record reproduces publicly reported behaviors of other systems. Each system file and scenario file in that
// directory must load, and must be used by a command in the directory's README.
func TestTrackRecordFilesAreValidAndUsed(t *testing.T) {
	dir := filepath.Join(repoRoot, "docs", "track-record")
	page, err := os.ReadFile(filepath.Join(dir, "README.md"))
	if err != nil {
		t.Fatal(err)
	}

	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if len(files) == 0 {
		t.Fatalf("found no YAML files in docs/track-record (error %v)", err)
	}

	for _, file := range files {
		switch name := filepath.Base(file); {
		case strings.Contains(string(page), "--system "+name):
			_, err = systemfile.Load(file)
		case strings.Contains(string(page), "raftmark bench "+name):
			_, err = bench.LoadScenario(file)
		default:
			t.Errorf("no command in docs/track-record/README.md uses %s", name)
		}
		if err != nil {
			t.Error(err)
		}
	}
}
