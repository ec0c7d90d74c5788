package fusedisk_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/program"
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

// testDisk is a mounted FUSE disk that can simulate a power loss and restart.
type testDisk struct {
	t       testing.TB
	options fusedisk.Options
	*fusedisk.Disk
}

func mountTestDisk(t testing.TB) *testDisk {
	t.Helper()
	dir := t.TempDir()
	disk := &testDisk{
		t: t,
		options: fusedisk.Options{
			Folder:    filepath.Join(dir, "backing"),
			Mount:     filepath.Join(dir, "data"),
			Commit:    time.Hour,
			Writeback: time.Hour, // only the tests trigger journal commits and writeback
		},
	}
	disk.start()
	t.Cleanup(func() {
		if err := disk.Close(); err != nil {
			t.Error(err)
		}
	})
	return disk
}

func (disk *testDisk) start() {
	disk.t.Helper()
	d, err := fusedisk.Start(disk.t.Context(), disk.options)
	if errors.Is(err, fusedisk.ErrUnavailable) {
		disk.t.Skip(err)
	}
	if err != nil {
		disk.t.Fatal(err)
	}
	disk.Disk = d
}

// simulatePowerLoss cuts the disk's power, which discards unsynced data, and then mounts the disk again.
func (disk *testDisk) simulatePowerLoss() {
	disk.t.Helper()
	if err := errors.Join(disk.Cut(), disk.Close()); err != nil {
		disk.t.Fatal(err)
	}
	disk.start()
}

func (disk *testDisk) path(name string) string { return filepath.Join(disk.options.Mount, name) }

func (disk *testDisk) must(err error) {
	disk.t.Helper()
	if err != nil {
		disk.t.Fatal(err)
	}
}

func (disk *testDisk) open(name string, flags int) *os.File {
	disk.t.Helper()
	f, err := os.OpenFile(disk.path(name), flags, 0o644)
	disk.must(err)
	disk.t.Cleanup(func() { _ = f.Close() })
	return f
}

// checkContent fails the test unless the named file has the given content.
func (disk *testDisk) checkContent(name, content string) {
	disk.t.Helper()
	got, err := os.ReadFile(disk.path(name))
	if err != nil || string(got) != content {
		disk.t.Errorf("%s: got %q, %v, want %q", name, got, err, content)
	}
}

func TestSyncedDataSurvivesPowerLoss(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	_, err := f.WriteString("synced")
	disk.must(errors.Join(err, f.Sync()))
	_, err = f.WriteString(" lost")
	disk.must(err)
	_, err = f.WriteAt([]byte("S"), 0)
	disk.must(err)
	disk.checkContent("log", "Synced lost")
	disk.simulatePowerLoss()
	disk.checkContent("log", "synced")
}

func TestWrittenBackDataSurvivesPowerLoss(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(os.WriteFile(disk.path("log"), []byte("old"), 0o600))
	disk.must(disk.WriteBack())
	_, err := disk.open("log", os.O_WRONLY|os.O_APPEND).WriteString(" and new")
	disk.must(err)
	disk.simulatePowerLoss()
	disk.checkContent("log", "old")
	disk.must(disk.Stall())
	if err := disk.WriteBack(); err == nil {
		t.Error("WriteBack succeeded on a stalled disk")
	}
}
