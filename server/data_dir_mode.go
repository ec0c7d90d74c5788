package server

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/raftmark/raftmark/server/backup"
	"github.com/raftmark/raftmark/storage"
)

// groupAndOthers are the permissions of all users but the owner.
const groupAndOthers fs.FileMode = 0o077

// makeDataPrivate closes the directories with stored values to other users. The node creates only private files, but an
// operator, an earlier release or Kubernetes' fsGroup may have left open ones. The data directory itself keeps its
// mode, because it may be a home directory or a shared volume.
//
// It runs after the node has accepted the directory, so that a refused one stays untouched.
func (n *Node) makeDataPrivate() {
	c := n.config
	for _, dir := range []string{
		storage.LogDir(c.DataDir),
		storage.MachineDir(c.DataDir),
		storage.OwnMachineDir(c.DataDir),
		storage.SnapshotDir(c.DataDir),
	} {
		if err := makePrivate(dir, os.Chmod); err != nil {
			c.Logger.Warn("cannot close existing data to other users: make the node's user its owner",
				"node", uint64(c.Node), "err", err)
		}
	}
}

// makePrivate removes the permissions of the group and of others from path, or from the target of a symbolic link. If
// chmod fails on a directory, as on a mount point that belongs to root, it does so for each entry instead.
func makePrivate(path string, chmod func(string, fs.FileMode) error) error {
	info, err := os.Stat(path)
	if err == nil && info.Mode()&groupAndOthers != 0 {
		err = chmod(path, info.Mode()&^groupAndOthers)
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) { // the storage engines are running, and delete files
		return nil
	}
	if info == nil || !info.IsDir() {
		return err
	}

	entries, err := os.ReadDir(path)
	for _, entry := range entries {
		// Other users may be able to write here, and their links must not direct the chmod elsewhere.
		if entry.Name() == backup.LostFound || entry.Type()&fs.ModeSymlink != 0 {
			continue
		}
		if failed := makePrivate(filepath.Join(path, entry.Name()), chmod); failed != nil {
			err = failed
		}
	}
	return err
}
