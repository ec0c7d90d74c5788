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

// pageBytes is the granularity of undo data.
const pageBytes = 4 << 10

// runBytes is the maximum amount of undo data that is read at once.
const runBytes = 1 << 20

// file is a file that is open or has unsynced data. The backing file has the current content, and the field states
// holds the undo records, oldest first. states[0] is the durable state, which a power loss restores. Each later state
// becomes durable when the sync that created it completes.
//
// Invariant: a state saves every page below its size that differs in the next state.
type file struct {
	inode   uint64
	backing *os.File
	fd      int // descriptor of backing, cached to save a system call
	opens   int // guarded by Volume.mu

	mu      sync.Mutex
	states  []state
	settled int  // number of states dropped because a later one is durable
	emptied bool // truncated to zero since the last close
}

// state is an undo record that restores a file to one point in time.
type state struct {
	since time.Time
	size  int64
	pages map[int64][]byte // original content of modified pages, by page number; nil means zeros
}

func (f *file) size() (int64, error) {
	info, err := f.backing.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// begin appends a state for the file's current content.
func (f *file) begin() error {
	size, err := f.size()
	if err == nil {
		f.states = append(f.states, state{since: time.Now(), size: size, pages: map[int64][]byte{}})
	}
	return err
}

// keep saves the content of a range that is about to change. It returns the number of bytes saved.
func (f *file) keep(from, to int64) (kept int64, err error) {
	if len(f.states) == 0 {
		if err := f.begin(); err != nil {
			return 0, err
		}
	}

	last := &f.states[len(f.states)-1]
	if from >= last.size {
		return 0, nil // there is no content to save past the end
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
		kept += n
		if err != nil {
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

// seal returns a marker for the writes so far. The caller passes it to settle once those writes are durable.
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

// settle discards the undo records before a marker returned by seal. It returns the number of bytes freed.
func (f *file) settle(seal int) (freed int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for f.settled < seal {
		freed += f.drop()
	}
	if len(f.states) == 1 && len(f.states[0].pages) == 0 {
		if size, err := f.size(); err == nil && size == f.states[0].size {
			f.drop() // the file has not changed since the last state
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

// changedBefore reports whether the file has unsynced changes that are older than t.
func (f *file) changedBefore(t time.Time) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.states) > 0 && f.states[0].since.Before(t)
}

// clean reports whether all data is durable.
func (f *file) clean() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.states) == 0
}

// restore reverts the file to its durable state.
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
