package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/reports/resulttest"
)

func TestPublishExitCodeNamesTheCause(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "one")
	site := t.TempDir()
	if err := resulttest.Write(dir, resulttest.Options{Trials: 6, Noops: 1, RatePS: 40, SteadyS: 2}); err != nil {
		t.Fatal(err)
	}
	wantRun(t, 0, "added one", "publish", dir, "-o", site)
	wantRun(t, int(exit.UsageError), "no result named typo", "publish", "-o", site, "--compare", "typo,one")

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if code, _, stderr := runInProcess(ctx, "publish", "-o", site); code != int(exit.Interrupted) {
		t.Errorf("interrupted: got exit code %d: %s", code, stderr)
	}

	if err := os.Truncate(filepath.Join(site, "one", result.SummaryFile), 99); err != nil {
		t.Fatal(err)
	}
	wantRun(t, int(exit.Threshold), result.SummaryFile, "publish", "-o", site)
}
