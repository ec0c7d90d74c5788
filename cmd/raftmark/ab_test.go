package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/raftmark/raftmark/bench/result/metric"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab"
	"github.com/raftmark/raftmark/cmd/raftmark/internal/ab/report"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
)

func TestABRejectsBadArguments(t *testing.T) {
	for substr, args := range map[string][]string{
		"--base and --new are required":          {"--base="},
		`--new: "./missing" is neither`:          {"--new", "./missing"},
		`"latency", want one of throughput`:      {"--max-regression", "latency=5%"},
		"--open-loop: 0s, want 1ms to":           {"--open-loop", "0s"},
		"--rounds: 0, want 1 to":                 {"--rounds", "0"},
		"--rounds times --turn: 3m0s, want":      {"--turn", "10s"},
		"choose one, such as -L transport=tcp":   {"standard"},
		"has no cluster of local processes":      {"closed"},
		"colour":                                 {"--system", "etcd", "-L", "colour=red"},
		"--build: must be left out":              {"--build", "make"},
		"--output: testdata is not empty":        {"-o", "testdata"},
		"ab takes at most one scenario, got 2 a": {"a", "b"},
	} {
		args = append([]string{"--base", os.Args[0], "--new", os.Args[0]}, args...)
		wantRun(t, int(exit.UsageError), substr, append([]string{"ab"}, args...)...)
		wantRun(t, int(bisectAbort), substr, append([]string{"ab", "--bisect"}, args...)...)
	}
}

// With --bisect, ab uses the exit codes of git bisect run: 1 means bad, 125 means skip, and 128 means abort.
func TestABExitCodes(t *testing.T) {
	armError := func(arm ab.Arm) error { return &ab.ArmError{Arm: arm, Err: errors.New("broken")} }
	for _, c := range []struct {
		err                      error
		wantCode, wantBisectCode exit.Code
	}{
		{abOutcomeError(ab.Pass), 0, 0}, {abOutcomeError(ab.Regression), 3, 1}, {abOutcomeError(ab.Inconclusive), 4, 125},
		{abOutcomeError(ab.Invalid), 5, 125}, {armError(ab.New), 1, 125}, {armError(ab.Control), 1, 128},
	} {
		code := exit.Of((&abFlags{}).exitError(c.err))
		bisectCode := exit.Of((&abFlags{bisect: true}).exitError(c.err))
		if code != c.wantCode || bisectCode != c.wantBisectCode {
			t.Errorf("error %v: got exit code %d without --bisect and %d with it, want %d and %d", c.err, code, bisectCode,
				c.wantCode, c.wantBisectCode)
		}
	}
}

// raftmark ab compares two builds in alternating rounds. The time budget here allows too few rounds to decide whether
// there is a regression, so the test checks only that ab measures every metric on real nodes.
func TestABComparesRealClusters(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	dir := t.TempDir()
	scenario := filepath.Join(t.TempDir(), "toy.yaml")
	text := "{nodes: 2, log: segments, machine: mem, sync: none, disk_stall_max: 'off', load: {timeout: 1m}, " +
		"election: {min: 2s, max: 3s}}"
	if err := os.WriteFile(scenario, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}

	need.Cluster(t)
	code, stdout, stderr := runInProcess(t.Context(), "ab", scenario, "--base", os.Args[0], "--new", os.Args[0], "-o", dir,
		"--rounds", "2", "--turn", "5ms", "--clients", "4", "--budget", "1s", "--open-loop", "100ms", "--cpu-profile", "0s")
	var got report.Report
	data, err := os.ReadFile(filepath.Join(dir, report.ReportFile))
	if err := errors.Join(err, json.Unmarshal(data, &got)); err != nil || got.Error != "" || got.Blocks == 0 ||
		code != int(exit.Of(abOutcomeError(got.Outcome))) {
		t.Fatalf("got exit code %d and read error %v, want a complete report that matches the exit code\n%s%s", code, err,
			stdout, stderr)
	}

	for _, m := range got.Metrics {
		mustBePositive := m.Name == metric.Messages || m.Name == metric.NetworkBytes || m.Name == metric.DiskUse ||
			((m.Name == metric.CPU || m.Name == metric.Memory) && runtime.GOOS == "linux")
		if ((m.Required || mustBePositive) && m.New <= 0) || (m.Name == metric.Fsyncs && m.Outcome == ab.NotAvailable) {
			t.Errorf("%s was not measured:\n%s", m.Name, stdout)
		}
	}
}
