package agent

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
)

// The limits of one copied file or directory.
const (
	copyBytesMax = 1 << 30
	copyFilesMax = 2000
)

// Copy implements [product.Agent]. It follows symbolic links to files, and skips the hidden entries of a directory.
func (c *Client) Copy(ctx context.Context, local, remote string) error {
	if _, done := c.copied.Load(remote); done {
		return nil
	}

	files, err := listFiles(local)
	if err != nil {
		return fmt.Errorf("copy %s to host %s: %w", local, c.Name(), err)
	}
	for _, f := range files {
		in, err := os.Open(filepath.Join(local, f.Name))
		if err != nil {
			return err
		}

		f.Name = path.Join(remote, f.Name)
		stop := context.AfterFunc(ctx, func() { _ = in.Close() }) // aborts a long copy
		err = errors.Join(c.write(f, in), ctx.Err())
		stop()
		_ = in.Close() // it was only read
		if err != nil {
			return err
		}
	}

	c.copied.Store(remote, true)
	return nil
}

// listFiles returns the regular files at or below root, with their names relative to it.
func listFiles(root string) (files []file, err error) {
	if root, err = filepath.EvalSymlinks(root); err != nil {
		return nil, err
	}

	var bytes int64
	err = filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}

		hidden := name != root && strings.HasPrefix(entry.Name(), ".")
		if hidden && entry.IsDir() {
			return fs.SkipDir
		}
		if info, _ := os.Stat(name); !hidden && info != nil && info.Mode().IsRegular() {
			files = append(files, file{Name: name[len(root):], Size: info.Size(), Mode: info.Mode().Perm()})
			bytes += info.Size()
		}

		if len(files) > copyFilesMax || bytes > copyBytesMax {
			return fmt.Errorf("it exceeds %d files or %d MiB; name only what the commands need, or install it on the hosts",
				copyFilesMax, copyBytesMax>>20)
		}
		return nil
	})
	return files, err
}
