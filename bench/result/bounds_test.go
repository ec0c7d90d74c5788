package result_test

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/reports/resulttest"
)

func TestOversizedFilesAreRejected(t *testing.T) {
	for name, want := range map[string]string{
		result.SummaryFile:  "summary.json: it has 17 MiB: want at most 16",
		result.TimelineFile: "want at most 512",
	} {
		dir := filepath.Join(t.TempDir(), "fixture")
		if err := resulttest.Write(dir, resulttest.Options{Trials: 2, Noops: 1}); err != nil {
			t.Fatal(err)
		}
		size := int64(17 << 20)
		if name == result.TimelineFile {
			size = 600 << 20 // a sparse file, which uses no disk space
		}
		if err := os.Truncate(filepath.Join(dir, name), size); err != nil {
			t.Fatal(err)
		}
		if _, err := result.Open(dir); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
}

// A few kilobytes of compressed data can expand to a huge, unterminated row.
func TestOversizedRowIsRejected(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "fixture")
	if err := resulttest.Write(dir, resulttest.Options{Trials: 2, Noops: 1}); err != nil {
		t.Fatal(err)
	}

	r, err := result.Open(dir)
	if err != nil {
		t.Fatal(err)
	}

	var compressedFile bytes.Buffer
	gzipWriter := gzip.NewWriter(&compressedFile)
	if _, err := gzipWriter.Write(append([]byte{'"'}, bytes.Repeat([]byte("x\n"), 8<<20)...)); err != nil {
		t.Fatal(err)
	}
	if err := gzipWriter.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, result.OpsFile), compressedFile.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, err := range r.Ops() {
		if err == nil || !strings.Contains(err.Error(), "a row is longer than the maximum of 64 KiB") {
			t.Fatalf("got %v, want the row length error", err)
		}
		return
	}
	t.Error("Ops returned nothing, want the row length error")
}
