package site

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
)

// content writes the bytes of a file. It is a function because the file of all operations need not fit into memory.
type content func(w io.Writer) error

// create writes the content to a new file.
func (c content) create(path string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(c(file), file.Close())
}

func contentOf(data []byte) content {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}

func copyOf(path string) content {
	return func(w io.Writer) error {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }()
		_, err = io.Copy(w, file)
		return err
	}
}

// editedLines returns the content of a file after edit has changed each line. A compressed file stays compressed.
func editedLines(path string, edit func(line string) string) content {
	return func(w io.Writer) error {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }()

		stored := bufio.NewReader(file)
		if start, _ := stored.Peek(len(gzipMagic)); string(start) != gzipMagic { // copyLines gets any error again
			return copyLines(w, stored, edit)
		}
		unzipped, err := gzip.NewReader(stored)
		if err != nil {
			return err
		}
		zip := gzip.NewWriter(w)
		return errors.Join(copyLines(zip, unzipped, edit), zip.Close())
	}
}

func copyLines(to io.Writer, from io.Reader, edit func(line string) string) error {
	in, out := bufio.NewReader(from), bufio.NewWriter(to)
	for {
		line, readErr := in.ReadString('\n')
		if _, err := out.WriteString(edit(line)); err != nil {
			return err
		}
		if errors.Is(readErr, io.EOF) {
			return out.Flush()
		}
		if readErr != nil {
			return readErr
		}
	}
}

// gzipMagic begins each gzip file, including a profile.
const gzipMagic = "\x1f\x8b"

// readUnpacked returns the content of a file that may be compressed.
func readUnpacked(file string) ([]byte, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return unpack(data)
}

func unpack(data []byte) ([]byte, error) {
	if !bytes.HasPrefix(data, []byte(gzipMagic)) {
		return data, nil
	}
	zip, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(zip)
}

func pack(data []byte) []byte {
	var out bytes.Buffer
	zip := gzip.NewWriter(&out)
	_, _ = zip.Write(data) // writes to a bytes.Buffer cannot fail
	_ = zip.Close()
	return out.Bytes()
}
