package fusedisk_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/bench/host/child"
	"github.com/raftmark/raftmark/bench/host/fusedisk"
	"github.com/raftmark/raftmark/bench/host/program"
)

// isMounted reports whether the disk is listed in /proc/self/mounts.
func (disk *testDisk) isMounted() bool {
	disk.t.Helper()
	mountTable, err := os.ReadFile("/proc/self/mounts")
	disk.must(err)
	return strings.Contains(string(mountTable), " "+disk.options.Mount+" fuse.raftmark-disk ")
}

// startProcess starts the disk's child process directly, without a [fusedisk.Disk], and sends the start request.
func (disk *testDisk) startProcess() (cmd *exec.Cmd, in io.WriteCloser, out *os.File) {
	disk.t.Helper()
	cmd = exec.Command(os.Args[0], program.Disk)
	in, out, err := child.Pipes(cmd)
	disk.must(err)
	options, err := json.Marshal(disk.options)
	disk.must(err)
	_, err = fmt.Fprintf(in, `{"start":%s}`, options)
	disk.must(err)
	return cmd, in, out
}

// When the parent exits for any reason, the kernel closes the stdin pipe of the disk's process.
func TestDiskExitsWhenStdinCloses(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(disk.Close())
	if disk.isMounted() {
		t.Fatal("the disk is still mounted after Close")
	}

	cmd, in, out := disk.startProcess()
	_, err := out.Read(make([]byte, 100))
	disk.must(err)
	if !disk.isMounted() {
		t.Error("the disk is not mounted after its process replied to the start request")
	}

	disk.must(os.WriteFile(disk.path("file"), []byte("text"), 0o600))
	openFile := disk.open("file", os.O_RDWR)
	disk.must(in.Close())
	disk.must(errors.Join(cmd.Wait(), out.Close()))
	if disk.isMounted() {
		t.Error("the disk is still mounted after its process exited")
	}
	if err := openFile.Sync(); err == nil {
		t.Error("a sync succeeded after the disk's process exited")
	}

	disk.start()
	disk.checkContent("file", "text")
}

// The parent exits before the disk's process replies.
func TestDiskUnmountsIfParentExitsEarly(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(disk.Close())
	cmd, in, out := disk.startProcess()
	disk.must(errors.Join(out.Close(), in.Close(), cmd.Wait()))
	if disk.isMounted() {
		t.Error("the disk is still mounted after its process exited")
	}
	disk.start()
}

func TestStartRemovesStaleMountOfKilledDiskProcess(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(os.WriteFile(disk.path("file"), []byte("text"), 0o600))
	if _, err := fusedisk.Start(t.Context(), disk.options); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("starting a second disk on the same paths: got %v, want an error saying that the paths are in use", err)
	}

	disk.must(syscall.Kill(diskProcessID(t, disk.options), syscall.SIGKILL))
	for deadline := time.Now().Add(20 * time.Second); disk.Heal() == nil; {
		if time.Now().After(deadline) {
			t.Fatal("the killed disk still responds")
		}
	}
	if !disk.isMounted() {
		t.Fatal("the killed disk left no stale mount to clean up")
	}

	killedDisk := disk.Disk
	disk.start()
	disk.checkContent("file", "text")
	disk.must(disk.Close())
	if err := killedDisk.Close(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("closing a killed disk: got %v, want an error saying that the disk's process was killed", err)
	}
}

// diskProcessID returns the PID of the disk's process, which is a child of the test process.
func diskProcessID(t *testing.T, o fusedisk.Options) int {
	t.Helper()
	childListPaths, err := filepath.Glob("/proc/self/task/*/children")
	if err != nil {
		t.Fatal(err)
	}

	for _, childListPath := range childListPaths {
		children, err := os.ReadFile(childListPath)
		if err != nil {
			t.Fatal(err)
		}
		for child := range strings.FieldsSeq(string(children)) {
			if arguments, err := os.ReadFile("/proc/" + child + "/cmdline"); err == nil &&
				strings.HasSuffix(string(arguments), "\x00"+program.Disk+"\x00") {
				pid, err := strconv.Atoi(child)
				if err != nil {
					t.Fatal(err)
				}
				return pid
			}
		}
	}

	t.Fatalf("found no disk process for the options %+v", o)
	return 0
}

func TestStartRejectsInvalidOptions(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		o    fusedisk.Options
		want string
	}{
		{fusedisk.Options{Mount: dir}, "Folder is empty"},
		{fusedisk.Options{Folder: dir}, "Mount is empty"},
		{fusedisk.Options{Folder: dir, Mount: dir + "/data"}, "neither may contain the other"},
		{fusedisk.Options{Folder: dir + "/a", Mount: dir + "/b", Commit: -1}, "Commit -1ns: want more than 0"},
	} {
		if d, err := fusedisk.Start(t.Context(), c.o); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got %v, want %q", c.o, err, c.want)
			if d != nil {
				_ = d.Close()
			}
		}
	}
}
