package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/reports/resulttest"
)

// runTrace runs raftmark trace, and returns its output and the CSV data of the first chart.
func runTrace(t *testing.T, args ...string) (output, data string) {
	t.Helper()
	out := t.TempDir()
	var stdout, stderr bytes.Buffer
	if code := run(context.Background(), append([]string{"trace", "-o", out}, args...), &stdout, &stderr); code != 0 {
		t.Fatalf("trace %v: got exit code %d, want 0: %s", args, code, &stderr)
	}

	files, err := filepath.Glob(filepath.Join(out, "*.csv"))
	if err != nil || len(files) == 0 {
		t.Fatalf("trace %v wrote no data: %v", args, err)
	}

	for _, name := range files {
		for _, extension := range []string{".svg", ".png"} {
			info, err := os.Stat(strings.TrimSuffix(name, ".csv") + extension)
			if err != nil || info.Size() == 0 {
				t.Errorf("no %s file for %s: %v", extension, name, err)
			}
		}
	}

	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	return stdout.String(), string(text)
}

// wantContains checks that text contains each substring. label identifies the text in failure messages.
func wantContains(t *testing.T, label, text string, substrs ...string) {
	t.Helper()
	for _, w := range substrs {
		if !strings.Contains(text, w) {
			t.Errorf("%s: want %q in\n%.2000s", label, w, text)
		}
	}
}

func TestTraceChartsRaftTestScript(t *testing.T) {
	race.SkipSequential(t)
	path := filepath.Join(repoRoot, "raft", "testdata", "split_vote.txt")
	output, data := runTrace(t, "--script", path)
	wantContains(t, "title", output, "split_vote")
	wantContains(t, "data", data, "message,1,3,", "PreVote", ",rejected", "role,1,", "leader", "timeout 1")
	_, secondData := runTrace(t, "--script", path)
	if secondData != data {
		t.Error("a second run produced different data")
	}
}

func TestTraceChartsSeededSimulation(t *testing.T) {
	race.SkipSequential(t)
	output, data := runTrace(t, "--seed", "3", "--seconds", "5")
	wantContains(t, "title", output, "seed 3")
	wantContains(t, "data", data, "message,", "role,", "leader")
	_, rangeData := runTrace(t, "--seed", "3", "--seconds", "5", "--from", "1s", "--to", "1100ms", "--messages", "1000000")
	for _, line := range strings.Split(strings.TrimSpace(rangeData), "\n")[1:] {
		fields := strings.Split(line, ",")
		if timeMs, err := strconv.ParseFloat(fields[3], 64); fields[0] != "message" &&
			(err != nil || timeMs < 1000 || timeMs > 1100) {
			t.Errorf("the chart has an event outside the requested range of 1000 to 1100 ms: %s", line)
		}
	}
}

func TestTraceChartsBenchmarkTrial(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 3, Noops: 1, RatePS: 100, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}
	output, data := runTrace(t, dir)
	wantContains(t, "title", output, "of quic, the median outage of 3 trials", "the longest outage of 6 trials")
	wantContains(t, "data", data, "role,", "killed", "answer,")
	if strings.Contains(data, "message,") {
		t.Error("the chart shows a Raft message, but the trial recorded none")
	}
	output, _ = runTrace(t, dir, "--trial", "2", "--arm", "transport=quic")
	wantContains(t, "title", output, "trial 2 of quic")
	output, _ = runTrace(t, dir, "--trial", "2", "--arm", "transport=QUIC")
	wantContains(t, "title", output, "trial 2 of quic")
	output, _ = runTrace(t, dir, "--trial", "2", "--arm", "quic") // the short name that the report uses
	wantContains(t, "title", output, "trial 2 of quic")
}

func TestTraceRejectsInvalidArguments(t *testing.T) {
	race.SkipSequential(t)
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 1, Noops: 1, RatePS: 50, SteadyS: 1}); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{}, {dir, "--seed", "1"}, {dir, "--trial", "99"}, {dir, "--trial", "0"}, {"nowhere"}, {"--script", "nowhere"},
		{"--seed", "1", "--from", "2s", "--to", "1s"}, {"--seed", "1", "--seconds", "1", "--from", "99999s"},
		{"--script", "main.go"}, {"--seed", "1", "--trial", "2"}, {dir, "--from", "1s"},
	} {
		var stdout, stderr bytes.Buffer
		out := t.TempDir()
		if code := run(context.Background(), append([]string{"trace", "-o", out}, args...), &stdout, &stderr); code != 2 {
			t.Errorf("trace %v: got exit code %d, want 2: %s%s", args, code, &stdout, &stderr)
		}
	}
}

// The script reproduces Figure 7 of the Raft paper, where the leader overwrites the entries from terms 2 and 3 on
// follower f (node 7).
func TestTracingBuiltinScriptShowsRaftLogs(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	_, data := runTrace(t, "figure_7")
	const repairedLog = "term 1 to 3; term 4 to 5; term 5 to 7; term 6 to 10; term 8 to 11; commit 11"
	var logs []string
	for line := range strings.Lines(data) {
		if strings.HasPrefix(line, "log,7,") {
			const textColumn = 7
			logs = append(logs, strings.Split(line, ",")[textColumn])
		}
	}
	if len(logs) != 2 || logs[0] != "term 1 to 3; term 2 to 6; term 3 to 11; commit 0" || logs[1] != repairedLog {
		t.Errorf("got logs %q for node 7, want its log before and after the leader repairs it", logs)
	}
	if _, dataFromFile := runTrace(t, "../../raft/testdata/figure_7.txt"); !strings.Contains(dataFromFile, repairedLog) {
		t.Error("tracing the script by its file path does not show the repaired log")
	}

	wantRun(t, 0, "figure_8", "list", "scripts")
	wantRun(t, 0, "cluster nodes=7", "list", "scripts", "figure_7")
	wantRun(t, 2, "raftmark list scripts", "trace", "figure_9")
	wantRun(t, 2, "raftmark list scripts", "trace", "--script", "figure_9")
}
