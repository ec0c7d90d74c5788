package kv

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/raftmark/raftmark/raft"
)

// A stream is the serialized form of a state machine's whole state. The package comment describes its format.
const (
	streamMagic   = "raftmark"
	streamVersion = 1
	// streamPieceBytes is the minimum amount that is buffered before a write.
	streamPieceBytes = 64 << 10
	// nullCount is the record count that Null writes: a non-canonical, two-byte encoding of zero. No other state machine
	// writes it, so it identifies a Null stream, and Null state machines of earlier releases can still read it.
	nullCount = "\x80\x00"
)

// ErrStream is wrapped by every error about a malformed state stream.
var ErrStream = errors.New("malformed state stream")

var errNullState = fmt.Errorf("%w: it comes from a null state machine, which keeps no keys", ErrStream)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// streamWriter encodes a state.
type streamWriter struct {
	write func([]byte) error
	buf   []byte
	sum   uint32
	count uint64
}

func newStreamWriter(index raft.Index, write func([]byte) error) *streamWriter {
	w := &streamWriter{write: write}
	w.buf = append(append(w.buf, streamMagic...), streamVersion)
	w.buf = binary.LittleEndian.AppendUint64(w.buf, uint64(index))
	return w
}

// record adds a record. Records must be added in key order.
func (w *streamWriter) record(key, value []byte) error {
	w.buf = appendBytes(appendBytes(w.buf, key), value)
	w.count++
	if len(w.buf) < streamPieceBytes {
		return nil
	}
	return w.flush()
}

func (w *streamWriter) flush() error {
	w.sum = crc32.Update(w.sum, castagnoli, w.buf)
	err := w.write(w.buf)
	w.buf = w.buf[:0]
	return err
}

// finish writes the trailer.
func (w *streamWriter) finish() error { return w.end(binary.AppendUvarint(nil, w.count)) }

func (w *streamWriter) end(count []byte) error {
	w.buf = append(append(w.buf, 0), count...)
	sum := crc32.Update(w.sum, castagnoli, w.buf)
	w.buf = binary.LittleEndian.AppendUint32(w.buf, sum)
	return w.flush()
}

// streamReader decodes a state.
type streamReader struct {
	r     *bufio.Reader
	frame []byte // bytes read but not yet added to sum
	sum   uint32
	count uint64
	last  []byte // previous key
	// sessions collects the session records.
	sessions *sessionLoader
}

// readStream calls the function take for each record in r, in order, and returns the state's index and sessions. key
// and value are valid only during the call. After an error, the caller must discard the records. An error from the
// function is returned unchanged. If the error is errNullState, the returned index is still valid.
func readStream(r io.Reader, take func(key, value []byte) error) (raft.Index, *sessionTable, error) {
	s := &streamReader{r: bufio.NewReaderSize(r, streamPieceBytes)}
	index, err := s.header()
	if err != nil {
		return 0, nil, err
	}
	s.sessions = newSessionLoader(index)

	for {
		more, err := s.next(take)
		if err != nil {
			return 0, nil, err
		}
		if !more {
			break
		}
	}

	if err := s.end(); err != nil {
		return index, nil, err
	}

	sessions, err := s.sessions.finish()
	if err != nil {
		return 0, nil, fmt.Errorf("%w: %w", ErrStream, err)
	}
	return index, sessions, nil
}

// RestoredStream is a state stream that was saved at a lower index than the one at which it is restored. server.Restore
// passes one, because it starts the new cluster at a higher index than the source cluster had.
type RestoredStream interface {
	io.Reader
	// RestoredFromIndex returns the index at which the state was saved.
	RestoredFromIndex() raft.Index
}

// streamIndex returns the index that the stream header in r must contain for a restore at index. That is index itself,
// unless r is a RestoredStream.
func streamIndex(index raft.Index, r io.Reader) raft.Index {
	if source, ok := r.(RestoredStream); ok {
		return min(index, source.RestoredFromIndex())
	}
	return index
}

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{ErrStream}, args...)...)
}

// convertReadError converts a read error. An unexpected EOF means that the stream is malformed.
func convertReadError(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return malformed("cut short")
	}
	return fmt.Errorf("read state stream: %w", err)
}

