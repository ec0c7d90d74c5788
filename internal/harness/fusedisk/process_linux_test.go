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

	"github.com/raftmark/raftmark/internal/child"
	"github.com/raftmark/raftmark/internal/harness/fusedisk"
	"github.com/raftmark/raftmark/internal/program"
)

// mounted reports whether the disk is listed in /proc/self/mounts.
func (l *lab) mounted() bool {
	l.t.Helper()
	list, err := os.ReadFile("/proc/self/mounts")
	l.must(err)
	return strings.Contains(string(list), " "+l.options.Mount+" fuse.raftmark-disk ")
}

// process starts the disk's child process directly, without a [fusedisk.Disk], and sends it the start request.
func (l *lab) process() (cmd *exec.Cmd, in io.WriteCloser, out *os.File) {
	l.t.Helper()
	cmd = exec.Command(os.Args[0], program.Disk)
	in, out, err := child.Pipes(cmd)
	l.must(err)
	options, err := json.Marshal(l.options)
	l.must(err)
	_, err = fmt.Fprintf(in, `{"start":%s}`, options)
	l.must(err)
	return cmd, in, out
}

// The kernel closes the process's stdin when the parent exits for any reason.
func TestDiskExitsWhenStdinCloses(t *testing.T) {
	l := newLab(t)
	l.must(l.Close())
	if l.mounted() {
		t.Fatal("the disk is still mounted after Close")
	}
	cmd, in, out := l.process()
	_, err := out.Read(make([]byte, 100))
	l.must(err)
	if !l.mounted() {
		t.Error("the disk is not mounted after its process replied to the start request")
	}
	l.must(os.WriteFile(l.path("file"), []byte("text"), 0o600))
	used := l.open("file", os.O_RDWR)
	l.must(in.Close())
	l.must(errors.Join(cmd.Wait(), out.Close()))
	if l.mounted() {
		t.Error("the disk is still mounted after its process exited")
	}
	if err := used.Sync(); err == nil {
		t.Error("a sync succeeded after the disk's process exited")
	}
	l.start()
	l.want("file", "text")
}

// The parent exits before the disk's process replies.
func TestDiskUnmountsIfParentExitsEarly(t *testing.T) {
	l := newLab(t)
	l.must(l.Close())
	cmd, in, out := l.process()
	l.must(errors.Join(out.Close(), in.Close(), cmd.Wait()))
	if l.mounted() {
		t.Error("the disk is still mounted after its process exited")
	}
	l.start()
}

func TestAKilledDiskIsCleanedUp(t *testing.T) {
	l := newLab(t)
	l.must(os.WriteFile(l.path("file"), []byte("text"), 0o600))
	if _, err := fusedisk.Start(t.Context(), l.options); err == nil || !strings.Contains(err.Error(), "in use") {
		t.Errorf("starting a second disk on the same paths: got %v, want an error that they are in use", err)
	}
	l.must(syscall.Kill(diskProcess(t, l.options), syscall.SIGKILL))
	for deadline := time.Now().Add(20 * time.Second); l.Heal() == nil; {
		if time.Now().After(deadline) {
			t.Fatal("the killed disk still responds")
		}
	}
	if !l.mounted() {
		t.Fatal("the killed disk left no stale mount to clean up")
	}
	dead := l.Disk
	l.start()
	l.want("file", "text")
	l.must(l.Close())
	if err := dead.Close(); err == nil || !strings.Contains(err.Error(), "killed") {
		t.Errorf("closing a killed disk: got %v, want an error that its process was killed", err)
	}
}

// diskProcess returns the PID of the disk's process, which is a child of the test process.
func diskProcess(t *testing.T, o fusedisk.Options) int {
	t.Helper()
	lists, err := filepath.Glob("/proc/self/task/*/children")
	if err != nil {
		t.Fatal(err)
	}
	for _, list := range lists {
		children, err := os.ReadFile(list)
		if err != nil {
			t.Fatal(err)
		}
		for _, child := range strings.Fields(string(children)) {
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
