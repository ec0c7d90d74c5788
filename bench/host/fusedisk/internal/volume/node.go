//go:build linux

package volume

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// node is a FUSE inode. It may have several names.
type node struct {
	fs.Inode
	v *Volume
}

// path returns the backing path of the named child, or of the node itself if name is empty.
func (n *node) path(name string) string {
	return filepath.Join(n.v.options.Folder, n.Path(n.Root()), name)
}

// stat fills in a file's attributes, and returns an identity that stays unique if its inode number is reused.
func (v *Volume) stat(path string, out *fuse.Attr) (fs.StableAttr, error) {
	var st syscall.Stat_t
	if err := syscall.Lstat(path, &st); err != nil {
		return fs.StableAttr{}, err
	}
	v.describe(&st, out)
	var x unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &x); err != nil {
		return fs.StableAttr{}, err
	}
	born := uint64(x.Btime.Sec)*1e9 + uint64(x.Btime.Nsec)
	return fs.StableAttr{Mode: st.Mode & syscall.S_IFMT, Ino: st.Ino, Gen: max(1, born)}, nil
}

// describe converts st to FUSE attributes. It excludes links in the trash from the link count.
func (v *Volume) describe(st *syscall.Stat_t, out *fuse.Attr) {
	out.FromStat(st)
	v.mu.RLock()
	defer v.mu.RUnlock()
	out.Nlink -= min(out.Nlink, v.trashLinks[st.Ino])
}

// child returns the inode of the directory entry name.
func (n *node) child(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, error) {
	id, err := n.v.stat(n.path(name), &out.Attr)
	if err != nil {
		return nil, err
	}
	return n.NewInode(ctx, &node{v: n.v}, id), nil
}

// Lookup implements fs.NodeLookuper.
func (n *node) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	if err := n.v.power(); err != nil {
		return nil, errno(err)
	}
	if n.IsRoot() && name == trashName {
		return nil, syscall.ENOENT
	}
	child, err := n.child(ctx, name, out)
	return child, errno(err)
}

// Readlink implements fs.NodeReadlinker.
func (n *node) Readlink(context.Context) ([]byte, syscall.Errno) {
	target, err := os.Readlink(n.path(""))
	return []byte(target), errno(err)
}

// Readdir implements fs.NodeReaddirer.
func (n *node) Readdir(context.Context) (fs.DirStream, syscall.Errno) {
	entries, err := os.ReadDir(n.path(""))
	if err = errors.Join(n.v.power(), err); err != nil {
		return nil, errno(err)
	}
	list := make([]fuse.DirEntry, 0, len(entries))
	for _, e := range entries {
		info, err := e.Info()
		if err != nil || (n.IsRoot() && e.Name() == trashName) {
			continue // skip concurrently removed entries and the trash directory
		}
		st := info.Sys().(*syscall.Stat_t)
		list = append(list, fuse.DirEntry{Name: e.Name(), Mode: st.Mode, Ino: st.Ino})
	}
	return fs.NewListDirStream(list), 0
}

// Statfs implements fs.NodeStatfser.
func (n *node) Statfs(_ context.Context, out *fuse.StatfsOut) syscall.Errno {
	var st syscall.Statfs_t
	if err := syscall.Statfs(n.v.options.Folder, &st); err != nil {
		return errno(err)
	}
	out.FromStatfsT(&st)
	return 0
}

// Getattr implements fs.NodeGetattrer.
func (n *node) Getattr(_ context.Context, h fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	var st syscall.Stat_t
	var err error
	if h, ok := h.(*handle); ok { // the file may be unlinked
		err = syscall.Fstat(h.f.fd, &st)
	} else {
		err = syscall.Lstat(n.path(""), &st)
	}
	n.v.describe(&st, &out.Attr)
	return errno(err)
}

// Open implements fs.NodeOpener. The kernel checks permissions and handles O_TRUNC.
func (n *node) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) {
	f, err := n.v.open(n.StableAttr().Ino, n.path(""))
	if err != nil {
		return nil, 0, errno(err)
	}
	return &handle{n.v, f}, fuse.FOPEN_KEEP_CACHE, 0
}

// Fsync implements fs.NodeFsyncer for files and directories.
func (n *node) Fsync(ctx context.Context, h fs.FileHandle, flags uint32) syscall.Errno {
	if h, ok := h.(*handle); ok {
		return h.Fsync(ctx, flags)
	}
	return errno(n.v.sync(nil, func() error {
		dir, err := os.Open(n.path(""))
		if err != nil {
			return err
		}
		defer func() { _ = dir.Close() }()
		return dir.Sync()
	}))
}
