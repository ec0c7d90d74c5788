package stored

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/raftmark/raftmark/kv"
	"github.com/raftmark/raftmark/storage"
)

// The state machine is opened without its node, so that no value can come from the log or from a peer.
func TestStoredBlobFilesAreRead(t *testing.T) {
	t.Parallel()
	root, want := unpackSample(t, Ninth)
	dir := storage.MachineDir(filepath.Join(root, "node-1"))
	if version, err := os.ReadFile(filepath.Join(dir, "VERSION")); string(version) != "raftmark-machine 2\n" {
		t.Fatalf("got the version %q and error %v, want version 2", version, err)
	}

	var blobs []byte
	paths, _ := filepath.Glob(filepath.Join(dir, "*.blob")) // the pattern is valid
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		blobs = append(blobs, content...)
	}
	for _, key := range []string{"large", "blob-1", "blob-2", "blob-3"} {
		if value := want.Keys[key]; value == "" || !bytes.Contains(blobs, []byte(value)) {
			t.Errorf("the value of %s is in none of the blob files %q", key, paths)
		}
	}

	m, err := kv.OpenPebble(kv.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = m.Close() }()
	checkValues(t, m, want)

	// The sample has overwritten values in a blob file, so Reclaim rewrites a file that the release wrote.
	before := m.DiskUsage().Total
	_, err = m.Reclaim(t.Context(), func() uint64 { return 1 << 30 })
	if after := m.DiskUsage(); err != nil || after.Total >= before || after.Garbage > 0 {
		t.Errorf("Reclaim() = %v, and left %+v; want less than %d bytes, without garbage", err, after, before)
	}
	checkValues(t, m, want)
}

func checkValues(t *testing.T, m *kv.Pebble, want Want) {
	t.Helper()
	for key, value := range want.Keys {
		encoded, err := m.Read(kv.AppendGet(nil, []byte(key)))
		if err != nil {
			t.Fatal(err)
		}
		if reply, err := kv.DecodeReply(encoded); err != nil || string(reply.Bulk) != value {
			t.Errorf("GET %s: got %.80q, %v, want %.80q", key, reply.Bulk, err, value)
		}
	}
}
