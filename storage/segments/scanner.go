package segments

import (
	"encoding/binary"
	"errors"
	"io"

	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// scanner reads the records of a segment.
type scanner struct {
	file   io.ReaderAt
	offset int64 // offset of the next record
	chunk  int   // minimum read size

	buffer []byte // cached file contents, starting at file offset s.at
	at     int64
}

// continues reports whether the header at s.offset has the chain hash end.Chain and a sequence number above end.Seq.
// Past the end of the log, a recycled segment holds stale, client-controlled payloads. No other field may be
// interpreted before this check has passed.
func (s *scanner) continues(end watermark.End) (bool, error) {
	head, err := s.peek(headerBytes)
	if err != nil || len(head) < headerBytes {
		return false, err
	}
	return watermark.Chain(number(head, 2)) == end.Chain && number(head, 1) > end.Seq, nil
}

// next returns the record at offset and advances past it. The record is valid until the next call. ok is false if there
// is no record with a valid checksum.
func (s *scanner) next() (h header, record []byte, ok bool, err error) {
	head, err := s.peek(headerBytes)
	if err != nil || len(head) < headerBytes {
		return header{}, nil, false, err
	}
	h, ok = openHeader(head)
	if !ok {
		return header{}, nil, false, nil
	}

	length := headerBytes + h.bytes
	if record, err = s.peek(length); err != nil || len(record) < length {
		return header{}, nil, false, err
	}

	if checksum(record) != binary.LittleEndian.Uint32(record[crcOffset:]) {
		return header{}, nil, false, nil
	}
	if record[0] != formatVersion { // all versions must keep version, length, sequence, chain and checksum in place
		return header{}, nil, false, &storage.FormatError{What: "raft log", Found: int(record[0]), Known: formatVersion}
	}

	s.offset += int64(length)
	return h, record, true, nil
}

// peek returns the next n bytes, or fewer at the end of the file.
func (s *scanner) peek(n int) ([]byte, error) {
	if from := int(s.offset - s.at); from >= 0 && from+n <= len(s.buffer) {
		return s.buffer[from : from+n], nil
	}
	if want := max(n, s.chunk); cap(s.buffer) < want {
		s.buffer = make([]byte, want)
	}

	s.buffer = s.buffer[:cap(s.buffer)]
	read, err := s.file.ReadAt(s.buffer, s.offset)
	if err != nil && !errors.Is(err, io.EOF) {
		s.buffer = s.buffer[:0]
		return nil, err
	}

	s.at = s.offset
	s.buffer = s.buffer[:read]
	return s.buffer[:min(n, read)], nil
}
