package server

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/poll"
	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/raft/replica"
	"github.com/raftmark/raftmark/storage"
)

const (
	smallDiskEnv   = "RAFTMARK_SMALL_DISK"
	smallDiskBytes = 96 << 20
	// exitCannotMount is the exit code of a child process that lacks the permission to mount.
	exitCannotMount = 77
)

// TestSmallDisk runs a node on a real 96 MiB file system in a user namespace. It needs no root privileges if the kernel
// allows unprivileged namespaces.
func TestSmallDisk(t *testing.T) {
	need.FullSuite(t)
	t.Parallel()
	if dir := os.Getenv(smallDiskEnv); dir != "" {
		if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%d", smallDiskBytes)); need.Refused(err) {
			fmt.Println("mount:", err)
			os.Exit(exitCannotMount)
		} else if err != nil {
			t.Fatal(err)
		}
		t.Run("writes refused on full disk", func(t *testing.T) { checkWritesRefusedOnFullDisk(t, filepath.Join(dir, "a")) })
		if err := os.RemoveAll(filepath.Join(dir, "a")); err != nil {
			t.Fatal(err)
		}
		t.Run("compaction", func(t *testing.T) { checkCompactionOnFullDisk(t, filepath.Join(dir, "c")) })
		if err := os.RemoveAll(filepath.Join(dir, "c")); err != nil {
			t.Fatal(err)
		}
		t.Run("node stops without reserve", func(t *testing.T) { checkStopWithoutReserve(t, filepath.Join(dir, "b")) })
		return
	}

	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	child := exec.Command(self, "-test.run=^TestSmallDisk$", "-test.v", "-test.timeout=60s")
	child.Env = append(os.Environ(), smallDiskEnv+"="+t.TempDir())
	child.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
		Pdeathsig:   syscall.SIGKILL,
	}

	output, err := child.CombinedOutput()
	var exit *exec.ExitError
	switch {
	case err == nil:
		t.Logf("%s", output)
	case !errors.As(err, &exit):
		need.Granted(t, "user namespaces", err)
	case exit.ExitCode() == exitCannotMount:
		t.Skipf("cannot mount a tmpfs in a user namespace: %s", output)
	default:
		t.Fatalf("%v\n%s", err, output)
	}
}

// startOnSmallDisk starts a single-node cluster in dir.
func startOnSmallDisk(t *testing.T, dir string, reserve ByteLimit) (*Node, error) {
	t.Helper()
	c := Config{
		Cluster:        "test",
		Node:           1,
		DataDir:        filepath.Join(dir, "data"),
		DiskReserve:    reserve,
		Peers:          map[raft.NodeID]Peer{1: {Peer: "127.0.0.1:0"}},
		ClientListener: listen(t),
	}
	c.Client.RequestTimeout = waitLimit
	n, err := Start(c)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = n.Abort() })
	poll.Until(t, "the node is the leader", func() bool { return n.Status().IsLeader() })
	return n, nil
}

