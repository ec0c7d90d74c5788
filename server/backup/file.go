package backup

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"slices"
	"time"

	"github.com/raftmark/raftmark/raft"
	"github.com/raftmark/raftmark/storage"
)

const (
	magic   = "rmbackup"
	version = 1
	// frameBytes is the size of written frames, and frameBytesMax the maximum that a Reader accepts.
	frameBytes    = 256 << 10
	frameBytesMax = 1 << 20
	// positionMax bounds a header's index and term, so that a restored log cannot overflow them.
	positionMax = math.MaxInt64
)

// Errors of a Reader; match them with errors.Is. A backup in a newer format causes a *storage.FormatError instead.
var (
	ErrNotBackup = errors.New("not a raftmark backup")
	ErrTruncated = errors.New("backup is truncated")
	ErrCorrupt   = errors.New("backup is corrupt")
)

// Header describes the state in a backup.
type Header struct {
	// Cluster, ClusterID and Node identify the source. ClusterID is 0 if the cluster had no ID.
	Cluster   string      `json:"cluster"`
	ClusterID uint64      `json:"cluster_id"`
	Node      raft.NodeID `json:"node"`
	// Index and Term identify the last entry that was applied to the state.
	Index raft.Index `json:"index"`
	Term  raft.Term  `json:"term"`
	// Machine is the kind of the state machine. Only a state machine of this kind can read the state.
	Machine string    `json:"machine"`
	Taken   time.Time `json:"taken"`
}

func checksum(sum uint32, p []byte) uint32 {
	return crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), p)
}

// Write writes a backup of the state that the function stream produces; stream is typically raft.View.Stream. Write
// buffers one frame. After an error the output lacks its last frame, so no Reader accepts it.
func Write(out io.Writer, h Header, stream func(write func([]byte) error) error) error {
	header, err := json.Marshal(h)
	if err != nil {
		return err
	}

	start := append([]byte(magic), version)
	if _, err := out.Write(start); err != nil {
		return err
	}

	w := writer{out: out, sum: checksum(0, start), frame: make([]byte, lengthBytes, lengthBytes+frameBytes+sumBytes)}
	w.frame = append(w.frame, header...)
	if err := w.flush(); err != nil {
		return err
	}
	if err := stream(w.write); err != nil {
		return err
	}

	if len(w.frame) > lengthBytes {
		if err := w.flush(); err != nil {
			return err
		}
	}
	return w.flush() // the empty frame
}

const lengthBytes, sumBytes = 4, 4

type writer struct {
	out   io.Writer
	sum   uint32
	frame []byte // the length prefix, followed by the buffered data
	err   error  // sticky, in case a custom View.Stream ignores write errors
}

func (w *writer) write(p []byte) error {
	for len(p) > 0 && w.err == nil {
		n := min(len(p), lengthBytes+frameBytes-len(w.frame))
		w.frame = append(w.frame, p[:n]...)
		p = p[n:]
		if len(w.frame) == lengthBytes+frameBytes {
			w.err = w.flush()
		}
	}
	return w.err
}

func (w *writer) flush() error {
	if w.err != nil {
		return w.err
	}
	binary.LittleEndian.PutUint32(w.frame, uint32(len(w.frame)-lengthBytes))
	w.sum = checksum(w.sum, w.frame)
	_, err := w.out.Write(binary.LittleEndian.AppendUint32(w.frame, w.sum))
	w.frame = w.frame[:lengthBytes]
	return err
}

// Reader reads the state in a backup. It returns io.EOF only if the whole file is intact. Errors are sticky.
type Reader struct {
	Header Header

	in     io.Reader
	offset int64
	sum    uint32
	buf    []byte
	unread []byte
	err    error
}

// NewReader reads and verifies the header.
func NewReader(in io.Reader) (*Reader, error) {
	r := &Reader{in: in}
	start, err := r.take(len(magic) + 1)
	if n := min(len(start), len(magic)); !bytes.Equal(start[:n], []byte(magic)[:n]) {
		return nil, fmt.Errorf("%w: it begins with %q, want %q", ErrNotBackup, start[:n], magic)
	}
	if err != nil {
		return nil, err
	}
	if found := int(start[len(magic)]); found > version {
		return nil, &storage.FormatError{What: "backup", Found: found, Known: version}
	}

	r.sum = checksum(0, start)
	header, err := r.frame()
	if err != nil {
		return nil, err
	}

	h := &r.Header
	if err := json.Unmarshal(header, h); err != nil {
		return nil, fmt.Errorf("%w: header: %w", ErrCorrupt, err)
	}

	if h.Index == 0 || h.Index > positionMax || h.Term == 0 || h.Term > positionMax {
		return nil, fmt.Errorf("%w: header: index %d and term %d, want 1 to %d", ErrCorrupt, h.Index, h.Term,
			int64(positionMax))
	}
	return r, nil
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	if len(r.unread) == 0 && r.err == nil {
		if r.unread, r.err = r.frame(); r.err == nil && len(r.unread) == 0 {
			r.err = r.end()
		}
	}
	if r.err != nil {
		return 0, r.err
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// frame returns the verified data of the next frame, valid until the next call.
func (r *Reader) frame() ([]byte, error) {
	at := r.offset
	head, err := r.take(lengthBytes)
	if err != nil {
		return nil, err
	}

	length := binary.LittleEndian.Uint32(head)
	if length > frameBytesMax {
		return nil, fmt.Errorf("%w: the frame at byte %d has %d bytes, want at most %d", ErrCorrupt, at, length,
			frameBytesMax)
	}

	r.sum = checksum(r.sum, head)
	rest, err := r.take(int(length) + sumBytes)
	if err != nil {
		return nil, err
	}
	r.sum = checksum(r.sum, rest[:length])
	if r.sum != binary.LittleEndian.Uint32(rest[length:]) {
		return nil, fmt.Errorf("%w: checksum mismatch in the frame at byte %d", ErrCorrupt, at)
	}
	return rest[:length], nil
}

// take reads n bytes. On error, it returns the bytes read so far.
func (r *Reader) take(n int) ([]byte, error) {
	r.buf = slices.Grow(r.buf[:0], n)[:n]
	got, err := io.ReadFull(r.in, r.buf)
	r.offset += int64(got)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = fmt.Errorf("%w: it ends after %d bytes", ErrTruncated, r.offset)
	}
	return r.buf[:got], err
}

// end returns io.EOF if nothing follows the last frame.
func (r *Reader) end() error {
	if _, err := io.ReadFull(r.in, make([]byte, 1)); err != nil {
		return err
	}
	return fmt.Errorf("%w: data follows its end at byte %d", ErrCorrupt, r.offset)
}
