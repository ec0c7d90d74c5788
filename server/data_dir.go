package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/raftmark/raftmark/internal/descriptors"
	"github.com/raftmark/raftmark/storage"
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
	stat    func(string) (fs.FileInfo, error)
	failure *storage.Failure
}

// dataPath is a file or directory that must exist while the node runs.
type dataPath struct {
	// path is relative if Config.DataDir is. It is intact if either form is, because the working directory may be renamed
	// or changed.
	path, absolute string
	// dir is the open directory, or nil if only existence is checked. It keeps the inode number from being reused, and
	// stable on FUSE and OverlayFS.
	dir *os.File
	// sample is a file in dir, or "" if dir may be empty. It saves listing the directory at each check.
	sample string
}

// openDataDir records the state of an opened data directory. It watches nothing if the log is in memory.
func openDataDir(c Config) (*dataDir, error) {
	d := &dataDir{stat: os.Stat, failure: storage.NewFailure("data directory", c.Logger)}
	if c.LogStorage == StorageMem {
		return d, nil
	}
	type wanted struct {
		path         string
		open, filled bool
	}
	all := []wanted{{path: c.DataDir, open: true}}
	for _, dir := range []string{storage.LogDir(c.DataDir), storage.MachineDir(c.DataDir)} {
		all = append(all, wanted{path: dir, open: true, filled: true})
		// A busy Pebble refills an emptied directory with new files, but never rewrites its format marker.
		markers, _ := fs.Glob(os.DirFS(dir), "marker.format-version.*") // fails only for a bad pattern
		for _, name := range markers {
			all = append(all, wanted{path: filepath.Join(dir, name)})
		}
	}
	all = append(all, wanted{path: storage.SnapshotDir(c.DataDir)}, wanted{path: filepath.Join(c.DataDir, "IDENTITY")},
		wanted{path: filepath.Join(c.DataDir, storage.WatermarkName)})
	for _, p := range all {
		if _, err := os.Stat(p.path); isMissing(err) {
			continue // this configuration does not use it
		}
		absolute, err := filepath.Abs(p.path)
		watched := &dataPath{path: p.path, absolute: absolute}
		if err == nil && p.open {
			watched.dir, err = descriptors.Await(func() (*os.File, error) { return os.Open(p.path) })
		}
		if err != nil {
			d.close()
			return nil, fmt.Errorf("watch data directory: %w", err)
		}
		if p.filled {
			watched.sample, _ = anyFile(p.path) // after an error, only the directory itself is watched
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
			return fmt.Errorf("%s %s while the node was running, so a restart would not find its data", p.absolute, how)
		}
	}
	return nil
}

// lost describes what happened to p if it is no longer at path, and returns "" otherwise.
func (d *dataDir) lost(p *dataPath, path string) string {
	found, err := d.stat(path)
	if isMissing(err) {
		return "was removed, renamed or unmounted"
	}
	if err != nil || p.dir == nil {
		return ""
	}
	if own, err := p.dir.Stat(); err == nil && !os.SameFile(own, found) {
		return "was replaced or unmounted"
	}
	if p.sample == "" {
		return ""
	}
	if _, err := d.stat(filepath.Join(path, p.sample)); !isMissing(err) {
		return ""
	}
	switch name, err := anyFile(path); {
	case name != "":
		p.sample = name
	case err == nil:
		return "was emptied"
	}
	return ""
}

func isMissing(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.ESTALE)
}

// anyFile returns the name of a file in dir, or "" if there is none. It skips directories such as lost+found.
func anyFile(dir string) (string, error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if !e.IsDir() {
			return e.Name(), nil
		}
	}
	return "", err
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
