package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
)

// This is the real benchmark of the quick tier. The test binary runs as the three nodes. A busy host can invalidate
// the latencies, so the test checks only what does not depend on them.
func TestBenchKillsTheLeaderAndWritesAReport(t *testing.T) {
	race.SkipSequential(t)
	t.Parallel()
	need.Cluster(t)
	scenario := filepath.Join(t.TempDir(), "kill.yaml")
	if err := os.WriteFile(scenario, []byte(walPrefillYAML+`name: kill
nodes: 3
runs: 1
load: {rate: 200/s, key_dist: sequential, timeout: 10s}
election: {min: 1200ms, max: 2s}
warmup: 200ms
steady: 1s
faults: [{kind: leader-kill, trials: 1}]
trial: {settle: 100ms, watch: 100ms, recover: 1m, recovered_p99: 1s}
`), 0o600); err != nil {
		t.Fatal(err)
	}

	dir := filepath.Join(t.TempDir(), "result")
	code, stdout, stderr := runInProcess(t.Context(), "bench", "-q", "-o", dir, scenario)
	t.Log(stdout, stderr)
	if code != int(exit.OK) && code != int(exit.Invalid) {
		t.Fatalf("got exit code %d", code)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if s := r.Summary.Arms[0].Safety; s.Acked == 0 || s.Violated() || s.Linearizable != result.SafetyOK {
		t.Errorf("got %+v, want a linearizable history with acknowledged writes", s)
	}
	if len(r.Trials) != 1 || r.Trials[0].Terms < 1 || r.Trials[0].FirstAckUs <= r.Trials[0].InjectUs {
		t.Errorf("got the trials %+v, want one with an election and a later acknowledgement", r.Trials)
	}

	page, err := os.ReadFile(filepath.Join(dir, "report", "index.html"))
	if err != nil || !strings.Contains(string(page), "<svg") || !strings.Contains(string(page), "outage") {
		t.Errorf("the report lacks a chart or the outage (error: %v)", err)
	}
}
