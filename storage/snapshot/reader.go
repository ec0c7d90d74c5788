package snapshot

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

// reader returns the data of a snapshot file, and verifies each block first. It returns io.EOF only after it has
// verified the trailer and checked that nothing follows it. Corruption causes a sticky storage.ErrCorrupt.
type reader struct {
	in     *bufio.Reader
	whole  uint32 // checksum of all bytes read before the trailer
	block  []byte
	rest   []byte // verified, unread part of block
	blocks uint64
	data   uint64
	short  bool // the previous block was not full, so it must be the last
	err    error

	receipt bool // the data is only a reference to staged state; see Stager.Stage
}

// newReader reads and checks the header.
func newReader(in io.Reader) (*reader, raft.Snapshot, error) {
	r := &reader{in: bufio.NewReaderSize(in, blockBytes)}
	fixed := make([]byte, headerFixedBytes, 256)
	if err := r.fill(fixed); err != nil {
		return nil, raft.Snapshot{}, err
	}
	if !bytes.HasPrefix(fixed, []byte(magic)) {
		return nil, raft.Snapshot{}, corrupt("snapshot begins with %q", fixed[:len(magic)])
	}

	v := fixed[len(magic)]
	r.receipt = v == versionReceipt
	if v != version && !r.receipt {
		return nil, raft.Snapshot{}, &storage.FormatError{What: "snapshot", Found: int(v), Known: versionReceipt}
	}

	size := binary.LittleEndian.Uint32(fixed[len(magic)+1:])
	if size > nameBytesMax {
		return nil, raft.Snapshot{}, corrupt("snapshot metadata has %d bytes, at most %d", size, nameBytesMax)
	}

	header := append(fixed, make([]byte, int(size)+checksumBytes)...)
	if err := r.fill(header[headerFixedBytes:]); err != nil {
		return nil, raft.Snapshot{}, err
	}

	body := header[:len(header)-checksumBytes]
	if got, want := binary.LittleEndian.Uint32(header[len(body):]), crc32.Checksum(body, castagnoli); got != want {
		return nil, raft.Snapshot{}, corrupt("header of snapshot: checksum %08x, want %08x", got, want)
	}

	s, err := decodeName(body[headerFixedBytes:])
	r.whole = crc32.Checksum(header, castagnoli)
	return r, s, err
}

// newIncomingReader is like newReader, for a snapshot sent by a leader. The header must match name, the encoded
// metadata that the leader announced.
func newIncomingReader(in io.Reader, name []byte) (*reader, raft.Snapshot, error) {
	r, s, err := newReader(in)
	switch {
	case err != nil:
	case r.receipt:
		err = &storage.FormatError{What: "incoming snapshot", Found: versionReceipt, Known: version}
	case !bytes.Equal(appendName(nil, s), name):
		err = corrupt("the snapshot file says that it ends at %v", s.Last)
	}
	return r, s, err
}

// fill reads all of p.
func (r *reader) fill(p []byte) error {
	_, err := io.ReadFull(r.in, p)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return corrupt("snapshot is truncated")
	}
	return err
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 {
		if r.err == nil {
			r.err = r.next()
		}
		if r.err != nil {
			return 0, r.err
		}
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// next reads and verifies a block. It returns io.EOF after verifying the trailer.
func (r *reader) next() error {
	if r.block == nil {
		r.block = make([]byte, blockBytes)
	}

	header := r.block[:blockHeaderBytes]
	if err := r.fill(header); err != nil {
		return err
	}

	n := int(binary.LittleEndian.Uint32(header))
	if n == 0 {
		return r.end()
	}
	if n > blockDataBytes || r.short {
		return corrupt("block %d of snapshot has %d bytes", r.blocks, n)
	}

	block := r.block[:blockHeaderBytes+n]
	if err := r.fill(block[blockHeaderBytes:]); err != nil {
		return err
	}
	if err := checkBlock(block, r.blocks); err != nil {
		return err
	}

	r.whole = crc32.Update(r.whole, castagnoli, block)
	r.rest = block[blockHeaderBytes:]
	r.blocks++
	r.data += uint64(n)
	r.short = n < blockDataBytes
	return nil
}

func checkBlock(block []byte, number uint64) error {
	want := blockChecksum(number, block[blockHeaderBytes:])
	if got := binary.LittleEndian.Uint32(block[4:]); got != want {
		return corrupt("block %d of snapshot: checksum %08x, want %08x", number, got, want)
	}
	return nil
}

// end verifies the trailer, whose block header was already read, and checks that nothing follows it.
func (r *reader) end() error {
	trailer := r.block[:trailerBytes]
	if err := r.fill(trailer[blockHeaderBytes:]); err != nil {
		return err
	}
	if !bytes.Equal(trailer, encodeTrailer(r.blocks, r.data, r.whole)) {
		return corrupt("snapshot trailer does not match the %d blocks with %d bytes before it", r.blocks, r.data)
	}
	switch _, err := r.in.ReadByte(); {
	case err == nil:
		return corrupt("unexpected bytes after the snapshot trailer")
	default:
		return err // io.EOF, or a read error
	}
}
