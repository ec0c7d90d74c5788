package pebble

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/datafiles"
	"github.com/raftmark/raftmark/storage/internal/watermark"
)

// saveUnlistedTables prevents Pebble from deleting tables after manifest corruption. Pebble reads its manifest up to
// the first invalid record, and deletes all tables that it has not seen by then. If the manifest is missing or has an
// invalid record, those tables are moved to a numbered subdirectory of DIR/salvage, with a copy of the manifest. It is
// used for stores such as the state machine's, which lack the raft log's check for lost data. Blob files are saved in
// the same way.
func saveUnlistedTables(dir string, opts *pebble.Options) error {
	fsys := opts.FS
	found, err := pebble.Peek(dir, fsys)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}

	var listed map[string]bool
	if found.Exists {
		if valid, err := validManifest(fsys, found.ManifestFilename); valid || err != nil {
			return err
		}
		if listed, err = listedTables(dir, opts); err != nil {
			return err
		}
	}

	names, err := fsys.List(dir)
	names = slices.DeleteFunc(names, func(name string) bool {
		return listed[name] || (!strings.HasSuffix(name, ".sst") && !strings.HasSuffix(name, ".blob"))
	})
	if err != nil || len(names) == 0 {
		return err
	}

	set, err := newSalvageSet(fsys, fsys.PathJoin(dir, watermark.SalvageName))
	if err == nil && found.Exists {
		err = vfs.Copy(fsys, found.ManifestFilename, fsys.PathJoin(set, fsys.PathBase(found.ManifestFilename)))
	}

	for _, name := range names {
		if err == nil {
			err = fsys.Rename(fsys.PathJoin(dir, name), fsys.PathJoin(set, name))
		}
	}
	if err != nil {
		return fmt.Errorf("save the tables that the manifest of %s does not list: %w", dir, err)
	}
	return errors.Join(SyncDir(fsys, set), SyncDir(fsys, dir))
}

// warnOfSalvage logs a warning for each directory of saved tables.
func warnOfSalvage(dir string, opts *pebble.Options) error {
	root := opts.FS.PathJoin(dir, watermark.SalvageName)
	names, err := opts.FS.List(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("list saved tables: %w", err)
	}
	slices.Sort(names)
	for _, name := range names {
		if n, _ := strconv.Atoi(name); n > 0 {
			opts.Logger.Errorf("tables that a missing, torn or corrupt manifest did not list are saved in %s; delete them "+
				"after the node has recovered", opts.FS.PathJoin(root, name))
		}
	}
	return nil
}

// validManifest reports whether all records of a manifest can be read. A missing file is left for Pebble to report.
func validManifest(fsys vfs.FS, name string) (valid bool, err error) {
	file, err := fsys.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	} else if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()

	for records := record.NewReader(file, 0); ; {
		r, err := records.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, r)
		}
		switch {
		case errors.Is(err, io.EOF):
			return true, nil
		case record.IsInvalidRecord(err):
			return false, nil
		case err != nil:
			return false, err
		}
	}
}

// listedTables returns the names of the tables and blob files that the manifest lists.
func listedTables(dir string, opts *pebble.Options) (map[string]bool, error) {
	opts = opts.Clone()
	opts.ReadOnly = true
	db, err := openPebble(dir, opts)
	if err != nil {
		return nil, err
	}
	names, err := datafiles.Tables(db)
	for blob := range db.DebugCurrentVersion().BlobFiles.All() { // safe, because a read-only store has one version
		names[blob.Physical.FileNum.String()+".blob"] = true
	}
	return names, errors.Join(err, db.Close())
}

// newSalvageSet creates the next numbered directory in root, and removes the oldest ones beyond the maximum.
func newSalvageSet(fsys vfs.FS, root string) (string, error) {
	names, err := fsys.List(root)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}

	next := 1
	for _, name := range names {
		n, _ := strconv.Atoi(name) // 0 for other files
		next = max(next, n+1)
	}

	for _, name := range names {
		if n, _ := strconv.Atoi(name); n > 0 && n <= next-watermark.SalvagesMax {
			if err := fsys.RemoveAll(fsys.PathJoin(root, name)); err != nil {
				return "", err
			}
		}
	}

	set := fsys.PathJoin(root, strconv.Itoa(next))
	return set, MakeDir(fsys, set)
}
