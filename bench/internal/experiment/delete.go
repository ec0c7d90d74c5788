package experiment

import (
	"os"
	"path/filepath"
)

// DeleteSoon deletes a directory within a run's data directory in the background, while the run is recorded. Freeing
// blocks mostly waits for the disk, so the next run begins only when that has finished. If the directory cannot be
// moved, it is deleted with the run's directory.
func (e *Experiment) DeleteSoon(dir string) {
	trash, err := os.MkdirTemp(e.DataDir(), "deleted-")
	if err != nil {
		return
	}

	_ = os.Rename(dir, filepath.Join(trash, "data"))
	e.deleting.Go(func() { _ = os.RemoveAll(trash) }) // the outcome names a data directory that is not empty
}
