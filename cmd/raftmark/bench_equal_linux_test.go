package main

import (
	"os"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/exit"
	"github.com/raftmark/raftmark/internal/need"
)

// A larger budget would allow longer runs, but --resume accepts only the stored scenario.
func TestResumeKeepsTheEqualConditionsOfSystems(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	need.Cluster(t)

	builtin, err := os.ReadFile("../../bench/system/systemfile/builtin/raftmark.yaml")
	if err != nil {
		t.Fatal(err)
	}

	other := strings.NewReplacer("name: raftmark", "name: other", "election_timeout: 150", "election_timeout: 500")
	dir := writeFiles(t, map[string]string{"other.yaml": other.Replace(string(builtin))})

	bench := func(args string) (exit.Code, string) {
		code, stdout, stderr := runWithLeakCheck(t, dir, strings.Fields("bench --system raftmark,other.yaml "+args)...)
		return code, stdout + stderr
	}

	code, output := bench("capacity -c 4 -d 500ms --budget 1s -o out")
	if code == exit.Invalid {
		t.Skipf("the host is too busy for a result that can be resumed:\n%s", output)
	}
	if code != 0 || !strings.Contains(output, "election_timeout=500") {
		t.Fatalf("got exit code %d, want a run under equal conditions:\n%s", code, output)
	}

	code, output = bench("--resume out --budget 1h --dry-run")
	if code != 0 || strings.Contains(output, "equal conditions") {
		t.Errorf("got exit code %d, want the stored scenario unchanged:\n%s", code, output)
	}
}
