package loadcommand

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
)

// gone is a reader that ended after some writes.
type gone struct{ left int }

func (g *gone) Write(b []byte) (int, error) {
	if g.left--; g.left < 0 {
		return 0, syscall.EPIPE
	}
	return len(b), nil
}

// Figures whose reader is gone are in a file, all of them, and somebody is told where.
func TestFiguresOutliveTheirReader(t *testing.T) {
	t.Chdir(t.TempDir())
	var notes bytes.Buffer
	out := &fallbackWriter{to: &gone{left: 1}, notes: &notes, dirs: []string{"/nowhere", "."}}
	for _, text := range []string{"p50 1ms\n", "p99 2ms\n", "VALID\n"} {
		if _, err := out.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(out.file.Name())
	if err != nil || string(text) != "p50 1ms\np99 2ms\nVALID\n" || !strings.Contains(notes.String(), out.file.Name()) {
		t.Errorf("got %q, %v; said %q", text, err, notes.String())
	}
	// Another run of the same terminal ends with it, and keeps its own.
	other := &fallbackWriter{to: &gone{}, notes: &notes, dirs: []string{"."}}
	if _, err := other.Write([]byte("p50 5ms\n")); err != nil || other.file.Name() == out.file.Name() {
		t.Errorf("both are in %s, %v", out.file.Name(), err)
	}
	// Nowhere to write to: then they are said.
	notes.Reset()
	k := &fallbackWriter{to: &gone{}, notes: &notes, dirs: []string{"/nowhere"}, all: []byte("p50 1ms\n")}
	k.keep(errors.New("broken pipe"))
	if !strings.HasSuffix(notes.String(), "\np50 1ms\n") {
		t.Errorf("said %q", notes.String())
	}
}
