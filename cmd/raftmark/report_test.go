package main

import (
	"bytes"
	"context"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/finding"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

func TestReportExitCodes(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	for verdict, want := range map[result.Verdict]exit.Code{
		result.VerdictOK:      exit.OK,
		result.VerdictInvalid: exit.Invalid,
		result.VerdictUnsafe:  exit.Unsafe,
	} {
		dir := filepath.Join(t.TempDir(), "result")
		err := resulttest.Write(dir, resulttest.Options{Trials: 1, Noops: 1, RatePS: 50, SteadyS: 1, Verdict: verdict})
		if err != nil {
			t.Fatal(err)
		}
		var stdout, stderr bytes.Buffer
		got := run(context.Background(), []string{"report", dir, "--summary", "full"}, &stdout, &stderr)
		if got != int(want) {
			t.Errorf("%s: got exit code %d, want %d; %s", verdict, got, want, stderr.String())
		}
		page := filepath.Join(dir, "report", "index.html")
		if text := stdout.String(); !strings.Contains(text, page) || !strings.Contains(text, "quic") {
			t.Errorf("%s: got output %q, want output with the result's summary and the report's path %s", verdict, text, page)
		}
		if want := "\nverdict: " + string(verdict) + "\n"; !strings.Contains(stdout.String(), want) {
			t.Errorf("%s: got output %q, want %q in it", verdict, &stdout, want)
		}
	}
}

func TestReportRejectsInvalidArguments(t *testing.T) {
	for _, args := range [][]string{{"report"}, {"report", t.TempDir()}, {"report", "a", "b"}} {
		var stdout, stderr bytes.Buffer
		if got := run(context.Background(), args, &stdout, &stderr); got != int(exit.UsageError) {
			t.Errorf("%v: got exit code %d, want %d", args, got, exit.UsageError)
		}
		if strings.Count(stderr.String(), "\n") != 1 {
			t.Errorf("%v: got error %q, want a one-line error", args, stderr.String())
		}
	}
}

func TestUnverifiedResultKeepsItsLatencyButPassesNoGate(t *testing.T) {
	race.SkipSequential(t)
	dir := filepath.Join(t.TempDir(), "result")
	err := resulttest.Write(dir, resulttest.Options{
		Trials:  1,
		Noops:   1,
		RatePS:  50,
		SteadyS: 1,
		Arms:    []string{"transport=tcp"},
		Amend: func(s *result.Summary, _ *[]result.Trial) {
			s.FillFindings()
			s.Findings = append(s.Findings, result.Finding{
				Code:     finding.LinearizabilityUndecided,
				Severity: result.SeverityWarning,
				Arm:      s.Arms[0].Name,
			})
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	wantRun(t, int(exit.Invalid), "not fully verified", "report", dir)
	wantRun(t, int(exit.OK), "p50", "compare", dir, dir)
	wantRun(t, int(exit.Inconclusive), "inconclusive", "compare", dir, dir, "--max-regression", "10%")
	wantRun(t, int(exit.Inconclusive), "inconclusive", "compare", dir, dir, "--threshold", "response.p50<9s")
}
