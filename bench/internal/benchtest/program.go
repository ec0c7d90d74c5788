package benchtest

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
)

// Program builds the raftmark executable in dir and returns its path. It skips the test in short mode.
// Debug information is omitted, because it doubles the link time.
func Program(t *testing.T, dir string) string {
	t.Helper()
	need.FullSuite(t)
	path := filepath.Join(dir, "raftmark")
	build := exec.Command("go", "build", "-ldflags=-s", "-o", path, "github.com/raftmark/raftmark/cmd/raftmark")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return path
}
