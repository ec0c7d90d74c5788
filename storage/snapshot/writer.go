package snapshot

import (
	"fmt"
	"hash/crc32"
	"io"
)

// writer writes a snapshot file of at most bytesMax bytes.
type writer struct {
	out      io.Writer
	bytesMax int64
	written  int64
	whole    uint32 // checksum of all bytes written so far
	block    []byte // the current block: its header, followed by the buffered data
	blocks   uint64
	data     uint64
}

// newWriter writes header and returns a writer for the rest.
func newWriter(out io.Writer, header []byte, bytesMax int64) (*writer, error) {
	w := &writer{out: out, bytesMax: bytesMax, block: make([]byte, blockHeaderBytes, blockBytes)}
	return w, w.put(header)
}

func (w *writer) put(p []byte) error {
	if w.written+int64(len(p))+trailerBytes > w.bytesMax {
		return fmt.Errorf("%w: more than %d bytes", ErrTooLarge, w.bytesMax)
	}
	n, err := w.out.Write(p)
	w.written += int64(n)
	w.whole = crc32.Update(w.whole, castagnoli, p)
	return err
}

// write adds p to the data.
func (w *writer) write(p []byte) error {
	w.data += uint64(len(p))
	for len(p) > 0 {
		n := min(len(p), blockBytes-len(w.block))
		w.block = append(w.block, p[:n]...)
		p = p[n:]
		if len(w.block) == blockBytes {
			if err := w.flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *writer) flush() error {
	putBlockHeader(w.block, w.blocks, len(w.block)-blockHeaderBytes)
	w.blocks++
	err := w.put(w.block)
	w.block = w.block[:blockHeaderBytes]
	return err
}

// finish writes the last block and the trailer, and returns the trailer.
func (w *writer) finish() (trailer []byte, err error) {
	if len(w.block) > blockHeaderBytes {
		if err := w.flush(); err != nil {
			return nil, err
		}
	}
	trailer = encodeTrailer(w.blocks, w.data, w.whole)
	n, err := w.out.Write(trailer)
	w.written += int64(n)
	return trailer, err
}
