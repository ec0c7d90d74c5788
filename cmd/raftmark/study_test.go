package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/bench/study"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// A study is a set of results, one per emulated network. raftmark report renders a study's directory, and prints the
// study's conclusion and the path of the HTML page.
func TestReportRendersStudy(t *testing.T) {
	race.SkipSequential(t)
	for verdict, want := range map[result.Verdict]struct {
		code   exit.Code
		substr string
	}{
		result.VerdictOK:      {exit.OK, "QUIC pays off from 1% loss"},
		result.VerdictInvalid: {exit.Invalid, "INVALID\n  - "},
	} {
		dir := t.TempDir()
		err := resulttest.WriteNetworks(dir, resulttest.NetworkOptions{
			Amend: func(_, _ float64, s *result.Summary) { s.Verdict = verdict },
		})
		if err != nil {
			t.Fatal(err)
		}
		var stdout, stderr bytes.Buffer
		if got := run(context.Background(), []string{"report", dir}, &stdout, &stderr); got != int(want.code) {
			t.Errorf("%s: got exit code %d, want %d; %s", verdict, got, want.code, stderr.String())
		}
		page := "report: " + filepath.Join(dir, "index.html")
		if text := stdout.String(); !strings.Contains(text, want.substr) || !strings.Contains(text, page) {
			t.Errorf("%s: got output %q, want output that contains %q and %q", verdict, text, want.substr, page)
		}
	}
}

// A study stores too little data to report on a single network, so the error points to the study's report.
func TestReportRejectsSingleNetworkOfStudy(t *testing.T) {
	race.SkipSequential(t)
	dir := t.TempDir()
	if err := resulttest.WriteNetworks(dir, resulttest.NetworkOptions{}); err != nil {
		t.Fatal(err)
	}
	networks, err := os.ReadDir(filepath.Join(dir, study.CellsDir))
	if err != nil || len(networks) == 0 {
		t.Fatalf("got %d network directories (error %v), want at least one", len(networks), err)
	}
	code, _, stderr := runInProcess(t.Context(), "report", filepath.Join(dir, study.CellsDir, networks[0].Name()))
	if code != int(exit.UsageError) || !strings.HasSuffix(stderr, ": raftmark report "+dir+"\n") ||
		strings.Count(stderr, "\n") != 1 {
		t.Errorf("got exit code %d and error %q, want exit code %d and a one-line error that names the study", code, stderr,
			exit.UsageError)
	}
}

func TestStudyRejectsNetworkOutOfBounds(t *testing.T) {
	for flag, want := range map[string]string{
		"--rtt=0s":        "--rtt 0s: must be 1ms to 1s",
		"--loss=20%":      "--loss 20%: must be 0 to 10%",
		"--nodes=1":       "--nodes 1: must be 2 to 9",
		"--payload=large": `--payload "large": must be 16B to 64KiB`,
	} {
		code, _, stderr := runInProcess(t.Context(), "study", flag, "-o", t.TempDir())
		if code != int(exit.UsageError) || !strings.Contains(stderr, want) {
			t.Errorf("%s: got exit code %d and error %q, want %d and %q", flag, code, stderr, exit.UsageError, want)
		}
	}
}

func TestStudyKeepsThePlanOfItsDirectory(t *testing.T) {
	for _, cell := range []string{"128B-rtt10ms-loss0", "rtt10ms-loss0-capacity"} {
		f := studyFlags{dir: t.TempDir(), quick: true}
		if err := os.MkdirAll(filepath.Join(f.dir, study.CellsDir, cell), 0o755); err != nil {
			t.Fatal(err)
		}
		plan, err := f.plan(func(string) bool { return false })
		if err != nil || plan.Cells[0].Name() != cell {
			t.Errorf("got the plan %+v and error %v, want it to begin with %s", plan, err, cell)
		}
	}
}
