//go:build linux

package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// add creates a directory entry with the callback make, and records the callback remove in the journal as its undo
// step.
func (n *node) add(ctx context.Context, name string, out *fuse.EntryOut, make func(path string) error,
	remove func(string) error,
) (*fs.Inode, syscall.Errno) {
	path := n.path(name)
	err := n.v.change(func() (change, error) {
		if err := make(path); err != nil {
			return change{}, err
		}
		if err := own(ctx, path); err != nil {
			return change{}, errors.Join(err, remove(path))
		}
		return change{undo: func() error { return remove(path) }}, nil
	})
	if err != nil {
		return nil, errno(err)
	}

	child, err := n.child(ctx, name, out)
	return child, errno(err)
}

// own makes the requesting user the owner of a new file. In a setgid directory, the file keeps the directory's group.
func own(ctx context.Context, path string) error {
	caller, ok := fuse.FromContext(ctx)
	if !ok || (caller.Uid == 0 && caller.Gid == 0) {
		return nil
	}
	group := int(caller.Gid)
	var dir syscall.Stat_t
	if err := syscall.Stat(filepath.Dir(path), &dir); err != nil {
		return err
	}
	if dir.Mode&syscall.S_ISGID != 0 {
		group = -1
	}
	return syscall.Lchown(path, int(caller.Uid), group)
}

// Create implements fs.NodeCreater.
func (n *node) Create(ctx context.Context, name string, _, mode uint32, out *fuse.EntryOut) (
	*fs.Inode, fs.FileHandle, uint32, syscall.Errno,
) {
	child, e := n.add(ctx, name, out, func(path string) error {
		return syscall.Mknod(path, syscall.S_IFREG|mode&^syscall.S_IFMT, 0)
	}, syscall.Unlink)
	if e != 0 {
		return nil, nil, 0, e
	}
	f, err := n.v.open(child.StableAttr().Ino, n.path(name))
	if err != nil {
		return nil, nil, 0, errno(err)
	}
	return child, &handle{n.v, f}, fuse.FOPEN_KEEP_CACHE, 0
}

// Mknod implements fs.NodeMknoder, for sockets and pipes too.
func (n *node) Mknod(ctx context.Context, name string, mode, dev uint32, out *fuse.EntryOut) (
	*fs.Inode, syscall.Errno,
) {
	return n.add(ctx, name, out, func(path string) error { return syscall.Mknod(path, mode, int(dev)) }, syscall.Unlink)
}

// Mkdir implements fs.NodeMkdirer.
func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(ctx, name, out, func(path string) error { return syscall.Mkdir(path, mode) }, syscall.Rmdir)
}

// Symlink implements fs.NodeSymlinker.
func (n *node) Symlink(ctx context.Context, target, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	return n.add(ctx, name, out, func(path string) error { return syscall.Symlink(target, path) }, syscall.Unlink)
}

// Link implements fs.NodeLinker.
func (n *node) Link(ctx context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut) (
	*fs.Inode, syscall.Errno,
) {
	path := n.path(name)
	err := n.v.change(func() (change, error) {
		err := syscall.Link(target.(*node).path(""), path)
		return change{undo: func() error { return syscall.Unlink(path) }}, err
	})
	if err != nil {
		return nil, errno(err)
	}
	child, err := n.child(ctx, name, out)
	return child, errno(err)
}

// Unlink implements fs.NodeUnlinker.
func (n *node) Unlink(_ context.Context, name string) syscall.Errno { return n.remove(name) }

// Rmdir implements fs.NodeRmdirer.
func (n *node) Rmdir(_ context.Context, name string) syscall.Errno { return n.remove(name) }

func (n *node) remove(name string) syscall.Errno {
	path := n.path(name)
	return errno(n.v.change(func() (change, error) {
		trash, err := n.v.discard(path, syscall.Rename)
		return change{trash: trash, undo: func() error { return syscall.Rename(trash.path, path) }}, err
	}))
}

// discard puts a file into the trash directory, from which a power loss can restore it. It uses a hard link or a
// rename. A directory must be empty.
func (v *Volume) discard(path string, put func(from, to string) error) (trashEntry, error) {
	var st syscall.Stat_t
	if err := syscall.Lstat(path, &st); err != nil {
		return trashEntry{}, err
	}

	if st.Mode&syscall.S_IFMT == syscall.S_IFDIR {
		put = syscall.Rename
		if entries, err := os.ReadDir(path); err != nil || len(entries) > 0 {
			return trashEntry{}, errors.Join(err, syscall.ENOTEMPTY)
		}
	}

	v.trashCount++
	b := trashEntry{filepath.Join(v.options.Folder, trashName, fmt.Sprint(v.trashCount)), st.Ino}
	if err := put(path, b.path); err != nil {
		return trashEntry{}, err
	}

	v.trashLinks[st.Ino]++
	return b, nil
}

// recover takes a file out of the trash after its removal failed.
func (v *Volume) recover(b trashEntry, path string) error {
	v.trashLinks[b.inode]--
	if _, err := os.Lstat(path); err == nil {
		return os.Remove(b.path) // the original still exists; the trash entry is just a hard link
	}
	return syscall.Rename(b.path, path)
}

// Rename implements fs.NodeRenamer. It replaces an existing target atomically.
func (n *node) Rename(
	_ context.Context, name string, dir fs.InodeEmbedder, newName string, flags uint32,
) syscall.Errno {
	if flags&^unix.RENAME_NOREPLACE != 0 {
		return syscall.EINVAL // like other file systems without RENAME_EXCHANGE
	}

	from := n.path(name)
	to := dir.(*node).path(newName)
	return errno(n.v.change(func() (c change, err error) {
		c.trash, err = n.v.discard(to, syscall.Link)
		switch {
		case errors.Is(err, syscall.ENOENT):
			err = syscall.Rename(from, to)
			c.undo = func() error { return syscall.Rename(to, from) }
			return c, err
		case err != nil:
			return c, err
		case flags != 0:
			err = syscall.EEXIST
		default:
			err = syscall.Rename(from, to)
		}
		if err != nil {
			return c, errors.Join(err, n.v.recover(c.trash, to))
		}

		c.undo = func() error { return errors.Join(syscall.Rename(to, from), syscall.Rename(c.trash.path, to)) }
		return n.v.flushed(c, to)
	}))
}

// flushed ties the data of the file at path to change c, so that both become durable together, as with ext4's
// auto_da_alloc.
func (v *Volume) flushed(c change, path string) (change, error) {
	var st syscall.Stat_t
	err := syscall.Lstat(path, &st)
	if f := v.files[st.Ino]; err == nil && f != nil {
		c.file = f
		c.seal, err = f.seal()
	}
	return c, err
}
