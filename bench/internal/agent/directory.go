package agent

import (
	"archive/tar"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// sendDir sends a directory as a tar archive; see [complete].
func (s *server) sendDir(call *stream, f file) error {
	name, err := s.within(f.Name)
	if err != nil {
		return call.answer(nil, err)
	}
	if err := call.answer(nil, nil); err != nil {
		return err
	}
	out := tar.NewWriter(call)
	root, err := fs.Sub(s.files.FS(), filepath.ToSlash(name))
	if err == nil {
		err = out.AddFS(complete{root})
	}
	return call.answer(nil, errors.Join(err, out.Close())) // lets the client tell completion from a disconnect
}

// complete lists only the directories and the regular files of a result. It omits the hidden entries at the top level,
// which are still being written.
type complete struct{ fs.FS }

// ReadDir implements [fs.ReadDirFS].
func (c complete) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(c.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return (name == "." && e.Name()[0] == '.') || (!e.IsDir() && !e.Type().IsRegular())
	}), err
}

// ReadDirectory downloads a subdirectory of the session directory into an existing local directory.
func (c *Client) ReadDirectory(name, into string) (err error) {
	call, err := c.open("folder", file{Name: name}, nil)
	if err != nil {
		return err
	}
	defer func() { _ = call.Close() }()

	root, err := os.OpenRoot(into)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, root.Close()) }()

	for in := tar.NewReader(call); ; {
		header, err := in.Next()
		if errors.Is(err, io.EOF) {
			return c.wrapError("read "+name, call.replied(nil))
		}
		if err != nil {
			return c.wrapError("read "+name, err)
		}
		if err := unpack(root, header, in); err != nil {
			return err
		}
	}
}

// unpack extracts one file or directory.
func unpack(root *os.Root, header *tar.Header, data io.Reader) error {
	if header.Typeflag == tar.TypeDir {
		return root.MkdirAll(header.Name, 0o755)
	}
	if err := root.MkdirAll(filepath.Dir(header.Name), 0o755); err != nil {
		return err
	}
	out, err := root.Create(header.Name)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, data)
	return errors.Join(err, out.Close())
}
