//go:build unix

package forksafe

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestReleaseLockUnlocksCopiesOfDescriptor(t *testing.T) {
	dir := t.TempDir()
	lock := func() (*os.File, error) {
		file, err := os.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = file.Close() })
		return file, unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	}

	holder, err := lock()
	if err != nil {
		t.Fatal(err)
	}

	duplicate, err := unix.Dup(int(holder.Fd())) // shares the lock, like the copy in a child process
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = unix.Close(duplicate) }()

	if _, err := lock(); !errors.Is(err, unix.EWOULDBLOCK) {
		t.Fatalf("lock before the release: got %v, want %v", err, unix.EWOULDBLOCK)
	}
	if err := ReleaseLock(holder); err != nil {
		t.Fatal(err)
	}
	if _, err := lock(); err != nil {
		t.Errorf("lock after the release: %v", err)
	}
	if err := holder.Close(); !errors.Is(err, os.ErrClosed) {
		t.Errorf("Close after the release: got %v, want %v", err, os.ErrClosed)
	}
}
