package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/bench/check"
	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/loadgen"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// By default, raftmark publish omits the client histories of a result, so raftmark check cannot verify its safety.
func TestCheckReportsUnpublishedHistories(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "result")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 2, Noops: 1, RatePS: 50, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}
	wantRun(t, int(exit.Inconclusive), "were not published", "check", dir)
}

// Client histories that were published and compressed (--pack) give the same verdict as the originals.
func TestCheckVerifiesPublishedHistories(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	dir := filepath.Join(t.TempDir(), "one")
	site := filepath.Join(t.TempDir(), "site")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 2, Noops: 1, RatePS: 50, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}

	lostWriteHistory := check.History{Ops: []check.Op{
		{Seq: 1, Kind: loadgen.Set, Key: "k", Value: "1", Sent: 1000, Done: 2000},
		{Seq: 2, Key: "k", Sent: 3000, Done: 4000, Final: true},
	}}
	historyPath := filepath.Join(dir, result.HistoryDir, "run1-a"+result.HistorySuffix)
	if err := errors.Join(os.Mkdir(filepath.Dir(historyPath), 0o755),
		lostWriteHistory.WriteFile(historyPath)); err != nil {
		t.Fatal(err)
	}

	wantRun(t, int(exit.Unsafe), "lost: 1", "check", dir)
	wantRun(t, 0, "added one", "publish", dir, "-o", site, "--history", "--pack")
	wantRun(t, int(exit.Unsafe), "run1-a.csv.br: 2 operations", "check", filepath.Join(site, "one"))
}
