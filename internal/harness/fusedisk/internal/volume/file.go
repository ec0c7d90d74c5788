//go:build linux

package volume

import (
	"bytes"
	"errors"
	"io"
	"os"
	"sync"
	"time"
)

// pageBytes is the unit in which earlier content is kept.
const pageBytes = 4 << 10

// runBytes is how much of it is read at once.
const runBytes = 1 << 20

// file is the data of a file that is open, or has data that is not durable. Its backing file has what was written; next
// to that it keeps what a power cut would bring back.
//
//	states[0] ◄── states[1] ◄── ... ◄── the backing file
//	durable       durable when the sync that began then ends
//
// Invariant: what differs between a state and the one after it, below the size of the first, is among its pages.
type file struct {
	inode   uint64
	backing *os.File
	fd      int // of backing: to ask for it costs a system call
	opens   int // guarded by the volume

	mu      sync.Mutex
	states  []state
	settled int  // states that are gone, as something later is durable
	emptied bool // truncated to nothing since it was last closed
}

// state is how a file was at an instant.
type state struct {
	since time.Time
	size  int64
	pages map[int64][]byte // content that has changed since, by its number; nil is zeros
}

func (f *file) size() (int64, error) {
	info, err := f.backing.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// begin adds a state: how the file is now.
func (f *file) begin() error {
	size, err := f.size()
	if err == nil {
		f.states = append(f.states, state{since: time.Now(), size: size, pages: map[int64][]byte{}})
	}
	return err
}

// keep keeps the content of a range that is about to change. It returns how many bytes that took.
func (f *file) keep(from, to int64) (kept int64, err error) {
	if len(f.states) == 0 {
		if err := f.begin(); err != nil {
			return 0, err
		}
	}
	last := &f.states[len(f.states)-1]
	if from >= last.size {
		return 0, nil // behind its end there was nothing
	}
	to = min(to, last.size)
	for page := from / pageBytes; page*pageBytes < to; page++ {
		end := page
		for ; end*pageBytes < to && (end-page)*pageBytes < runBytes; end++ {
			if _, ok := last.pages[end]; ok {
				break
			}
		}
		if end == page {
			continue
		}
		n, err := last.read(f.backing, page, end)
		if kept += n; err != nil {
			return kept, err
		}
		page = end - 1
	}
	return kept, nil
}

// read reads pages of a file into the state.
func (s *state) read(from io.ReaderAt, page, end int64) (kept int64, err error) {
	run := make([]byte, min(end*pageBytes, s.size)-page*pageBytes)
	if _, err := from.ReadAt(run, page*pageBytes); err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	for ; page < end; page++ {
		content := run[:min(pageBytes, len(run))]
		run = run[len(content):]
		if bytes.Equal(content, zeros[:len(content)]) {
			content = nil
		}
		s.pages[page] = content
		kept += int64(len(content))
	}
	return kept, nil
}

var zeros = [pageBytes]byte{} // never written

// seal returns what to settle once all that was written so far is durable.
func (f *file) seal() (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.sealed()
}

func (f *file) sealed() (int, error) {
	if len(f.states) == 0 {
		return f.settled, nil
	}
	err := f.begin()
	return f.settled + len(f.states) - 1, err
}

// settle forgets what was before a seal. It returns how many bytes that frees.
func (f *file) settle(seal int) (freed int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for f.settled < seal {
		freed += f.drop()
	}
	if len(f.states) == 1 && len(f.states[0].pages) == 0 {
		if size, err := f.size(); err == nil && size == f.states[0].size {
			f.drop() // nothing has changed since
		}
	}
	return freed
}

func (f *file) drop() (freed int64) {
	for _, content := range f.states[0].pages {
		freed += int64(len(content))
	}
	f.states = f.states[1:]
	f.settled++
	return freed
}

// changedBefore reports whether something has not been durable since before an instant.
func (f *file) changedBefore(t time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.states) > 0 && f.states[0].since.Before(t)
}

// clean reports whether all is durable.
func (f *file) clean() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.states) == 0
}

// restore brings back what is durable.
func (f *file) restore() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(f.states) > 0 {
		s := f.states[len(f.states)-1]
		f.states = f.states[:len(f.states)-1]
		if err := f.backing.Truncate(s.size); err != nil {
			return err
		}
		for page, content := range s.pages {
			if content == nil {
				content = zeros[:min(pageBytes, s.size-page*pageBytes)]
			}
			if _, err := f.backing.WriteAt(content, page*pageBytes); err != nil {
				return err
			}
		}
	}
	return nil
}
