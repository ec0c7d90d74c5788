package check

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// fullDiskWriter is a writer that always fails, like a full disk.
type fullDiskWriter struct{}

// Write implements io.Writer.
func (fullDiskWriter) Write([]byte) (int, error) { return 0, io.ErrShortWrite }

// pipeInto returns the name of a pipe for a small history. Once its writer has closed it, drain copies it to path.
func pipeInto(t *testing.T, path string) (name string, drain func()) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint("/dev/fd/", w.Fd()), func() {
		closeErr := w.Close()
		data, err := io.ReadAll(r)
		if err := errors.Join(closeErr, err, r.Close(), os.WriteFile(path, data, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// An incomplete history is marked as incomplete. That also applies if the disk is full, or if the output is a pipe,
// where the writer cannot go back to update the file header.
func TestIncompleteHistoryIsMarked(t *testing.T) {
	o := loadgen.Options{}.WithDefaults()
	for name, c := range map[string]struct {
		isPipe, diskFull bool
		dropped          int64
		wantIncomplete   bool
	}{
		"complete":                     {},
		"dropped operations":           {dropped: 3, wantIncomplete: true},
		"disk full":                    {diskFull: true, wantIncomplete: true},
		"pipe":                         {isPipe: true},
		"pipe with dropped operations": {isPipe: true, dropped: 3, wantIncomplete: true},
	} {
		path := filepath.Join(t.TempDir(), "h.csv.gz")
		to := path
		drain := func() {}
		if c.isPipe {
			to, drain = pipeInto(t, path)
		}
		w, err := Create(t.Context(), to, o.Seed, o.Workload)
		if err != nil {
			t.Fatal(err)
		}

		entries := make([]loadgen.Entry, 10) // reads that found nothing
		for i := range entries {
			entries[i].Value = loadgen.ValueNone
		}
		if err := w.Write(entries, false); err != nil {
			t.Fatal(err)
		}
		if c.diskFull {
			w.buffered.Reset(fullDiskWriter{})
		}
		if err := w.Flush(); (err != nil) != c.diskFull {
			t.Errorf("%s: Flush returned %v, want an error only if the disk is full", name, err)
		}
		if err := w.Close(c.dropped); err != nil {
			t.Errorf("%s: Close returned %v, want no error", name, err)
		}

		drain()
		h, err := ReadFile(path, ReadLimits{})
		if err != nil || (h.Dropped > 0) != c.wantIncomplete || (!c.diskFull && len(h.Ops) != 10) {
			t.Fatalf("%s: read back history %+v with error %v, want dropped operations only if it is incomplete", name, h, err)
		}
		if got := Linearizable(h, time.Minute).Verdict; (got == VerdictOK) == c.wantIncomplete {
			t.Errorf("%s: got verdict %s, want ok only for a complete history", name, got)
		}
	}
}
