package baseline

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/raftmark/raftmark/bench/host/datasync"
)

// disk uses a preallocated file as a ring buffer for frames. One sync covers all pending frames.
type disk struct {
	file  *os.File
	size  int
	at    int
	done  func(upto uint64, err error)
	ended chan struct{}

	spare frames

	mu     sync.Mutex
	more   sync.Cond
	frames []*frame
	closed bool
}

// openDisk creates the file and fills it with zeros. After each sync, a single goroutine calls done with the sequence
// number of the last durable command.
func openDisk(path string, size int, done func(uint64, error)) (*disk, error) {
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return nil, err
	}

	zeros := make([]byte, 1<<20)
	for at := 0; at < size && err == nil; at += len(zeros) {
		_, err = file.WriteAt(zeros[:min(len(zeros), size-at)], int64(at))
	}

	if err = errors.Join(err, file.Sync()); err != nil {
		return nil, errors.Join(fmt.Errorf("prepare %s: %w", path, err), file.Close())
	}

	d := &disk{file: file, size: size, done: done, ended: make(chan struct{})}
	d.more.L = &d.mu
	go d.run()
	return d, nil
}

// write queues a frame and takes ownership of it.
func (d *disk) write(f *frame) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.frames = append(d.frames, f)
	d.more.Signal()
}

func (d *disk) run() {
	defer close(d.ended)
	var frames []*frame
	for {
		d.mu.Lock()
		for len(d.frames) == 0 && !d.closed {
			d.more.Wait()
		}

		if d.closed {
			d.mu.Unlock()
			return
		}

		frames, d.frames = d.frames, frames[:0]
		d.mu.Unlock()

		upto := frames[len(frames)-1].upto
		d.done(upto, d.sync(frames))
		for _, f := range frames {
			d.spare.Put(f)
		}
		clear(frames)
	}
}

// sync appends frames to the file, wrapping around at its end, and makes them durable.
func (d *disk) sync(frames []*frame) error {
	for _, f := range frames {
		if len(f.bytes) > d.size {
			return fmt.Errorf("floor: a write of %d bytes exceeds the file size of %d", len(f.bytes), d.size)
		}
		if d.at+len(f.bytes) > d.size {
			d.at = 0
		}
		if _, err := d.file.WriteAt(f.bytes, int64(d.at)); err != nil {
			return err
		}
		d.at += len(f.bytes)
	}
	return datasync.File(d.file)
}

func (d *disk) close() error {
	d.mu.Lock()
	d.closed = true
	d.more.Signal()
	d.mu.Unlock()
	<-d.ended
	return errors.Join(d.file.Close(), os.Remove(d.file.Name()))
}
