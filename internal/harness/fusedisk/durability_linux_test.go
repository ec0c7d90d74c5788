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
	l := newLab(t)
	for name, write := range map[string]func(f *os.File) error{
		"fdatasync": func(f *os.File) error {
			_, err := f.WriteString("durable")
			return errors.Join(err, syscall.Fdatasync(int(f.Fd())))
		},
		"O_DSYNC": func(*os.File) error { return l.writeWith("O_DSYNC", syscall.O_DSYNC) },
		"O_SYNC":  func(*os.File) error { return l.writeWith("O_SYNC", syscall.O_SYNC) },
		"O_DIRECT with O_DSYNC": func(*os.File) error {
			return l.writeWith("O_DIRECT with O_DSYNC", syscall.O_DIRECT|syscall.O_DSYNC)
		},
		"msync": func(f *os.File) error {
			memory, err := mapped(f)
			if err != nil {
				return err
			}
			copy(memory, "durable")
			return errors.Join(unix.Msync(memory, unix.MS_SYNC), unix.Munmap(memory))
		},
	} {
		before, err := l.Counts()
		l.must(err)
		l.must(write(l.open(name, os.O_RDWR|os.O_CREATE)))
		after, err := l.Counts()
		l.must(err)
		if got := after.Syncs - before.Syncs; got != 1 {
			t.Errorf("%s: got %d syncs, want 1", name, got)
		}
		defer l.want(name, "durable")
	}
	l.powerLoss()
}

// writeWith opens the named file with the given flags, and writes "durable" to it.
func (l *lab) writeWith(name string, flags int) error {
	f := l.open(name, os.O_WRONLY|flags)
	_, err := f.WriteString("durable")
	return err
}

// mapped returns a writable mapping of the first bytes of a file.
func mapped(f *os.File) ([]byte, error) {
	if err := f.Truncate(int64(len("durable"))); err != nil {
		return nil, err
	}
	return unix.Mmap(int(f.Fd()), 0, len("durable"), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
}

func TestSyncFileRangeAndMunmapAreNotDurable(t *testing.T) {
	l := newLab(t)
	f := l.open("log", os.O_RDWR|os.O_CREATE)
	_, err := f.WriteString("old text")
	l.must(errors.Join(err, f.Sync()))
	_, err = f.WriteAt([]byte("new"), 0)
	l.must(errors.Join(err, unix.SyncFileRange(int(f.Fd()), 0, 0, unix.SYNC_FILE_RANGE_WRITE_AND_WAIT)))
	mapped := l.open("mapped", os.O_RDWR|os.O_CREATE)
	_, err = mapped.WriteString("old text")
	l.must(errors.Join(err, mapped.Sync()))
	memory, err := unix.Mmap(int(mapped.Fd()), 0, 8, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	l.must(err)
	copy(memory, "new")
	l.must(unix.Munmap(memory))
	l.powerLoss()
	l.want("log", "old text")
	l.want("mapped", "old text")
}

// bbolt requires that writes to a file are visible through its memory mapping.
func TestMappedReadsSeeWrites(t *testing.T) {
	l := newLab(t)
	f := l.open("db", os.O_RDWR|os.O_CREATE)
	l.must(f.Truncate(1 << 16))
	memory, err := unix.Mmap(int(f.Fd()), 0, 1<<16, unix.PROT_READ, unix.MAP_SHARED)
	l.must(err)
	defer func() { l.must(unix.Munmap(memory)) }()
	for _, text := range []string{"first", "other"} {
		_, err := f.WriteAt([]byte(text), 5000)
		l.must(errors.Join(err, f.Sync()))
		if got := string(memory[5000:5005]); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
}

func TestDirectoryChangesPersistInOrder(t *testing.T) {
	l := newLab(t)
	l.must(os.MkdirAll(l.path("a/b"), 0o755))
	l.must(os.WriteFile(l.path("a/b/file"), nil, 0o600))
	l.must(os.Symlink("c/b", l.path("link")))
	l.must(os.Rename(l.path("a"), l.path("c")))
	l.must(l.open("another file", os.O_CREATE|os.O_RDWR).Sync()) // commits all earlier directory changes
	l.must(os.Remove(l.path("c/b/file")))
	l.must(os.Remove(l.path("c/b")))
	l.must(os.Mkdir(l.path("c/b"), 0o700))
	l.must(os.Rename(l.path("c"), l.path("d")))
	l.must(os.Chmod(l.path("d"), 0o700))
	l.must(os.WriteFile(l.path("d/late"), nil, 0o600))
	l.powerLoss()
	for _, name := range []string{"c/b/file", "link/file"} {
		if _, err := os.Stat(l.path(name)); err != nil {
			t.Error(err)
		}
	}
	if info, err := os.Stat(l.path("c")); err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("directory c: got %v and error %v, want mode 0755", info, err)
	}
	for _, name := range []string{"a", "d", "c/late"} {
		if _, err := os.Stat(l.path(name)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: got %v, want fs.ErrNotExist", name, err)
		}
	}
}

// Syncing a directory makes its entries durable, but not the data of its files.
func TestDirectorySyncPersistsOnlyEntries(t *testing.T) {
	l := newLab(t)
	l.must(os.WriteFile(l.path("file"), []byte("text"), 0o600))
	dir, err := os.Open(l.options.Mount)
	l.must(err)
	l.must(errors.Join(dir.Sync(), dir.Close()))
	l.powerLoss()
	l.want("file", "")
}

// Some editors replace a file by rename without a sync. A power loss must leave either the old or the new content.
func TestReplacingByRename(t *testing.T) {
	for want, sync := range map[string]bool{"old": false, "new": true} {
		l := newLab(t)
		l.must(os.WriteFile(l.path("file"), []byte("old"), 0o600))
		l.must(l.open("file", os.O_RDWR).Sync())
		l.must(os.WriteFile(l.path("file.tmp"), []byte("new"), 0o600))
		l.must(os.Rename(l.path("file.tmp"), l.path("file")))
		if sync {
			l.must(l.open("another", os.O_CREATE|os.O_RDWR).Sync())
		}
		l.powerLoss()
		l.want("file", want)
	}
}
