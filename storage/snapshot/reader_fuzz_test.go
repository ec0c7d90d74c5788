package snapshot

import (
	"bytes"
	"errors"
	"testing"

	"github.com/raftmark/raftmark/internal/allocation"
	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// FuzzRead reads arbitrary bytes as a snapshot file. Accepted input must be the canonical encoding of its contents. All
// other input must fail with ErrCorrupt or ErrFormat.
func FuzzRead(f *testing.F) {
	for _, size := range []int{0, 5, 300} {
		var out bytes.Buffer
		w, err := newWriter(&out, encodeHeader(version, appendName(nil, snapshotAt(3, 9))), BytesMaxDefault)
		if err != nil {
			f.Fatal(err)
		}
		if err := w.write(randomState(size)); err != nil {
			f.Fatal(err)
		}
		if _, err := w.finish(); err != nil {
			f.Fatal(err)
		}
		f.Add(out.Bytes())
		f.Add(out.Bytes()[:out.Len()-trailerBytes])
	}

	f.Add([]byte(magic))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var s raft.Snapshot
		var state []byte
		var err error
		// The reader always allocates two blocks, and up to nameBytesMax bytes for the declared length of the metadata. The
		// test's buffer for the state grows by doubling.
		limit := 6*len(raw) + 2*nameBytesMax + 2*blockBytes + allocation.Slack
		allocation.AtMost(t, limit, func() { s, state, err = decodeFile(raw) })
		if err != nil {
			if !errors.Is(err, storage.ErrCorrupt) && !errors.Is(err, storage.ErrFormat) {
				t.Fatalf("got %v, want ErrCorrupt or ErrFormat", err)
			}
			return
		}
		if !bytes.Equal(encodeFile(t, s, state), raw) {
			t.Fatal("accepted a non-canonical encoding")
		}
	})
}

// FuzzDecodeName fuzzes the decoder of the snapshot metadata, which the file format calls the name. FuzzRead rarely
// reaches that decoder, because it rarely produces a valid header checksum.
func FuzzDecodeName(f *testing.F) {
	f.Add(appendName(nil, snapshotAt(3, 9)))
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, raw []byte) {
		var s raft.Snapshot
		var err error
		allocation.AtMost(t, 4*len(raw)+allocation.Slack, func() { s, err = decodeName(raw) })
		if err == nil && !bytes.Equal(appendName(nil, s), raw) {
			t.Fatal("accepted a non-canonical encoding")
		}
	})
}
