package check

import (
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/raftmark/raftmark/loadgen"
)

// full is a writer that always fails, like a full disk.
type full struct{}

// Write implements io.Writer.
func (full) Write([]byte) (int, error) { return 0, io.ErrShortWrite }

// An incomplete history is marked as such, even if the disk was full or the output is a pipe, whose header cannot be
// rewritten.
func TestIncompleteHistoryIsMarked(t *testing.T) {
	o := loadgen.Options{}.WithDefaults()
	for name, c := range map[string]struct {
		pipe, full bool
		dropped    int64
		missing    bool
	}{
		"whole": {}, "dropped": {dropped: 3, missing: true}, "disk full": {full: true, missing: true},
		"pipe": {pipe: true}, "pipe with drops": {pipe: true, dropped: 3, missing: true},
	} {
		path := filepath.Join(t.TempDir(), "h.csv.gz")
		w, err := Create(path, o.Seed, o.Workload)
		if err != nil {
			t.Fatal(err)
		}
		w.regular = !c.pipe
		entries := make([]loadgen.Entry, 10) // reads that found nothing
		for i := range entries {
			entries[i].Value = loadgen.ValueNone
		}
		if err := w.Write(entries, false); err != nil {
			t.Fatal(err)
		}
		if c.full {
			w.buffered.Reset(full{})
		}
		if err := w.Flush(); (err != nil) != c.full {
			t.Errorf("%s: Flush returned %v, want an error only if the disk is full", name, err)
		}
		if err := w.Close(c.dropped); err != nil {
			t.Errorf("%s: Close returned %v, want no error", name, err)
		}
		h, err := ReadFile(path, ReadLimits{})
		if err != nil || (h.Dropped > 0) != c.missing || !c.full && len(h.Ops) != 10 {
			t.Fatalf("%s: read back history %+v with error %v, want dropped operations only if it is incomplete", name, h, err)
		}
		if got := Linearizable(h, time.Minute).Verdict; (got == VerdictOK) == c.missing {
			t.Errorf("%s: got verdict %s, want ok only for a complete history", name, got)
		}
	}
}