// fillDiskUntilFree fills the file system that contains dir until freeBytes remain, and returns a function that
// releases the space.
func fillDiskUntilFree(t *testing.T, dir string, freeBytes uint64) (release func()) {
	t.Helper()
	name := filepath.Join(dir, "filler")
	file, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()

	block := make([]byte, 64<<10)
	for {
		space, err := storage.MeasureSpace(dir)
		if err != nil {
			t.Fatal(err)
		}
		if space.FreeBytes < freeBytes+uint64(len(block)) {
			break
		}
		if _, err := file.Write(block); err != nil {
			t.Fatal(err)
		}
	}

	return func() {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
}

// checkWritesRefusedOnFullDisk checks that writes are refused before the disk is full, and accepted once space is
// freed.
func checkWritesRefusedOnFullDisk(t *testing.T, dir string) {
	const reserve = 16 << 20
	n, err := startOnSmallDisk(t, dir, reserve)
	if err != nil {
		t.Fatal(err)
	}

	c := dial(t, n.ClientAddr())
	c.sendLines("SET k before")
	c.expect("+OK")
	release := fillDiskUntilFree(t, dir, reserve/32)
	set := func(value string) string {
		c.sendLines("SET k " + value)
		line, err := c.r.ReadString('\n')
		if err != nil {
			t.Fatal(err)
		}
		return line
	}

	ackedValue := "before"
	poll.Until(t, "writes are refused", func() bool {
		line := set("during")
		if line == "+OK\r\n" {
			ackedValue = "during"
		}
		return strings.HasPrefix(line, "-DISKFULL ")
	})

	c.sendLines("GET k")
	c.expect(fmt.Sprintf("$%d", len(ackedValue)), ackedValue)
	if err := n.Abort(); err != nil {
		t.Fatal(err)
	}
	if _, err := startOnSmallDisk(t, dir, reserve); !errors.Is(err, ErrNoSpace) {
		t.Fatalf("Start with only 1/32 of the disk reserve free: got %v, want ErrNoRoom", err)
	}

	release()
	if n, err = startOnSmallDisk(t, dir, reserve); err != nil {
		t.Fatal(err)
	}

	c = dial(t, n.ClientAddr())
	c.sendLines("GET k")
	c.expect(fmt.Sprintf("$%d", len(ackedValue)), ackedValue)
	release = fillDiskUntilFree(t, dir, reserve/4)
	poll.Until(t, "writes are refused", func() bool { return strings.HasPrefix(set("again"), "-DISKFULL ") })
	release()
	poll.Until(t, "writes are accepted again", func() bool { return set("after") == "+OK\r\n" })
	if err := n.Abort(); err != nil {
		t.Fatal(err)
	}
}

// checkCompactionOnFullDisk checks that a compaction whose output does not fit is aborted, and that the node keeps
// running. Only one value is deleted at first, so the output is nearly as large as its blob file. An open snapshot of
// the state machine then retains the other deleted values.
// The function also checks that the node can restart with the little free space that remains after deletes on a full
// disk.
func checkCompactionOnFullDisk(t *testing.T, dir string) {
	const reserve = 16 << 20
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	n, err := startOnSmallDisk(t, dir, reserve)
	must(err)
	m := n.machine.(*kv.Pebble)
	var keys [][]byte
	for i := range 64 {
		keys = append(keys, fmt.Appendf(nil, "k%d", i))
		_, err := proposeSet(n, string(keys[i]), strings.Repeat("v", 256<<10))
		must(err)
	}

	must(n.reclaimMachine(t.Context(), m))
	release := fillDiskUntilFree(t, dir, reserve/2)
	_, err = n.Replica().ProposeWait(t.Context(), kv.AppendDel(nil, keys[1]))
	must(err)
	if err := n.reclaimMachine(t.Context(), m); !errors.Is(err, replica.ErrDiskFull) {
		t.Fatalf("rewrite of a blob file: got %v, want ErrDiskFull", err)
	}

	view, err := m.Snapshot()
	must(err)
	_, err = n.Replica().ProposeWait(t.Context(), kv.AppendDel(nil, keys[2:]...))
	must(err)
	if err := n.reclaimMachine(t.Context(), m); !errors.Is(err, replica.ErrDiskFull) {
		t.Fatalf("compaction with an open snapshot: got %v, want ErrDiskFull", err)
	}

	must(m.Failure().Get())
	must(view.Close())
	poll.Until(t, "the space is reclaimed", func() bool {
		err := n.reclaimMachine(t.Context(), m)
		sstableBytes := m.DiskUsage().Total
		return err == nil && sstableBytes < 1<<20
	})

	must(n.Abort())
	release()
	defer fillDiskUntilFree(t, dir, reserve/12)()
	n, err = startOnSmallDisk(t, dir, reserve)
	must(err)
	c := dial(t, n.ClientAddr())
	c.sendLines("GET k0")
	c.expect(fmt.Sprintf("$%d", 256<<10))
	must(n.Abort())
}

// checkStopWithoutReserve checks that ENOSPC stops a node that has no disk reserve. All acknowledged writes survive a
// restart once space is freed.
func checkStopWithoutReserve(t *testing.T, dir string) {
	n, err := startOnSmallDisk(t, dir, BytesOff)
	if err != nil {
		t.Fatal(err)
	}

	release := fillDiskUntilFree(t, dir, 8<<20)
	ackedCount := 0
	value := strings.Repeat("v", 256<<10)
	for {
		_, err := proposeSet(n, fmt.Sprintf("k%d", ackedCount), value)
		if err != nil {
			break
		}
		ackedCount++
		if ackedCount > smallDiskBytes/len(value) {
			t.Fatalf("%d values of %d bytes were acknowledged, which exceeds the size of the disk", ackedCount, len(value))
		}
	}

	select {
	case <-n.Done():
	case <-time.After(waitLimit):
		t.Fatal("the node did not stop on a full disk")
	}
	if err := n.Wait(); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("the node stopped with %v, want ENOSPC", err)
	} else {
		t.Log(err)
	}

	release()
	if n, err = startOnSmallDisk(t, dir, BytesOff); err != nil {
		t.Fatal(err)
	}

	c := dial(t, n.ClientAddr())
	for i := range ackedCount {
		c.sendLines(fmt.Sprintf("GET k%d", i))
		c.expect(fmt.Sprintf("$%d", len(value)))
		if _, err := io.CopyN(io.Discard, c.r, int64(len(value)+2)); err != nil {
			t.Fatal(err)
		}
	}

	t.Logf("read back all %d values that were acknowledged before the disk was full", ackedCount)
	if err := n.Abort(); err != nil {
		t.Fatal(err)
	}
}
