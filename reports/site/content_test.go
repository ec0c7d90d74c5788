package site

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func storedAs(t *testing.T, data []byte) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestEditedLinesKeepTheLastLineAndTheCompression(t *testing.T) {
	long := strings.Repeat("x", 100_000)
	text := []byte("a\r\n" + long + "\n\nlast")
	for _, stored := range [][]byte{text, pack(text)} {
		var out bytes.Buffer
		err := editedLines(storedAs(t, stored), strings.ToUpper)(&out)
		got, unpackErr := unpack(out.Bytes())
		if err := errors.Join(err, unpackErr); err != nil || !bytes.Equal(got, bytes.ToUpper(text)) {
			t.Errorf("got %d bytes and the error %v, want all %d in upper case", len(got), err, len(text))
		}
		if was, is := len(stored) < len(text), out.Len() < len(text); was != is {
			t.Errorf("compressed: got %v, want %v", is, was)
		}
	}
}

func TestEditedLinesReportATruncatedFile(t *testing.T) {
	stored := pack([]byte("a\nb\n"))
	err := editedLines(storedAs(t, stored[:len(stored)-1]), strings.ToUpper)(io.Discard)
	if !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %v, want an unexpected end of the file", err)
	}
}
