package wire

import (
	"net"

	"github.com/raftmark/raftmark/internal/invariant"
	"github.com/raftmark/raftmark/raft"
)

// encoderKeepBytesMax is the maximum size of the buffer that an encoder keeps between frames.
const encoderKeepBytesMax = 1 << 20

// Encoder builds KindMessages frames. It references large entry and snapshot data without copying, and copies
// everything else to a reused buffer. Call Reset before the first use. An Encoder is not safe for concurrent use.
type Encoder struct {
	// SharedBytesMin is the minimum size at which Span.Encoded or Chunk.Data is referenced instead of copied. For smaller
	// data, copying is cheaper than writing an additional slice. Zero means 512.
	SharedBytesMin int
	// Compressor, if not nil, turns each frame that compresses into a KindCompressed frame.
	Compressor *Compressor

	own    []byte   // frame header and all copied data
	cuts   []cut    // referenced slices and their insertion points
	frame  [][]byte // result of Frame, reused between frames
	shared int      // total size of the referenced slices
}

type cut struct {
	at     int // offset in Encoder.own at which to insert the slice
	shared []byte
}

const sharedBytesMinDefault = 512

// Reset discards the added messages and starts a new frame.
func (e *Encoder) Reset() {
	if cap(e.own) > encoderKeepBytesMax {
		e.own = nil
	}
	if cap(e.own) == 0 {
		e.own = make([]byte, 0, 4<<10)
	}
	e.own = e.own[:HeaderBytes]
	clear(e.cuts)
	e.cuts = e.cuts[:0]
	clear(e.frame)
	e.frame = e.frame[:0]
	e.shared = 0
}

// Add appends a message to the frame.
func (e *Encoder) Add(m *raft.Message) {
	invariant.Check(len(e.own) >= HeaderBytes, "Encoder.Add before Reset")
	threshold := e.SharedBytesMin
	if threshold == 0 {
		threshold = sharedBytesMinDefault
	}

	data := chunkData(m)
	if len(m.Span.Encoded) < threshold && len(data) < threshold {
		e.own = AppendMessage(e.own, m)
		return
	}

	flags := flagsOf(m)
	if len(m.Span.Encoded) < threshold {
		e.own = appendBeforeData(e.own, m, flags)
	} else {
		e.own = appendBeforeEntries(e.own, m, flags, len(m.Span.Encoded))
		e.share(m.Span.Encoded)
		e.own = appendAfterEntries(e.own, m, flags)
	}

	if len(data) < threshold {
		e.own = append(e.own, data...)
	} else {
		e.share(data)
	}
}

// share appends data to the frame by reference.
func (e *Encoder) share(data []byte) {
	e.cuts = append(e.cuts, cut{at: len(e.own), shared: data})
	e.shared += len(data)
}

// Bytes returns the length of the frame so far, before compression.
func (e *Encoder) Bytes() int { return len(e.own) + e.shared }

// Frame finishes the frame and returns it as slices to write in order. They are valid until the next Reset. The caller
// may modify the outer slice, as net.Buffers.WriteTo does.
func (e *Encoder) Frame() net.Buffers {
	size := e.Bytes() - HeaderBytes
	if !e.Compressor.skips(size) {
		payload := e.parts()
		payload[0] = payload[0][HeaderBytes:]
		if frame := e.Compressor.compress(payload, size); frame != nil {
			e.frame = append(e.frame[:0], frame)
			return e.frame
		}
	}

	frame := e.parts()
	putHeader(KindMessages, frame[0], size, frame[1:])
	return frame
}

// parts returns the slices of the uncompressed frame. The first one begins with the space for the header.
func (e *Encoder) parts() net.Buffers {
	e.frame = e.frame[:0]
	begin := 0
	for _, c := range e.cuts {
		if c.at > begin {
			e.frame = append(e.frame, e.own[begin:c.at])
		}
		e.frame = append(e.frame, c.shared)
		begin = c.at
	}
	if begin < len(e.own) {
		e.frame = append(e.frame, e.own[begin:])
	}
	return e.frame
}