// bytes reads n bytes, which are valid until the next call of settle. It grows the buffer as the data arrives, because
// n is untrusted.
func (s *streamReader) bytes(n int) ([]byte, error) {
	from := len(s.frame)
	for left := n; left > 0; {
		step := min(left, max(streamPieceBytes/2, len(s.frame)))
		s.frame = append(s.frame, make([]byte, step)...)
		if _, err := io.ReadFull(s.r, s.frame[len(s.frame)-step:]); err != nil {
			return nil, convertReadError(err)
		}
		left -= step
	}
	return s.frame[from:], nil
}

// settle adds the bytes read to the checksum, and resets the buffer.
func (s *streamReader) settle() {
	s.sum = crc32.Update(s.sum, castagnoli, s.frame)
	s.frame = s.frame[:0]
}

func (s *streamReader) uvarint(name string, maximum uint64) (uint64, error) {
	from := len(s.frame)
	for range binary.MaxVarintLen64 {
		b, err := s.r.ReadByte()
		if err != nil {
			return 0, convertReadError(err)
		}
		s.frame = append(s.frame, b)
		if b < 0x80 {
			break
		}
	}

	v, n := binary.Uvarint(s.frame[from:])
	if n <= 0 || v > maximum {
		return 0, malformed("%s of %d, at most %d", name, v, maximum)
	}
	return v, nil
}

func (s *streamReader) header() (raft.Index, error) {
	b, err := s.bytes(len(streamMagic) + 1 + 8)
	if err != nil {
		return 0, err
	}
	defer s.settle()
	if string(b[:len(streamMagic)]) != streamMagic {
		return 0, malformed("begins with %q, want %q", b[:len(streamMagic)], streamMagic)
	}
	b = b[len(streamMagic):]
	if b[0] != streamVersion {
		return 0, malformed("version %d, want %d", b[0], streamVersion)
	}
	return raft.Index(binary.LittleEndian.Uint64(b[1:])), nil
}

// next reads one record, or the end marker.
func (s *streamReader) next(take func(key, value []byte) error) (more bool, err error) {
	n, err := s.uvarint("key bytes", 1+KeyBytesMax)
	if err != nil || n == 0 {
		return false, err
	}
	if _, err := s.bytes(int(n)); err != nil {
		return false, err
	}

	key := len(s.frame) - int(n)
	size, err := s.uvarint("value bytes", ValueBytesMax)
	if err != nil {
		return false, err
	}
	if _, err := s.bytes(int(size)); err != nil {
		return false, err
	}

	value := len(s.frame) - int(size)
	if err := s.check(s.frame[key:key+int(n)], s.frame[value:]); err != nil {
		return false, err
	}
	if err := take(s.frame[key:key+int(n)], s.frame[value:]); err != nil {
		return false, err
	}

	s.settle()
	return true, nil
}

// check rejects a record that is out of order or invalid.
func (s *streamReader) check(key, value []byte) error {
	if s.count > 0 && bytes.Compare(key, s.last) <= 0 {
		return malformed("key %.40x after %.40x", key, s.last)
	}
	s.last = append(s.last[:0], key...)
	s.count++
	if key[0] == prefixData {
		return nil
	}
	if err := s.sessions.add(key, value); err != nil {
		return fmt.Errorf("%w: %w", ErrStream, err)
	}
	return nil
}

// end reads and verifies the trailer.
func (s *streamReader) end() error {
	count, err := s.uvarint("records", 1<<63)
	if err != nil {
		return err
	}
	if count != s.count {
		return malformed("%d records, want %d", s.count, count)
	}

	null := count == 0 && bytes.HasSuffix(s.frame, []byte(nullCount))
	s.settle()
	want := s.sum
	b, err := s.bytes(4)
	if err != nil {
		return err
	}

	if got := binary.LittleEndian.Uint32(b); got != want {
		return malformed("checksum %08x, want %08x", got, want)
	}

	switch _, err := s.r.ReadByte(); {
	case err == nil:
		return malformed("bytes after its end")
	case !errors.Is(err, io.EOF):
		return convertReadError(err)
	case null:
		return errNullState
	}
	return nil
}
