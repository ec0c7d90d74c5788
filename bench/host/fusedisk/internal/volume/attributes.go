//go:build linux

package volume

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// place locates a file in the backing directory.
type place struct {
	path  string
	flags int // AT_SYMLINK_NOFOLLOW, or 0
}

// Setattr implements fs.NodeSetattrer.
func (n *node) Setattr(ctx context.Context, h fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	name := n.path("")
	at := place{name, unix.AT_SYMLINK_NOFOLLOW}
	if n.StableAttr().Mode == syscall.S_IFREG {
		f, err := n.v.open(n.StableAttr().Ino, name)
		if err != nil {
			return errno(err)
		}
		defer n.v.release(f)
		h, at = &handle{n.v, f}, place{path: fmt.Sprintf("/proc/self/fd/%d", f.fd)} // the file may be unlinked
		if size, ok := in.GetSize(); ok {
			if err := n.v.truncate(f, int64(size)); err != nil {
				return errno(err)
			}
		}
	}

	if err := n.v.setOwner(at, name, in); err != nil {
		return errno(err)
	}
	if err := at.setTimes(in); err != nil {
		return errno(err)
	}
	return n.Getattr(ctx, h, out)
}

// setOwner changes a file's owner, group and mode.
func (v *Volume) setOwner(at place, name string, in *fuse.SetAttrIn) error {
	mode, newMode := in.GetMode()
	uid, newUID := in.GetUID()
	gid, newGID := in.GetGID()
	if !newMode && !newUID && !newGID {
		return nil
	}

	return v.change(func() (c change, err error) {
		var was unix.Stat_t
		if err := unix.Fstatat(unix.AT_FDCWD, at.path, &was, at.flags); err != nil {
			return c, err
		}

		owner := int(was.Uid)
		group := int(was.Gid)
		if newUID {
			owner = int(uid)
		}
		if newGID {
			group = int(gid)
		}
		if newUID || newGID {
			err = unix.Fchownat(unix.AT_FDCWD, at.path, owner, group, at.flags)
		}
		if newMode && err == nil {
			err = unix.Chmod(at.path, mode)
		}

		c.undo = func() error {
			err := unix.Lchown(name, int(was.Uid), int(was.Gid))
			if err == nil && was.Mode&unix.S_IFMT != unix.S_IFLNK {
				err = unix.Chmod(name, was.Mode&^unix.S_IFMT)
			}
			if errors.Is(err, unix.ENOENT) {
				return nil // the file was unlinked
			}
			return err
		}

		return c, err
	})
}

// setTimes changes a file's timestamps. A power loss does not revert them.
func (p place) setTimes(in *fuse.SetAttrIn) error {
	times := []unix.Timespec{{Nsec: unix.UTIME_OMIT}, {Nsec: unix.UTIME_OMIT}}
	set := func(i int, t time.Time, ok bool) {
		if ok {
			times[i] = unix.NsecToTimespec(t.UnixNano())
		}
	}
	accessed, ok := in.GetATime()
	set(0, accessed, ok)
	modified, ok := in.GetMTime()
	set(1, modified, ok)
	if times[0].Nsec == unix.UTIME_OMIT && times[1].Nsec == unix.UTIME_OMIT {
		return nil
	}
	return unix.UtimesNanoAt(unix.AT_FDCWD, p.path, times, p.flags)
}
