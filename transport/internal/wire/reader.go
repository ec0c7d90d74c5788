package wire

import (
	"errors"
	"fmt"
	"io"

	"github.com/raftmark/raftmark/internal/invariant"
)

const (
	chunkBytesMin  = 4 << 10   // initial chunk size, enough for a handshake and heartbeats
	chunkBytesBusy = 64 << 10  // minimum chunk size once reads start filling the chunk
	chunkBytesMax  = 256 << 10 // maximum chunk size, unless large frames need more
	readBytesMin   = 2 << 10   // minimum free space for a read, unless the frame needs less
	claimBytesMax  = 48 << 10  // maximum allocated for bytes that a header claims but that may never arrive
	largeFades     = 16        // Reader.large decays by 1/largeFades per frame

	// A new chunk is sized to hold framesPerChunk large frames, unless they exceed largeBytesMax. This amortizes the space
	// wasted at the end of a chunk, and the copying of a partial frame.
	framesPerChunk = 4
	largeBytesMax  = 2 << 20
)

// Reader reads frames from a byte stream. It reads into large buffers (chunks) and returns frames as slices of them,
// which avoids an allocation and a copy per frame. A chunk is reused if no part of it was retained. A Reader is not
// safe for concurrent use.
//
//	chunk  [ retained | consumed | frames to be parsed | space for the next read ]
//	       0          floor      begin                 end                       len(chunk)
//
// Invariant: floor <= begin <= end <= len(chunk) whenever begin < end. Before a read into an empty chunk, begin and end
// are reset to floor.
type Reader struct {
	src             io.Reader
	payloadBytesMax int

	chunk             []byte
	floor, begin, end int
	nextChunkBytes    int
	filled            bool // whether the last read filled the chunk
	large             int  // decaying maximum of recent frame sizes, used to size the next chunk
}

// NewReader returns a reader of frames whose payload is at most payloadBytesMax.
func NewReader(src io.Reader, payloadBytesMax int) *Reader {
	return &Reader{src: src, payloadBytesMax: payloadBytesMax, nextChunkBytes: chunkBytesMin}
}

// SetPayloadBytesMax changes the payload limit for later frames.
func (r *Reader) SetPayloadBytesMax(n int) { r.payloadBytesMax = n }

// Source returns the underlying reader.
func (r *Reader) Source() io.Reader { return r.src }

// SetSource replaces the underlying reader.
func (r *Reader) SetSource(src io.Reader) { r.src = src }

// Next returns the next frame. It returns io.EOF if the source ends between frames, and io.ErrUnexpectedEOF if it ends
// within one. Format errors wrap ErrFormat or ErrVersion. All errors are fatal.
func (r *Reader) Next() (Frame, error) {
	if err := r.fill(HeaderBytes); err != nil {
		return Frame{}, err
	}

	h, err := parseHeader(r.chunk[r.begin:r.end], r.payloadBytesMax)
	if err != nil {
		return Frame{}, err
	}

	size := HeaderBytes + h.length
	if err := r.fill(size); err != nil {
		if errors.Is(err, io.EOF) {
			err = io.ErrUnexpectedEOF
		}
		return Frame{}, err
	}

	frame := r.chunk[r.begin : r.begin+size : r.begin+size]
	if err := h.check(frame); err != nil {
		return Frame{}, err
	}

	r.begin += size
	r.large = max(size, r.large-r.large/largeFades)
	return Frame{Kind: h.kind, Payload: frame[HeaderBytes:]}, nil
}

// Retain prevents reuse of the memory of the frame that Next last returned, so that the caller can keep references.
func (r *Reader) Retain() { r.floor = r.begin }

// Buffered returns the number of bytes read from the source but not yet returned.
func (r *Reader) Buffered() int { return r.end - r.begin }

// fill reads until at least the given number of bytes is buffered.
func (r *Reader) fill(need int) error {
	for r.end-r.begin < need {
		r.makeRoom(need)
		n, err := r.src.Read(r.chunk[r.end:])
		r.end += n
		r.filled = r.end == len(r.chunk)
		if n > 0 || err == nil {
			continue
		}
		if err == io.EOF && r.begin < r.end {
			return io.ErrUnexpectedEOF
		}
		if err == io.EOF {
			return io.EOF
		}
		return fmt.Errorf("read frame: %w", err)
	}

	return nil
}

// makeRoom ensures that the chunk has free space for the next read. need is the total number of bytes to be buffered.
func (r *Reader) makeRoom(need int) {
	have := r.end - r.begin
	if have == 0 {
		invariant.Mangle(r.chunk[r.floor:r.end])
		r.begin = r.floor
		r.end = r.floor
	}

	room := len(r.chunk) - r.end
	busy := have == 0 && r.filled && len(r.chunk) < chunkBytesBusy
	if room >= need-have && (have > 0 || room >= readBytesMin) && !busy {
		return
	}

	// The length in the frame header is untrusted. For a frame larger than recent ones, use up the remaining space first,
	// and then allocate at most twice the bytes received plus claimBytesMax.
	size := max(r.nextChunkBytes, r.large+r.large/4, min(need, 2*have+claimBytesMax))
	if r.large <= largeBytesMax {
		size = max(size, framesPerChunk*r.large)
	}
	if size < need && room >= readBytesMin {
		return
	}

	r.nextChunkBytes = min(2*r.nextChunkBytes, chunkBytesMax)
	chunk := make([]byte, size)
	copy(chunk, r.chunk[r.begin:r.end])
	r.chunk = chunk
	r.floor = 0
	r.begin = 0
	r.end = have
	r.filled = false
}
