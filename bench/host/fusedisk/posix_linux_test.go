package fusedisk_test

import (
	"bytes"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

func TestPreallocatedFileKeepsOnlySyncedDataAfterPowerLoss(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("wal", os.O_RDWR|os.O_CREATE)
	disk.must(syscall.Fallocate(int(f.Fd()), 0, 0, 1<<20))
	_, err := f.WriteAt([]byte("entry"), 8192)
	disk.must(errors.Join(err, syscall.Fdatasync(int(f.Fd()))))
	_, err = f.WriteAt([]byte("other"), 8192)
	disk.must(err)
	disk.must(syscall.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 4096, 1<<19))
	disk.simulatePowerLoss()
	got, err := os.ReadFile(disk.path("wal"))
	disk.must(err)
	want := make([]byte, 1<<20)
	copy(want[8192:], "entry")
	if !bytes.Equal(got, want) {
		t.Errorf("after the power loss: got %d bytes with %q at offset 8192, "+
			"want %d bytes with the synced entry at that offset", len(got), got[8192:8197], len(want))
	}
}

func TestFileLocksAreExclusive(t *testing.T) {
	disk := mountTestDisk(t)
	first := disk.open("lock", os.O_RDWR|os.O_CREATE)
	second := disk.open("lock", os.O_RDWR)
	disk.must(syscall.Flock(int(first.Fd()), syscall.LOCK_EX|syscall.LOCK_NB))
	if err := syscall.Flock(int(second.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); !errors.Is(err, syscall.EWOULDBLOCK) {
		t.Errorf("flock of a locked file: got %v, want EWOULDBLOCK", err)
	}
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	disk.must(unix.FcntlFlock(first.Fd(), unix.F_OFD_SETLK, &lock))
	if err := unix.FcntlFlock(second.Fd(), unix.F_OFD_SETLK, &lock); !errors.Is(err, syscall.EAGAIN) {
		t.Errorf("fcntl lock of a locked file: got %v, want EAGAIN", err)
	}
}

// Servers write to temporary files that they have already unlinked.
func TestUnlinkedFileRemainsUsable(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("temporary", os.O_RDWR|os.O_CREATE)
	disk.must(os.Remove(disk.path("temporary")))
	_, err := f.WriteString("text")
	disk.must(errors.Join(err, f.Chmod(0o400), f.Truncate(2)))
	info, err := f.Stat()
	disk.must(err)
	if links := info.Sys().(*syscall.Stat_t).Nlink; links != 0 || info.Size() != 2 || info.Mode() != 0o400 {
		t.Errorf("got %d links, %d bytes and mode %v; want 0 links, 2 bytes and mode 0400", links, info.Size(), info.Mode())
	}
}

func TestDiskSupportsUnixSocketsAndStatfs(t *testing.T) {
	disk := mountTestDisk(t)
	t.Chdir(disk.options.Mount) // socket paths have a length limit
	listener, err := net.Listen("unix", "socket")
	disk.must(err)
	conn, err := net.Dial("unix", "socket")
	disk.must(err)
	disk.must(errors.Join(conn.Close(), listener.Close()))
	t.Chdir("/")
	var fsStats syscall.Statfs_t
	if err := syscall.Statfs(disk.options.Mount, &fsStats); err != nil || fsStats.Bavail == 0 {
		t.Errorf("statfs: got %d free blocks and error %v, want some free blocks", fsStats.Bavail, err)
	}
}

// Servers such as PostgreSQL run as a different user from the one that mounted the disk.
func TestAccessByAnotherUser(t *testing.T) {
	disk := mountTestDisk(t)
	if os.Getuid() != 0 {
		t.Skip("only root can switch users")
	}

	const userID = 65534
	disk.must(os.Chmod(filepath.Dir(filepath.Dir(disk.options.Mount)), 0o711)) // the parent of t.TempDir
	disk.must(os.Mkdir(disk.path("own"), 0o700))
	disk.must(os.Chown(disk.path("own"), userID, userID))
	disk.must(os.Mkdir(disk.path("other"), 0o700))
	runAsUser := func(script string) error {
		cmd := exec.Command("sh", "-ec", script)
		cmd.Dir = disk.options.Mount
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: userID, Gid: userID}}
		out, err := cmd.CombinedOutput()
		if err != nil {
			return errors.Join(err, errors.New(string(out)))
		}
		return nil
	}

	disk.must(runAsUser("umask 027; echo text > own/file; chmod 600 own/file; mkdir own/subdir; mv own/file own/subdir"))
	if err := runAsUser("echo text > other/file"); err == nil {
		t.Error("the user can write to another user's directory")
	}

	info, err := os.Stat(disk.path("own/subdir"))
	disk.must(err)
	if st := info.Sys().(*syscall.Stat_t); st.Uid != userID || st.Gid != userID || info.Mode().Perm() != 0o750 {
		t.Errorf("directory created by user %d: got owner %d:%d and mode %v, want that user as the owner and mode 0750",
			userID, st.Uid,
			st.Gid, info.Mode())
	}
}
