package watermark

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// testMark returns the Mark for the log batch with sequence number seq. A Mark records how far the log is durable, and
// occupies one of the three slots of the watermark file.
func testMark(seq uint64) Mark {
	return Mark{
		Seq: seq, Chain: Chain(seq * 31), Last: raft.EntryID{Term: 4, Index: raft.Index(seq)},
		Term: 5,
		Vote: 2,
		Lost: raft.EntryID{Term: 3, Index: 9},
	}
}

// fileWithMarks returns the contents of a watermark file whose slots hold the marks with the given sequence numbers.
func fileWithMarks(seqs ...uint64) []byte {
	raw := make([]byte, fileBytes)
	for slot, seq := range seqs {
		testMark(seq).put(raw[slot*markStride:][:markBytes])
	}
	return raw
}

func TestNewestMarkIsFoundInAnySlot(t *testing.T) {
	for slot := range markSlots {
		seqs := []uint64{7, 7, 7}
		seqs[slot] = 8
		w, err := readFile(vfs.NewMemFile(fileWithMarks(seqs...)))
		if err != nil || w.slot != slot || w.newest != testMark(8) || w.damage != nil {
			t.Errorf("newest mark in slot %d: got mark %+v from slot %d, corruption %v, error %v; want mark 8", slot, w.newest,
				w.slot, w.damage, err)
		}
	}
}

// If any bit of the newest slot is flipped, the previous mark is used.
func TestCorruptSlotFallsBackToPreviousMark(t *testing.T) {
	for bit := range markBytes * 8 {
		raw := fileWithMarks(7, 9, 8)
		raw[markStride+bit/8] ^= 1 << (bit % 8)
		w, err := readFile(vfs.NewMemFile(raw))
		if err != nil || w.newest != testMark(8) || !errors.Is(w.damage, storage.ErrCorrupt) {
			t.Fatalf("bit %d flipped: got mark %+v, corruption %v, error %v; want mark 8 and the corruption reported", bit,
				w.newest, w.damage, err)
		}
	}
}

// TestTornSlotFallsBackToPreviousMark tears the write of the newest slot at every byte, and then fills that slot with
// garbage.
func TestTornSlotFallsBackToPreviousMark(t *testing.T) {
	beforeWrite := fileWithMarks(7, 6, 8)
	afterWrite := fileWithMarks(7, 9, 8)
	for tornOffset := range markBytes {
		raw := bytes.Clone(beforeWrite)
		copy(raw[markStride:], afterWrite[markStride:markStride+tornOffset])
		w, err := readFile(vfs.NewMemFile(raw))
		if writeComplete := bytes.Equal(raw, afterWrite); err != nil || (w.newest != testMark(8)) != writeComplete {
			t.Fatalf("write torn at byte %d: got mark %+v, error %v; want mark 8 unless the write was complete", tornOffset,
				w.newest, err)
		}
	}
	garbage := bytes.Clone(afterWrite)
	copy(garbage[markStride:], bytes.Repeat([]byte("raftmark"), markStride/8))
	if w, err := readFile(vfs.NewMemFile(garbage)); err != nil || w.newest != testMark(8) {
		t.Errorf("slot filled with garbage: got mark %+v, error %v; want mark 8", w.newest, err)
	}
}

func TestUnusableFileIsRejected(t *testing.T) {
	newerVersion := fileWithMarks(7, 8, 9)
	newerVersion[8] = version + 1
	binary.LittleEndian.PutUint32(newerVersion[markCRCOffset:], crc32.Checksum(newerVersion[:markCRCOffset], castagnoli))
	for name, c := range map[string]struct {
		raw  []byte
		want error
	}{
		"empty":             {nil, storage.ErrCorrupt},
		"truncated":         {fileWithMarks(7, 8, 9)[:fileBytes-1], storage.ErrCorrupt},
		"zeros":             {make([]byte, fileBytes), storage.ErrCorrupt},
		"all slots corrupt": {bytes.Repeat([]byte("x"), fileBytes), storage.ErrCorrupt},
		"newer version":     {newerVersion, storage.ErrFormat},
	} {
		if w, err := readFile(vfs.NewMemFile(c.raw)); !errors.Is(err, c.want) {
			t.Errorf("%s: got mark %+v and error %v, want error %v", name, w.newest, err, c.want)
		}
	}
}
