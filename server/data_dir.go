package server

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/storage"
	"github.com/raftmark/raftmark/storage/datafiles"
)

// dataDirPoll is the interval between checks of the data directory. Two consecutive checks must fail, so that an
// operator can rename the directory and put a symbolic link in its place.
const dataDirPoll = 300 * time.Millisecond

// dataDir detects that the paths of the node's data no longer lead to the files that it has open. Writes to those files
// still succeed, but a restart would not find them. A renamed directory therefore counts as lost, too: the node also
// creates new files by path.
//
// It does not watch the directory of a custom state machine, which may replace that directory itself.
type dataDir struct {
	paths   []*dataPath
	files   *datafiles.FS // checks the files of the log and the state machine
	stat    func(string) (fs.FileInfo, error)
	failure *storage.Failure
}

// dataPath is a file or directory that must exist while the node runs.
type dataPath struct {
	// path is relative if Config.DataDir is. It is intact if either form is, because the working directory may be renamed
	// or changed.
	path, absolute string
	// dir is the open directory, or nil for a file. It keeps the inode number from being reused, and stable
	// on FUSE and OverlayFS.
	dir *os.File
}

// dirsThatMayBeEmpty returns the directories that a cleanup job can remove without removing data.
func (c Config) dirsThatMayBeEmpty() []string {
	if c.Machine == MachinePebble {
		return []string{storage.SnapshotDir(c.DataDir)}
	}
	return []string{storage.SnapshotDir(c.DataDir), storage.MachineDir(c.DataDir)}
}

// openDataDir records the state of an opened data directory. It watches nothing if the log is in memory.
func openDataDir(c Config, files *datafiles.FS) (*dataDir, error) {
	d := &dataDir{files: files, stat: os.Stat, failure: storage.NewFailure("data directory", c.Logger)}
	if c.LogStorage == StorageMem {
		return d, nil
	}

	files.FillMarkers()
	all := []string{c.DataDir, storage.LogDir(c.DataDir), storage.MachineDir(c.DataDir)}
	for _, name := range []string{"IDENTITY", "INCARNATION", "PEERS", "CLUSTER", restoredName} {
		all = append(all, filepath.Join(c.DataDir, name))
	}

	for _, path := range all {
		info, err := os.Stat(path)
		if datafiles.IsMissing(err) || slices.Contains(c.dirsThatMayBeEmpty(), path) {
			continue // this configuration does not need it
		}

		watched := &dataPath{path: path}
		if err == nil {
			watched.absolute, err = filepath.Abs(path)
		}
		if err == nil && info.IsDir() {
			watched.dir, err = descriptors.Await(func() (*os.File, error) { return os.Open(path) })
		}
		if err != nil {
			d.close()
			return nil, fmt.Errorf("watch data directory: %w", err)
		}

		d.paths = append(d.paths, watched)
	}

	return d, nil
}

// Failure returns the storage.Failure that records the loss of the directory.
func (d *dataDir) Failure() *storage.Failure {
	if d == nil {
		return nil
	}
	return d.failure
}

func (d *dataDir) close() {
	for _, p := range d.paths {
		if p.dir != nil {
			_ = p.dir.Close() // opened read-only
		}
	}
}

// check returns an error if a path is lost. Errors that prove nothing, such as EMFILE or EACCES, are ignored.
func (d *dataDir) check() error {
	for _, p := range d.paths {
		if how := d.lost(p, p.path); how != "" && (p.absolute == p.path || d.lost(p, p.absolute) != "") {
			return how.At(p.absolute)
		}
	}
	return d.files.Check()
}

// lost describes what happened to p if it is no longer at path, and returns "" otherwise.
func (d *dataDir) lost(p *dataPath, path string) datafiles.Loss {
	switch found, err := d.stat(path); {
	case datafiles.IsMissing(err):
		return datafiles.Removed
	case err != nil:
	case p.dir != nil:
		if own, err := p.dir.Stat(); err == nil && !os.SameFile(own, found) {
			return datafiles.Replaced
		}
	case found.Size() == 0:
		return datafiles.Truncated
	}
	return ""
}

// watch checks the directory until done is closed, or returns the error of the second failed check in a row. It
// abandons a check that is hung when done is closed.
func (d *dataDir) watch(done <-chan struct{}, every time.Duration) error {
	answer := make(chan error, 1)
	timer := time.NewTimer(every)
	defer timer.Stop()

	for suspected := false; ; {
		select {
		case <-done:
			return nil
		case <-timer.C:
			go func() { answer <- d.check() }()
		case err := <-answer:
			if err != nil && suspected {
				return err
			}
			suspected = err != nil
			timer.Reset(every)
		}
	}
}

// repairWaitMax limits how long a hung disk can delay a shutdown in dataDir.repair.
const repairWaitMax = 10 * time.Second

// repair saves the entries of a write-ahead file that was lost just before a shutdown, as when logrotate restarts the
// node. The next start reports any other loss.
func (d *dataDir) repair() {
	done := make(chan struct{})
	go func() {
		defer close(done)
		if d.check() == nil {
			_ = d.check() // repairs what the first check found
		}
	}()
	select {
	case <-done:
	case <-time.After(repairWaitMax):
	}
}

// watchDataDir stops the node if its data directory is lost. It fails the components too, so that they write nothing
// into a replacement directory while they close. The event file stays usable, because it is never reopened.
func (n *Node) watchDataDir() {
	err := n.dataDir.watch(n.replica.Done(), dataDirPoll)
	if err == nil {
		return
	}
	for _, p := range n.diskParts() {
		if p.part != PartEvents {
			_ = p.failure.Set(err) // watchDisk stops the node
		}
	}
}
