package baseline

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"sync"
)

// A frame's header holds the length of its body (4 bytes) and the sequence number of its last command (8 bytes), both
// little-endian. The body is a list of length-prefixed commands. An acknowledgement is a sequence number.
const (
	headerBytes = 4 + 8
	ackBytes    = 8
	frameMax    = 1 << 30
)

// frame is one batch of commands, including its header. Its memory is reused.
type frame struct {
	bytes []byte
	upto  uint64 // sequence number of the last command
}

// frames is a pool of reusable frames.
type frames struct{ sync.Pool }

// empty returns an empty frame with space reserved for the header.
func (p *frames) empty() *frame {
	f, _ := p.Get().(*frame)
	if f == nil {
		f = &frame{bytes: make([]byte, 0, 4<<10)}
	}
	f.bytes = f.bytes[:headerBytes]
	return f
}

func (f *frame) isEmpty() bool { return len(f.bytes) == headerBytes }

func (f *frame) add(data []byte, n uint64) {
	f.bytes = binary.LittleEndian.AppendUint32(f.bytes, uint32(len(data)))
	f.bytes = append(f.bytes, data...)
	f.upto = n
}

// seal fills in the header.
func (f *frame) seal() {
	binary.LittleEndian.PutUint32(f.bytes, uint32(len(f.bytes)-headerBytes))
	binary.LittleEndian.PutUint64(f.bytes[4:], f.upto)
}

// read replaces the contents of f with the next frame from r.
func (f *frame) read(r io.Reader) error {
	if _, err := io.ReadFull(r, f.bytes[:headerBytes]); err != nil {
		return err
	}
	n := int(binary.LittleEndian.Uint32(f.bytes))
	if n > frameMax {
		return fmt.Errorf("floor: a frame of %d bytes exceeds the limit of %d", n, frameMax)
	}
	f.upto = binary.LittleEndian.Uint64(f.bytes[4:])
	f.bytes = slices.Grow(f.bytes[:headerBytes], n)[:headerBytes+n]
	_, err := io.ReadFull(r, f.bytes[headerBytes:])
	return err
}

func readAck(r io.Reader) (uint64, error) {
	var ack [ackBytes]byte
	_, err := io.ReadFull(r, ack[:])
	return binary.LittleEndian.Uint64(ack[:]), err
}
