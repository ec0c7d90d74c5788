package overview

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/textfile"
)

func TestSymlinkOversizedIndexAndResultDirectoryAreRejected(t *testing.T) {
	dir := filepath.Join(t.TempDir(), Name)
	index := Index{Parts: map[string]string{Standard: "a", Throughput: "b", Batching: "c", Loaded: "d"}}
	if err := errors.Join(index.Write(dir), os.Symlink(t.TempDir(), filepath.Join(dir, "a"))); err != nil {
		t.Fatal(err)
	}
	if path := index.Find(dir, Standard); path != "" {
		t.Errorf("Find followed the symbolic link %s", path)
	}
	index.Parts["padding"] = strings.Repeat("x", textfile.BytesMax)
	if err := errors.Join(index.Write(dir), os.WriteFile(filepath.Join(dir, result.SummaryFile), nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if _, err := Read(dir); err == nil {
		t.Error("Read accepted an index file above the size limit")
	}
	if Is(dir) {
		t.Error("a result directory was recognized as an overview")
	}
}

// An overview consists of several benchmark results (parts), and its index file names the directory of each part. A
// report is later written into each of these directories, so Read must accept only direct subdirectories.
func FuzzRead(f *testing.F) {
	for _, name := range []string{"a", "", ".", "..", "../a", "/a", "a/b"} {
		f.Add(`{"schema": "raftmark.overview/1", "parts": {"standard": "` + name +
			`", "throughput": "b", "batching-pipelining": "c", "failover-loaded": "d"}}`)
	}
	f.Fuzz(func(t *testing.T, text string) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, File), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		index, err := Read(dir)
		for _, part := range index.Listed() {
			if err == nil && filepath.Dir(filepath.Join(dir, index.Parts[part])) != dir {
				t.Errorf("Read accepted the directory name %q, which is not a direct subdirectory", index.Parts[part])
			}
		}
	})
}
