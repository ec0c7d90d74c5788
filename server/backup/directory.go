//go:build unix

package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/raftmark/raftmark/internal/forksafe"
)

const (
	// lockName is the file that a running node holds an exclusive flock on: see storage.Claim.
	lockName = "LOCK"
	// LostFound is the directory that fsck keeps in the root of a file system. It is ignored in both the source and the
	// target directory.
	LostFound = "lost+found"
	// depthMax stops symbolic link loops.
	depthMax = 32
)

// ErrRunning means that a data directory is in use.
var ErrRunning = errors.New("its node is running")

// CopyStopped copies the data directory of a stopped node to a new directory. It opens the source read-only, and
// prevents the node from starting during the copy. It follows symbolic links, such as one to a log on a separate disk,
// so that the copy shares no file with the source.
func CopyStopped(ctx context.Context, from, to string) error {
	lock, err := os.Open(filepath.Join(from, lockName))
	if err == nil {
		defer func() { _ = forksafe.ReleaseLock(lock) }()
		err = unix.Flock(int(lock.Fd()), unix.LOCK_SH|unix.LOCK_NB)
	}
	switch {
	case errors.Is(err, unix.EWOULDBLOCK):
		return fmt.Errorf("%w: stop the node, or use raftmark ctl backup", ErrRunning)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("lock: %w", err)
	}
	return copyTree(ctx, from, to, 0)
}

func copyTree(ctx context.Context, from, to string, depth int) error {
	if err := context.Cause(ctx); err != nil {
		return err
	}

	info, err := os.Stat(from)
	switch {
	case err != nil:
		return err
	case info.Mode().IsRegular():
		return copyFile(from, to)
	case !info.IsDir():
		return nil // a socket or a pipe holds no data
	case depth > depthMax:
		return fmt.Errorf("%s is nested more than %d directories deep", from, depthMax)
	}

	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}

	for _, e := range entries {
		if e.Name() == LostFound {
			continue
		}
		if err := copyTree(ctx, filepath.Join(from, e.Name()), filepath.Join(to, e.Name()), depth+1); err != nil {
			return err
		}
	}
	return nil
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}

// NoteMissing records which of dir and its parents do not exist. The returned function removes them if they are empty.
func NoteMissing(dir string) (remove func()) {
	var missing []string
	for dir = filepath.Clean(dir); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		missing = append(missing, dir)
	}
	return func() {
		for _, dir := range missing {
			_ = unix.Rmdir(dir) // the directory may not exist, or another restore may be using it
		}
	}
}

// Inside reports whether path, which need not exist, is the directory dir or below it.
func Inside(path, dir string) bool {
	outer, err := os.Stat(dir)
	if err != nil {
		return false
	}
	if path, err = filepath.Abs(path); err != nil {
		return false
	}

	for {
		if resolved, err := filepath.EvalSymlinks(path); err == nil {
			path = resolved
		}
		if info, err := os.Stat(path); err == nil && os.SameFile(info, outer) {
			return true
		}
		parent := filepath.Dir(path)
		if parent == path {
			return false
		}
		path = parent
	}
}
