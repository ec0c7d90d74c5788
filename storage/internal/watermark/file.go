package watermark

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// See the package comment for the layout of the file.
const (
	version = 1

	markSlots = 3
	markBytes = 512
	// markStride puts each slot in its own page and disk block, so that a torn write cannot corrupt another slot.
	markStride = 4096
	fileBytes  = markSlots * markStride

	markCRCOffset = markBytes - 4
)

// magic returns the prefix of each slot.
func magic() string { return "raftmark" }

// Mark is the contents of one slot of the watermark file. It states that all log batches (atomic writes) up to Seq were
// durable, and records the log's last entry, term, vote and HardState.Recover at that point.
type Mark struct {
	End

	Term raft.Term
	Vote raft.NodeID
	Lost raft.EntryID // HardState.Recover
}

// NewMark returns the mark of a log with that end and hard state.
func NewMark(e End, hs raft.HardState) Mark {
	return Mark{End: e, Term: hs.Term, Vote: hs.Vote, Lost: hs.Recover}
}

// HardState returns the fields that must be durable in the watermark before an append is acknowledged. They survive the
// loss of the log's tail.
func (m Mark) HardState() raft.HardState {
	return raft.HardState{Term: m.Term, Vote: m.Vote, Recover: m.Lost}
}

// put encodes m into the slot dst.
func (m Mark) put(dst []byte) {
	copy(dst, magic())
	dst[8] = version
	for i, n := range [...]uint64{
		m.Seq, uint64(m.Chain), uint64(m.Last.Term), uint64(m.Last.Index), uint64(m.Term), uint64(m.Vote),
		uint64(m.Lost.Term), uint64(m.Lost.Index),
	} {
		binary.LittleEndian.PutUint64(dst[16+8*i:], n)
	}
	binary.LittleEndian.PutUint32(dst[markCRCOffset:], crc32.Checksum(dst[:markCRCOffset], castagnoli))
}

// castagnoli is the read-only table for all checksums.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func corrupt(format string, args ...any) error {
	return fmt.Errorf(format+": %w", append(args, storage.ErrCorrupt)...)
}

// openMark verifies and decodes the slot src.
func openMark(src []byte) (Mark, error) {
	got := binary.LittleEndian.Uint32(src[markCRCOffset:])
	want := crc32.Checksum(src[:markCRCOffset], castagnoli)
	if got != want {
		return Mark{}, corrupt("checksum %08x, want %08x", got, want)
	}
	if string(src[:8]) != magic() {
		return Mark{}, corrupt("begins with %q, want %q", src[:8], magic())
	}
	if src[8] != version {
		return Mark{}, &storage.FormatError{Found: int(src[8]), Known: version}
	}

	var n [8]uint64
	for i := range n {
		n[i] = binary.LittleEndian.Uint64(src[16+8*i:])
	}

	return Mark{
		Seq: n[0], Chain: Chain(n[1]), Last: raft.EntryID{Term: raft.Term(n[2]), Index: raft.Index(n[3])},
		Term: raft.Term(n[4]),
		Vote: raft.NodeID(n[5]),
		Lost: raft.EntryID{Term: raft.Term(n[6]), Index: raft.Index(n[7])},
	}, nil
}

// file is an open watermark file.
type file struct {
	vfs.File

	newest Mark
	slot   int   // the slot that holds newest
	damage error // corruption in other slots; nil if all are intact
}

// openFile opens the watermark file in the data directory dir. If the file is missing, it is created only for a new
// log. The argument written must be true if the log was written to or loaded before.
func openFile(fsys vfs.FS, dir string, written bool) (file, error) {
	path := fsys.PathJoin(dir, storage.WatermarkName)
	_, err := fsys.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && written:
		return file{}, missing(path)
	case errors.Is(err, fs.ErrNotExist):
		err = createFile(fsys, dir, path)
	}
	if err != nil {
		return file{}, fmt.Errorf("watermark: %w", err)
	}

	f, err := fsys.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return file{}, fmt.Errorf("open watermark: %w", err)
	}

	// A killed process may have left the newest slot only in the page cache. Sync it before an older one is overwritten.
	w, err := file{}, f.SyncData()
	if err == nil {
		w, err = readFile(f)
	}
	if err != nil {
		return file{}, errors.Join(fmt.Errorf("%s: %w", path, err), f.Close())
	}
	return w, nil
}

// createFile atomically creates the file, with the zero mark in every slot.
func createFile(fsys vfs.FS, dir, path string) error {
	raw := make([]byte, fileBytes)
	for slot := range markSlots {
		Mark{}.put(raw[slot*markStride:][:markBytes])
	}

	temporary := path + ".tmp"
	f, err := fsys.Create(temporary, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}

	_, err = f.Write(raw)
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := fsys.Rename(temporary, path); err != nil {
		return err
	}

	return syncDir(fsys, dir)
}

func missing(path string) error {
	return Forgotten(path + " is missing: it records how far the log was durable")
}

func syncDir(fsys vfs.FS, dir string) error {
	d, err := fsys.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// readFile finds the newest intact slot. Other slots may be corrupt, because a crash can tear a write.
func readFile(f vfs.File) (file, error) {
	raw := make([]byte, fileBytes)
	n, err := f.ReadAt(raw, 0)
	if errors.Is(err, io.EOF) {
		return file{}, corrupt("%d bytes, want %d", n, fileBytes)
	}
	if err != nil {
		return file{}, err
	}

	w := file{File: f, slot: -1}
	for slot := range markSlots {
		m, err := openMark(raw[slot*markStride:][:markBytes])
		switch {
		case errors.Is(err, storage.ErrFormat):
			return file{}, err
		case err != nil:
			w.damage = errors.Join(w.damage, fmt.Errorf("slot %d: %w", slot, err))
		case w.slot < 0 || m.Seq > w.newest.Seq:
			w.newest = m
			w.slot = slot
		}
	}

	if w.slot < 0 {
		return file{}, fmt.Errorf("no slot is intact: %w", w.damage)
	}
	return w, nil
}

// Check returns an error that wraps storage.ErrFormat if the watermark in the data directory dir has an unknown format.
// Open reports a missing or corrupt file.
func Check(fsys vfs.FS, dir string) error {
	path := fsys.PathJoin(dir, storage.WatermarkName)
	f, err := fsys.Open(path)
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()

	raw := make([]byte, fileBytes)
	if _, err := io.ReadFull(f, raw); err != nil {
		return nil
	}

	for slot := range markSlots {
		if _, err := openMark(raw[slot*markStride:][:markBytes]); errors.Is(err, storage.ErrFormat) {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}

// Newest returns the newest mark in the data directory dir. It is for tests.
func Newest(fsys vfs.FS, dir string) (Mark, error) {
	f, err := openFile(fsys, dir, true)
	if err != nil {
		return Mark{}, err
	}
	return f.newest, f.Close()
}
