//go:build linux

package volume

import (
	"context"
	"errors"
	"math"
	"os"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

// handle is an open file.
type handle struct {
	v *Volume
	f *file
}

// open returns the file for an inode, opening it if necessary. The caller must release it.
func (v *Volume) open(inode uint64, path string) (*file, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.cut {
		return nil, syscall.EIO
	}
	if f := v.files[inode]; f != nil {
		f.opens++
		return f, nil
	}
	backing, err := os.OpenFile(path, os.O_RDWR|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	return v.opened(inode, backing), nil
}

func (v *Volume) opened(inode uint64, backing *os.File) *file {
	f := &file{inode: inode, opens: 1, backing: backing, fd: int(backing.Fd())}
	v.files[inode] = f
	return f
}

func (v *Volume) release(f *file) {
	v.mu.Lock()
	defer v.mu.Unlock()
	f.opens--
	v.forget(f)
}

// Release implements fs.FileReleaser.
func (h *handle) Release(context.Context) syscall.Errno {
	h.v.release(h.f)
	return 0
}

// Read implements fs.FileReader.
func (h *handle) Read(_ context.Context, dest []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	if err := h.v.power(); err != nil {
		return nil, errno(err)
	}
	return fuse.ReadResultFd(uintptr(h.f.fd), off, len(dest)), 0
}

// Write implements fs.FileWriter.
func (h *handle) Write(_ context.Context, data []byte, off int64) (uint32, syscall.Errno) {
	if err := h.v.gate.write(); err != nil {
		return 0, errno(err)
	}
	n, err := h.v.write(h.f, data, off)
	if err == nil && h.v.kept.Load() > keptBytesMax {
		h.v.writeBack(time.Now())
	}
	return uint32(n), errno(err)
}

func (v *Volume) write(f *file, data []byte, off int64) (int, error) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if v.cut {
		return 0, syscall.EIO
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	kept, err := f.keep(off, off+int64(len(data)))
	v.kept.Add(kept)
	if err != nil {
		return 0, err
	}
	return f.backing.WriteAt(data, off)
}

// dataOnly is the flag of fdatasync (FUSE_FSYNC_FDATASYNC).
const dataOnly = 1

// Fsync implements fs.FileFsyncer.
func (h *handle) Fsync(_ context.Context, flags uint32) syscall.Errno {
	return errno(h.v.sync(h.f, func() error {
		if flags&dataOnly != 0 {
			return syscall.Fdatasync(h.f.fd)
		}
		return h.f.backing.Sync()
	}))
}

// Flush implements fs.FileFlusher. It is called at each close.
func (h *handle) Flush(context.Context) syscall.Errno {
	h.f.mu.Lock()
	emptied := h.f.emptied
	h.f.emptied = false
	h.f.mu.Unlock()
	if !emptied {
		return 0
	}
	return errno(h.v.reshape(h.f, 0, 0, func(*file) error { return nil }))
}

// Allocate implements fs.FileAllocater.
func (h *handle) Allocate(_ context.Context, off, size uint64, mode uint32) syscall.Errno {
	from := int64(off)
	to := int64(off + size)
	if mode&(unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_ZERO_RANGE) == 0 {
		to = from // this mode does not change existing content
	}
	return errno(h.v.reshape(h.f, from, to, func(f *file) error {
		return syscall.Fallocate(f.fd, mode, int64(off), int64(size))
	}))
}

func (v *Volume) truncate(f *file, size int64) error {
	return v.reshape(f, size, math.MaxInt64-pageBytes, func(f *file) error {
		f.emptied = f.emptied || size == 0
		return f.backing.Truncate(size)
	})
}

// reshape performs a file operation that ext4 would journal, such as truncate or fallocate. [from, to) is the byte
// range that the operation modifies.
func (v *Volume) reshape(f *file, from, to int64, do func(*file) error) error {
	return v.change(func() (change, error) {
		f.mu.Lock()
		defer f.mu.Unlock()
		kept, err := f.keep(from, to)
		v.kept.Add(kept)
		if err == nil {
			err = do(f)
		}
		if err != nil {
			return change{}, err
		}
		seal, err := f.sealed()
		return change{file: f, seal: seal}, err
	})
}

// errno converts an error to the errno for the kernel.
func errno(err error) syscall.Errno {
	var e syscall.Errno
	switch {
	case err == nil:
		return 0
	case errors.As(err, &e) && e != syscall.ENOSYS: // after ENOSYS, the kernel stops sending the operation
		return e
	}
	return syscall.EIO
}
