package program

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"

	"github.com/raftmark/raftmark/internal/checksum"
)

// ErrChanged means that a program is no longer the one that the command began with.
var ErrChanged = errors.New("was replaced or deleted while raftmark was running")

func changedError(path string) error {
	return fmt.Errorf("the executable %s %w; repeat the command, or use a copy that does not change", path, ErrChanged)
}

// Watch detects programs that change between their starts. The zero value is ready, and is safe for concurrent use.
type Watch struct {
	mu   sync.Mutex
	seen map[string]fingerprint
}

type fingerprint struct {
	file os.FileInfo
	sum  string // empty if the file is not readable
}

// Check returns an error that wraps [ErrChanged] if the content of a program differs from that at its first check. name
// is a path, or a name on PATH. A program that has never existed passes. For this program, Check compares the file with
// the running image, which matters only to a start that [Pin] cannot reach, such as one in a shell script.
func (w *Watch) Check(name string) error {
	if own.is(name) {
		return own.unchanged(name)
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	first, known := w.seen[name]
	path, _ := exec.LookPath(name) // after an error, Stat fails too
	file, err := os.Stat(path)
	switch {
	case err != nil && known:
		return changedError(name)
	case err != nil:
		return nil
	case known && os.SameFile(first.file, file) && first.file.Size() == file.Size() &&
		first.file.ModTime().Equal(file.ModTime()):
		return nil
	}

	sum, err := checksum.File(path)
	if known && (err != nil || sum != first.sum) {
		return changedError(path)
	}
	if w.seen == nil {
		w.seen = map[string]fingerprint{}
	}

	w.seen[name] = fingerprint{file, sum}
	return nil
}
