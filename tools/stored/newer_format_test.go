package stored

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftmark/raftmark/internal/need"
	"github.com/raftmark/raftmark/internal/race"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/server"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/snapshot"
	"github.com/raftmark/raftmark/transport/mem"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// withNewerVersion returns a function that sets the format version in a metadata file (such as IDENTITY) to 9, and
// updates the file's checksum.
func withNewerVersion(name string) func(t *testing.T, original []byte) []byte {
	return func(t *testing.T, original []byte) []byte {
		t.Helper()
		rest := []byte("\n")
		if len(original) > 0 {
			end := bytes.LastIndex(original, []byte("crc32c: "))
			rest = original[bytes.IndexByte(original, '\n'):end]
		}
		body := "raftmark-" + name + " 9" + string(rest)
		return fmt.Appendf(nil, "%scrc32c: %08x\n", body, crc32.Checksum([]byte(body), castagnoli))
	}
}

// newerWatermark returns the contents of a WATERMARK file with format version 9 in each 4 KiB slot.
func newerWatermark(_ *testing.T, original []byte) []byte {
	content := bytes.Clone(original)
	for slot := 0; slot < len(content); slot += 4096 {
		content[slot+8] = 9
		binary.LittleEndian.PutUint32(content[slot+508:], crc32.Checksum(content[slot:slot+508], castagnoli))
	}
	return content
}

// withContent returns a function that replaces a file's content with text.
func withContent(text string) func(*testing.T, []byte) []byte {
	return func(*testing.T, []byte) []byte { return []byte(text) }
}

// snapshotWithNewerState returns a valid snapshot file whose state machine data has format version 9.
func snapshotWithNewerState(t *testing.T, _ []byte) []byte {
	t.Helper()
	dir := t.TempDir()
	store, err := snapshot.Open(snapshot.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.Close() }()
	meta := raft.Snapshot{Last: raft.EntryID{Term: 1, Index: 9}, Configuration: raft.NewConfiguration(1)}
	err = store.Create(meta, func(write func([]byte) error) error { return write([]byte("raftmark\x09and something")) })
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, "created.snap"))
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// fileChecksums returns a checksum of each file in dir. It skips LOCK, which every start of a node rewrites.
func fileChecksums(t *testing.T, dir string) map[string]uint32 {
	t.Helper()
	sums := map[string]uint32{}
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == filepath.Join(dir, "LOCK") {
			return err
		}
		var text []byte
		if !entry.IsDir() {
			text, err = os.ReadFile(path)
		}
		sums[path] = crc32.Checksum(text, castagnoli)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return sums
}

// A node that refuses data in a newer format must leave the data unchanged, so that the newer release can still use the
// data. The format version of the Raft log is stored inside Pebble, and is tested in package storage/pebble instead.
func TestNewerFormatsAreRefusedAndUnchanged(t *testing.T) {
	need.FullSuite(t)
	race.SkipSequential(t)
	dir, _ := unpackSample(t, First)
	// Pebble stores its own format version in the name of this file.
	const pebbleVersionFile = "marker.format-version.000012.099"

	for _, c := range []struct {
		file       string
		rewrite    func(t *testing.T, original []byte) []byte
		maxVersion int
	}{
		{"IDENTITY", withNewerVersion("identity"), 3},
		{"INCARNATION", withNewerVersion("incarnation"), 3},
		{"PEERS", withNewerVersion("peers"), 2},
		{"CLUSTER", withNewerVersion("cluster"), 1},
		{"WATERMARK", newerWatermark, 1},
		{"log/" + pebbleVersionFile, withContent(""), 24},
		{"kv/" + pebbleVersionFile, withContent(""), 24},
		{"kv/VERSION", withContent("raftmark-machine 9\n"), 2},
		{"kv/STATE", withContent("raftmark\x09"), 1},
		{"snapshot/received.snap", withContent("raftsnap\x09\x00\x00\x00\x00"), 2},
		{"snapshot/received.snap", snapshotWithNewerState, 1},
	} {
		t.Run(c.file, func(t *testing.T) {
			path := filepath.Join(dir, "node-4", filepath.FromSlash(c.file))
			original, err := os.ReadFile(path)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				t.Fatal(err)
			}

			wasMissing := err != nil
			if err := os.WriteFile(path, c.rewrite(t, original), 0o644); err != nil {
				t.Fatal(err)
			}

			before := fileChecksums(t, filepath.Join(dir, "node-4"))
			checkRefused(t, dir, c.maxVersion)
			after := fileChecksums(t, filepath.Join(dir, "node-4"))
			for name, sum := range after {
				if oldSum, ok := before[name]; !ok || oldSum != sum {
					t.Errorf("the node created or modified %s", name)
				}
			}
			if len(after) < len(before) {
				t.Errorf("got %d files after the failed start, want %d", len(after), len(before))
			}
			if err = os.Remove(path); !wasMissing {
				err = os.WriteFile(path, original, 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
		})
	}

	// With the original files restored, the node starts.
	c := nodeConfig(t, dir, 4, mem.NewNetwork())
	c.AdoptCopiedDir = true
	node, err := server.Start(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := node.Abort(); err != nil {
		t.Error(err)
	}
}

// checkRefused checks that node 4 fails to start, with an error that names the maximum supported format version.
func checkRefused(t *testing.T, dir string, maxVersion int) {
	t.Helper()
	c := nodeConfig(t, dir, 4, mem.NewNetwork())
	c.AdoptCopiedDir = true
	node, err := server.Start(c)
	if err == nil {
		_ = node.Abort()
		t.Fatal("the node started, want an error")
	}
	if !errors.Is(err, storage.ErrFormat) || strings.Contains(err.Error(), "\n") ||
		!strings.Contains(err.Error(), fmt.Sprintf("this raftmark reads up to %d;", maxVersion)) ||
		!strings.Contains(err.Error(), "start the newer one that wrote it") {
		t.Errorf("got %q, want one line with the supported version %d and a hint to use the newer release", err, maxVersion)
	}
	t.Log(err)
}
