package wire

import (
	"fmt"
	"net"
	"slices"
	"sync/atomic"

	"github.com/klauspost/compress/s2"
)

const (
	// ExpansionMax is the maximum ratio of a decompressed payload to the compressed one. S2 alone can expand a few bytes
	// to megabytes, which would let a peer fill the receiver's memory at no cost. A sender pads a payload to this ratio.
	ExpansionMax = 32

	// blockBytes is the decompressed size of each S2 block but the last. It bounds a compressor's buffers, and the time in
	// S2's assembly code, which the Go scheduler cannot preempt.
	blockBytes = 128 << 10
	// compressBytesMin is the minimum size of a payload to compress. S2 finds few repetitions in a smaller one.
	compressBytesMin = 512
	// A frame is sent compressed only if that saves at least 1/savingDivisor of its payload. The keys and headers of
	// small random values compress by less, and are not worth the CPU time.
	savingDivisor = 4
	// skipFactorMax bounds Compressor.skipFactor, so that about 1/64 of an incompressible stream is tried.
	skipFactorMax = 63
)

// Compressor compresses the frames of one [Encoder]. Frames are independent of each other. After frames that did not
// compress, it backs off exponentially, so that incompressible data costs little.
type Compressor struct {
	saved *atomic.Uint64

	// The backoff counts bytes instead of frames, so that small incompressible frames cannot hide a large frame.
	skipBytes  int // payload bytes to pass on before the next attempt
	skipFactor int // multiple of its size to skip if the next attempt fails

	plain, block, frame []byte // reused buffers
}

// NewCompressor returns a compressor that adds the number of bytes that it saves to the counter.
func NewCompressor(saved *atomic.Uint64) *Compressor { return &Compressor{saved: saved} }

// skips reports whether to send a payload of this size without an attempt to compress it. A nil Compressor skips all.
func (c *Compressor) skips(size int) bool {
	if c == nil || size < compressBytesMin {
		return true
	}
	c.skipBytes -= size
	return c.skipBytes >= 0
}

// compress consumes a payload of the given size, and returns it as a KindCompressed frame that is valid until the next
// call. It returns nil if the saving is too small.
func (c *Compressor) compress(payload net.Buffers, size int) []byte {
	frame := append(c.frame[:0], make([]byte, HeaderBytes)...)
	frame = appendUvarint(frame, uint64(size))
	for left := size; left > 0; left -= blockBytes {
		n := min(left, blockBytes)
		c.plain = slices.Grow(c.plain[:0], n)[:n]
		_, _ = payload.Read(c.plain) // fills the slice; the only error is io.EOF
		c.block = s2.Encode(c.block, c.plain)
		frame = append(appendUvarint(frame, uint64(len(c.block))), c.block...)
	}
	if padding := HeaderBytes + (size+ExpansionMax-1)/ExpansionMax - len(frame); padding > 0 {
		frame = append(frame, make([]byte, padding)...)
	}
	if cap(frame) <= encoderKeepBytesMax {
		c.frame = frame
	}

	saved := HeaderBytes + size - len(frame)
	if saved < size/savingDivisor {
		c.skipBytes = c.skipFactor * size
		c.skipFactor = min(2*c.skipFactor+1, skipFactorMax)
		return nil
	}

	c.skipBytes, c.skipFactor = 0, 0
	c.saved.Add(uint64(saved))
	putHeader(KindCompressed, frame, len(frame)-HeaderBytes, nil)
	return frame
}

// Decompress converts the payload of a KindCompressed frame to that of a KindMessages frame, in new memory. It refuses
// a size above bytesMax, or above ExpansionMax times the input, before it allocates.
func Decompress(payload []byte, bytesMax int) ([]byte, error) {
	u := uvarints{src: payload}
	size := u.next()
	if limit := min(uint64(bytesMax), ExpansionMax*uint64(len(payload))); u.failed || size > limit {
		return nil, fmt.Errorf("%w: compressed frame of %d bytes expands to %d, at most %d",
			ErrFormat, len(payload), size, limit)
	}

	plain := make([]byte, size)
	for part := range slices.Chunk(plain, blockBytes) {
		block := u.bytes(u.next(), len(payload))
		// s2.Decode would allocate whatever size the block declares.
		if n, err := s2.DecodedLen(block); err != nil || n != len(part) {
			return nil, fmt.Errorf("%w: compressed block declares %d bytes, want %d", ErrFormat, n, len(part))
		}
		if _, err := s2.Decode(part, block); err != nil {
			return nil, fmt.Errorf("%w: %w", ErrFormat, err)
		}
	}
	return plain, nil
}
