package need

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// TempOnDisk moves the temporary directory to /var/tmp if it is on tmpfs, where a benchmark refuses to run. Call it in
// the TestMain of a package whose tests run benchmarks.
func TempOnDisk() {
	if onTmpfs(os.TempDir()) {
		_ = os.Setenv("TMPDIR", "/var/tmp") // the name is valid
	}
}

// Tmpfs returns a temporary directory on tmpfs, or skips the test.
func Tmpfs(tb testing.TB) string {
	tb.Helper()
	if !onTmpfs("/dev/shm") {
		tb.Skip("the host lacks a tmpfs at /dev/shm")
	}

	dir, err := os.MkdirTemp("/dev/shm", "raftmark-test-")
	Granted(tb, "a writable /dev/shm", err)
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func onTmpfs(dir string) bool {
	var s unix.Statfs_t
	return unix.Statfs(dir, &s) == nil && s.Type == unix.TMPFS_MAGIC
}
