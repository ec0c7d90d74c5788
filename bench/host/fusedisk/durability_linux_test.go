package fusedisk_test

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

func TestEachSyncMethodIsDurableAndCountedOnce(t *testing.T) {
	disk := mountTestDisk(t)
	for name, writeAndSync := range map[string]func(f *os.File) error{
		"fdatasync": func(f *os.File) error {
			_, err := f.WriteString("durable")
			return errors.Join(err, syscall.Fdatasync(int(f.Fd())))
		},
		"O_DSYNC": func(*os.File) error { return disk.writeWithFlags("O_DSYNC", syscall.O_DSYNC) },
		"O_SYNC":  func(*os.File) error { return disk.writeWithFlags("O_SYNC", syscall.O_SYNC) },
		"O_DIRECT with O_DSYNC": func(*os.File) error {
			return disk.writeWithFlags("O_DIRECT with O_DSYNC", syscall.O_DIRECT|syscall.O_DSYNC)
		},
		"msync": func(f *os.File) error {
			memory, err := mapFile(f)
			if err != nil {
				return err
			}
			copy(memory, "durable")
			return errors.Join(unix.Msync(memory, unix.MS_SYNC), unix.Munmap(memory))
		},
	} {
		before, err := disk.Counts()
		disk.must(err)
		disk.must(writeAndSync(disk.open(name, os.O_RDWR|os.O_CREATE)))
		after, err := disk.Counts()
		disk.must(err)
		if got := after.Syncs - before.Syncs; got != 1 {
			t.Errorf("%s: got %d syncs, want 1", name, got)
		}
		defer disk.checkContent(name, "durable")
	}
	disk.simulatePowerLoss()
}

// writeWithFlags opens the named file with the given flags, and writes "durable" to it.
func (disk *testDisk) writeWithFlags(name string, flags int) error {
	f := disk.open(name, os.O_WRONLY|flags)
	_, err := f.WriteString("durable")
	return err
}

// mapFile returns a writable mapping of the first bytes of a file.
func mapFile(f *os.File) ([]byte, error) {
	if err := f.Truncate(int64(len("durable"))); err != nil {
		return nil, err
	}
	return unix.Mmap(int(f.Fd()), 0, len("durable"), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
}

func TestSyncFileRangeAndMunmapAreNotDurable(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("log", os.O_RDWR|os.O_CREATE)
	_, err := f.WriteString("old text")
	disk.must(errors.Join(err, f.Sync()))
	_, err = f.WriteAt([]byte("new"), 0)
	disk.must(errors.Join(err, unix.SyncFileRange(int(f.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)))
	mappedFile := disk.open("mapped", os.O_RDWR|os.O_CREATE)
	_, err = mappedFile.WriteString("old text")
	disk.must(errors.Join(err, mappedFile.Sync()))
	memory, err := unix.Mmap(int(mappedFile.Fd()), 0, 8, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	disk.must(err)
	copy(memory, "new")
	disk.must(unix.Munmap(memory))
	disk.simulatePowerLoss()
	disk.checkContent("log", "old text")
	disk.checkContent("mapped", "old text")
}

// The embedded database bbolt requires that writes to a file are visible through a memory mapping of that file.
func TestMappedReadsSeeWrites(t *testing.T) {
	disk := mountTestDisk(t)
	f := disk.open("db", os.O_RDWR|os.O_CREATE)
	disk.must(f.Truncate(1 << 16))
	memory, err := unix.Mmap(int(f.Fd()), 0, 1<<16, unix.PROT_READ, unix.MAP_SHARED)
	disk.must(err)
	defer func() { disk.must(unix.Munmap(memory)) }()
	for _, text := range []string{"first", "other"} {
		_, err := f.WriteAt([]byte(text), 5000)
		disk.must(errors.Join(err, f.Sync()))
		if got := string(memory[5000:5005]); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
}

func TestDirectoryChangesPersistInOrder(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(os.MkdirAll(disk.path("a/b"), 0o755))
	disk.must(os.WriteFile(disk.path("a/b/file"), nil, 0o600))
	disk.must(os.Symlink("c/b", disk.path("link")))
	disk.must(os.Rename(disk.path("a"), disk.path("c")))
	disk.must(disk.open("another file", os.O_CREATE|os.O_RDWR).Sync()) // any fsync commits all earlier directory changes
	disk.must(os.Remove(disk.path("c/b/file")))
	disk.must(os.Remove(disk.path("c/b")))
	disk.must(os.Mkdir(disk.path("c/b"), 0o700))
	disk.must(os.Rename(disk.path("c"), disk.path("d")))
	disk.must(os.Chmod(disk.path("d"), 0o700))
	disk.must(os.WriteFile(disk.path("d/late"), nil, 0o600))
	disk.simulatePowerLoss()
	for _, name := range []string{"c/b/file", "link/file"} {
		if _, err := os.Stat(disk.path(name)); err != nil {
			t.Error(err)
		}
	}
	if info, err := os.Stat(disk.path("c")); err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("directory c: got %v and error %v, want mode 0755", info, err)
	}

	for _, name := range []string{"a", "d", "c/late"} {
		if _, err := os.Stat(disk.path(name)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: got %v, want fs.ErrNotExist", name, err)
		}
	}
}

// Syncing a directory makes its entries durable, but not the data of its files.
func TestDirectorySyncPersistsOnlyEntries(t *testing.T) {
	disk := mountTestDisk(t)
	disk.must(os.WriteFile(disk.path("file"), []byte("text"), 0o600))
	dir, err := os.Open(disk.options.Mount)
	disk.must(err)
	disk.must(errors.Join(dir.Sync(), dir.Close()))
	disk.simulatePowerLoss()
	disk.checkContent("file", "")
}

// Some editors replace a file by rename without a sync. A power loss must leave either the old or the new content.
func TestReplaceByRenameIsAtomicAcrossPowerLoss(t *testing.T) {
	for want, commitJournal := range map[string]bool{"old": false, "new": true} {
		disk := mountTestDisk(t)
		disk.must(os.WriteFile(disk.path("file"), []byte("old"), 0o600))
		disk.must(disk.open("file", os.O_RDWR).Sync())
		disk.must(os.WriteFile(disk.path("file.tmp"), []byte("new"), 0o600))
		disk.must(os.Rename(disk.path("file.tmp"), disk.path("file")))
		if commitJournal {
			disk.must(disk.open("another", os.O_CREATE|os.O_RDWR).Sync())
		}
		disk.simulatePowerLoss()
		disk.checkContent("file", want)
	}
}
