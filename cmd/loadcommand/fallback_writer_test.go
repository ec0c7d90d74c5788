package loadcommand

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
)

// brokenPipe is a pipe whose reader exits after a number of writes.
type brokenPipe struct{ writesLeft int }

func (p *brokenPipe) Write(b []byte) (int, error) {
	p.writesLeft--
	if p.writesLeft < 0 {
		return 0, syscall.EPIPE
	}
	return len(b), nil
}

// If the reader of the pipe exits, the complete output is saved to a file, and a note tells the user the file's path.
func TestOutputIsSavedAfterBrokenPipe(t *testing.T) {
	t.Chdir(t.TempDir())
	var notes bytes.Buffer
	firstWriter := &fallbackWriter{to: &brokenPipe{writesLeft: 1}, notes: &notes, dirs: []string{"/nowhere", "."}}
	for _, text := range []string{"p50 1ms\n", "p99 2ms\n", "VALID\n"} {
		if _, err := firstWriter.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}

	text, err := os.ReadFile(firstWriter.file.Name())
	if err != nil || string(text) != "p50 1ms\np99 2ms\nVALID\n" ||
		!strings.Contains(notes.String(), firstWriter.file.Name()) {
		t.Errorf("got file content %q, error %v and notes %q; want the complete output, and the file's path in the notes",
			text, err, notes.String())
	}

	// A second run with a broken pipe writes to a different file.
	secondWriter := &fallbackWriter{to: &brokenPipe{}, notes: &notes, dirs: []string{"."}}
	if _, err := secondWriter.Write([]byte("p50 5ms\n")); err != nil ||
		secondWriter.file.Name() == firstWriter.file.Name() {
		t.Errorf("the first run wrote to %s and the second got error %v; want separate files and no error",
			firstWriter.file.Name(),
			err)
	}

	// If no directory is writable, the output is appended to the notes.
	notes.Reset()
	noDirWriter := &fallbackWriter{to: &brokenPipe{}, notes: &notes, dirs: []string{"/nowhere"}, all: []byte("p50 1ms\n")}
	noDirWriter.keep(errors.New("broken pipe"))
	if !strings.HasSuffix(notes.String(), "\np50 1ms\n") {
		t.Errorf("got notes %q, want them to end with the output", notes.String())
	}
}
