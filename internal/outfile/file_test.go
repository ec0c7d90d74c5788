//go:build unix

package outfile

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func namedPipe(t *testing.T) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestWriteReachesTheReaderOfAPipe(t *testing.T) {
	path := namedPipe(t)
	read := make(chan string, 1)
	go func() {
		data, _ := os.ReadFile(path) // an error leaves no data
		read <- string(data)
	}()

	err := Write(t.Context(), path, []byte("rows"))
	info, statErr := os.Lstat(path)
	if err := errors.Join(err, statErr); err != nil || info.Mode().IsRegular() {
		t.Fatalf("got the error %v, want the pipe to remain", err)
	}
	if got := <-read; got != "rows" {
		t.Errorf("the reader got %q, want the rows", got)
	}
}

func TestWaitForAReaderEndsWithTheContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Open(ctx, namedPipe(t)); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's error", err)
	}
}

func TestFileThatReceivesStandardOutputIsRefused(t *testing.T) {
	printed, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer printed.Close()

	stdout := os.Stdout
	os.Stdout = printed
	_, openErr := Open(t.Context(), printed.Name())
	writeErr := Write(t.Context(), printed.Name(), nil)
	os.Stdout = stdout

	if openErr == nil || writeErr == nil {
		t.Errorf("got the errors %v and %v, want two", openErr, writeErr)
	}
}
