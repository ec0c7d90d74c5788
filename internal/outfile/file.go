package outfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/raftmark/raftmark/internal/atomicfile"
)

// File is an open output file.
type File struct {
	*os.File
	regular bool
	created bool // by Open
}

// Open opens path for writing, and leaves its content as it is. For a named pipe, it waits until a reader has opened it
// or ctx is done.
func Open(ctx context.Context, path string) (*File, error) {
	if err := checkNotPrinted(path); err != nil {
		return nil, err
	}

	info, err := os.Stat(path)
	f := &File{regular: err != nil || info.Mode().IsRegular(), created: errors.Is(err, os.ErrNotExist)}
	if f.regular {
		ctx = context.WithoutCancel(ctx) // the call returns at once, and may create a file that Abandon must remove
	}

	opened := make(chan error, 1)
	go func() {
		var err error
		f.File, err = os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o644)
		opened <- err
	}()

	select {
	case err = <-opened:
	case <-ctx.Done():
		err = fmt.Errorf("wait for a reader of %s: %w", path, ctx.Err())
	}
	if err != nil {
		return nil, err
	}
	return f, nil
}

// checkNotPrinted returns an error if the command's text goes to path.
func checkNotPrinted(path string) error {
	info, err := os.Stat(path)
	if err != nil || Same(path, os.DevNull) {
		return nil
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if printed, err := stream.Stat(); err == nil && os.SameFile(info, printed) {
			return fmt.Errorf("%s also receives the command's text: want another file, a named pipe or >(COMMAND)", path)
		}
	}
	return nil
}

// Same reports whether both paths lead to one existing file.
func Same(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}

// Regular reports whether f is a regular file, which takes disk space and can be rewritten.
func (f *File) Regular() bool { return f.regular }

// Empty discards the earlier content. Call it before the first write.
func (f *File) Empty() error {
	if !f.regular {
		return nil
	}
	return f.Truncate(0)
}

// Abandon closes a file that was never written to, and removes it if Open created it.
func (f *File) Abandon() error {
	err := f.Close()
	if f.created {
		err = errors.Join(err, os.Remove(f.Name()))
	}
	return err
}

// Write stores data at path. It replaces a regular file atomically. It writes through anything else, because a rename
// would put a regular file in the place of the pipe, device or link.
func Write(ctx context.Context, path string, data []byte) error {
	if info, err := os.Lstat(path); err != nil || info.Mode().IsRegular() {
		if err := checkNotPrinted(path); err != nil {
			return err
		}
		return atomicfile.Write(path, data, atomicfile.Options{})
	}

	f, err := Open(ctx, path)
	if err != nil {
		return err
	}
	if err = f.Empty(); err == nil {
		_, err = f.Write(data)
	}
	return cmp.Or(err, f.Close())
}
