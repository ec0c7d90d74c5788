package study

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/atomicfile"
	"github.com/raftmark/raftmark/internal/outdir"
)

// ErrLocked means that another process is running measurements in the same directory. Lock wraps it.
var ErrLocked = errors.New("in use by another study")

// Lock creates the directory and locks it, without waiting. A caller must hold the lock while it measures, because each
// measurement deletes the working files of the previous one. If the directory has the user's own index.html, the error
// wraps [outdir.ErrForeign], so that this is known before the measurements.
func (f Folder) Lock() (unlock func(), err error) {
	unlock, err = outdir.Lock(f.Path, false)
	if errors.Is(err, outdir.ErrLocked) {
		return nil, fmt.Errorf("output directory %s is %w: wait for it, or choose another with --output", f.Path, ErrLocked)
	}
	if err != nil {
		return nil, err
	}

	err = outdir.Check(f.Path, "index.html")
	cells, _ := os.ReadDir(filepath.Join(f.Path, CellsDir)) // a new directory has none
	for _, cell := range cells {
		err = cmp.Or(err, atomicfile.Recover(filepath.Join(f.Path, CellsDir, cell.Name())))
	}
	if err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}
