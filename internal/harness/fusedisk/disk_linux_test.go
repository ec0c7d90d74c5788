package fusedisk_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/harness/fusedisk"
	"github.com/raftmark/raftmark/internal/program"
)

// TestMain also lets the test binary run as the child process that serves the FUSE disk.
func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == program.Disk {
		if err := fusedisk.Main(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	os.Exit(m.Run())
}

// lab is a mounted FUSE disk that can simulate a power loss and restart.
type lab struct {
	t       testing.TB
	options fusedisk.Options
	*fusedisk.Disk
}

func newLab(t testing.TB) *lab {
	t.Helper()
	dir := t.TempDir()
	l := &lab{t: t, options: fusedisk.Options{
		Folder: filepath.Join(dir, "backing"), Mount: filepath.Join(dir, "data"),
		Commit: time.Hour, Writeback: time.Hour, // only the tests trigger journal commits and writeback
	}}
	l.start()
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l
}

func (l *lab) start() {
	l.t.Helper()
	d, err := fusedisk.Start(l.t.Context(), l.options)
	if errors.Is(err, fusedisk.ErrUnavailable) {
		l.t.Skip(err)
	}
	if err != nil {
		l.t.Fatal(err)
	}
	l.Disk = d
}

// powerLoss cuts the power and turns it on again.
func (l *lab) powerLoss() {
	l.t.Helper()
	if err := errors.Join(l.Cut(), l.Close()); err != nil {
		l.t.Fatal(err)
	}
	l.start()
}

func (l *lab) path(name string) string { return filepath.Join(l.options.Mount, name) }

func (l *lab) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *lab) open(name string, flags int) *os.File {
	l.t.Helper()
	f, err := os.OpenFile(l.path(name), flags, 0o644)
	l.must(err)
	l.t.Cleanup(func() { _ = f.Close() })
	return f
}

// checkContent fails the test unless the named file has the given content.
func (l *lab) want(name, content string) {
	l.t.Helper()
	got, err := os.ReadFile(l.path(name))
	if err != nil || string(got) != content {
		l.t.Errorf("%s: got %q, %v, want %q", name, got, err, content)
	}
}

func TestSyncedDataSurvivesPowerLoss(t *testing.T) {
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	_, err := f.WriteString("synced")
	l.must(errors.Join(err, f.Sync()))
	_, err = f.WriteString(" lost")
	l.must(err)
	_, err = f.WriteAt([]byte("S"), 0)
	l.must(err)
	l.want("log", "Synced lost")
	l.powerLoss()
	l.want("log", "synced")
}

func TestWrittenBackDataSurvivesPowerLoss(t *testing.T) {
	l := newLab(t)
	l.must(os.WriteFile(l.path("log"), []byte("old"), 0o600))
	l.must(l.WriteBack())
	_, err := l.open("log", os.O_WRONLY|os.O_APPEND).WriteString(" and new")
	l.must(err)
	l.powerLoss()
	l.want("log", "old")
	l.must(l.Stall())
	if err := l.WriteBack(); err == nil {
		t.Error("WriteBack succeeded on a stalled disk")
	}
}
