package bench

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/exit"
)

// TestLeaderPodDeletionCausesFailover deletes the leader's pod twice in a simulated Kubernetes cluster. The load
// generator runs on a separate host, which cannot delete pods itself. Each replacement pod has a new address.
func TestLeaderPodDeletionCausesFailover(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	program := executable(t)
	resultDir := filepath.Join(dir, "result")
	file := filepath.Join(dir, "pods.yaml")
	if err := os.WriteFile(file, []byte(`
placement: remote
load: {rate: 200/s, key_dist: sequential}
election: {min: 400ms, max: 800ms}
warmup: 500ms
steady: 1s
faults: [{kind: pod-delete, trials: 2}]
trial: {settle: 100ms, watch: 200ms, recover: 20s, recovered_p99: 1s}
runs: 1
`), 0o600); err != nil {
		t.Fatal(err)
	}

	command := append(isolatedScriptCommand(t, "nsenter setsid", "pods.sh", dir, program, "run"), program, "bench", file,
		"-o", resultDir,
		"--hosts", "pod/a,pod/b,pod/c", "--load-host", "local:"+filepath.Join(dir, "load"),
		"--kubectl", fmt.Sprintf("sh -eu testdata/pods.sh %s %s", dir, program))
	output, err := exec.Command(command[0], command[1:]...).CombinedOutput()
	var exitErr *exec.ExitError
	if err != nil && (!errors.As(err, &exitErr) || exitErr.ExitCode() != int(exit.Invalid)) { // the host may be busy
		t.Fatalf("got %v\n%s", err, output)
	}

	r, err := result.Open(resultDir)
	if err != nil {
		t.Fatal(err)
	}
	if s := r.Summary.Arms[0].Safety; s.Lost != 0 || s.Acked < 200 || s.Checkable != s.Acked {
		t.Errorf("got %+v, want at least 200 writes and none lost", s)
	}
	if len(r.Trials) != 2 {
		t.Fatalf("got %d trials, want 2\n%s", len(r.Trials), output)
	}

	for _, trial := range r.Trials {
		if trial.InjectUs < trial.CommandUs || trial.CommitUs < trial.InjectUs || trial.Terms < 1 ||
			trial.CaughtUpUs < trial.HealUs {
			t.Errorf("got trial %+v, want a new leader, and the replacement pod caught up", trial)
		}
	}
	if createdPods, err := os.ReadFile(filepath.Join(dir, "made")); err != nil ||
		strings.Count(string(createdPods), "\n") != 5 {
		t.Errorf("got created pods %q and error %v, want 3 initial pods and 2 replacements", createdPods, err)
	}
	if leftover, err := filepath.Glob(dir + "/?/session-*"); err != nil || len(leftover) > 0 {
		t.Errorf("got leftover working directories %q and error %v, want neither", leftover, err)
	}
}
