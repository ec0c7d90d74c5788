package agent

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// file identifies a file on the host by its absolute path.
type file struct {
	Name string `json:"name"`
	Size int64  `json:"size,omitempty"` // length of the data that follows
	Run  bool   `json:"run,omitempty"`  // make the file executable by its owner
	// Mode, if not 0, replaces the private permissions of the file, and makes its directories readable.
	Mode os.FileMode `json:"mode,omitempty"`
}

// within returns name relative to the session directory, or an error if it is outside.
func (s *server) within(name string) (string, error) {
	own, ok := strings.CutPrefix(name, s.dir+"/")
	if !ok || !filepath.IsLocal(own) {
		return "", fmt.Errorf("%s is not in %s", name, s.dir)
	}
	return own, nil
}

func (s *server) write(call *stream, f file) error {
	return call.answer(nil, func() error {
		data := io.LimitReader(call, f.Size)
		defer func() { _, _ = io.Copy(io.Discard, data) }() // the sender reads the reply only after sending everything

		name, err := s.within(f.Name)
		if err != nil {
			return err
		}

		mode := os.FileMode(0o600)
		dirMode := os.FileMode(0o700)
		switch {
		case f.Run:
			mode = 0o700
		case f.Mode != 0:
			mode = f.Mode.Perm() | 0o200 // the system file is written again if a copied directory contains it
			dirMode = 0o755
		}
		if err := s.files.MkdirAll(filepath.Dir(name), dirMode); err != nil {
			return err
		}

		out, err := s.files.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, mode)
		if err != nil {
			return err
		}

		n, err := io.Copy(out, data)
		if err == nil && n < f.Size {
			err = io.ErrUnexpectedEOF
		}
		return errors.Join(err, out.Close())
	}())
}

func (s *server) read(call *stream, f file) error {
	name, err := s.within(f.Name)
	if err != nil {
		return call.answer(nil, err)
	}

	in, err := s.files.Open(name)
	if err != nil {
		return call.answer(nil, err)
	}
	defer func() { _ = in.Close() }()

	info, err := in.Stat()
	if err != nil {
		return call.answer(nil, err)
	}
	f.Size = info.Size() // send only this many bytes, because a log may grow during the copy

	if err := call.answer(f, nil); err != nil {
		return err
	}

	_, err = io.CopyN(call, in, f.Size)
	return err
}

func (s *server) remove(call *stream, f file) error {
	name, err := s.within(f.Name)
	if err == nil {
		err = s.files.RemoveAll(name)
	}
	return call.answer(nil, err)
}
