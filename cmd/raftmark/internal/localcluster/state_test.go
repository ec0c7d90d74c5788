package localcluster

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

// If one probe mistook another for the supervisor, cluster down would signal the PID of a stale state file.
func TestConcurrentProbeIsNotARunningCluster(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, StateFile), []byte(`{"pid": 4711}`), 0o644); err != nil {
		t.Fatal(err)
	}
	release, ok, err := lock(dir, unix.LOCK_SH)
	if err != nil || !ok {
		t.Fatalf("shared lock: got ok = %v and error %v, want the lock", ok, err)
	}
	defer release()

	if s, running, err := Running(dir); err != nil || running || s.PID != 4711 {
		t.Errorf("got state %+v, running = %v, error %v; want a stopped cluster with PID 4711", s, running, err)
	}
}
