package site

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/raftmark/raftmark/internal/outdir"
)

// stageDir is the working directory of Publish. It is inside the site, because a rename cannot leave a file system.
const stageDir = ".raftmark-stage"

// stage collects the changes to a site, so that they take effect together or not at all. Its unit is a file or a
// directory of the site. A staged unit begins as hard links, so its files must be replaced, and never written to.
type stage struct {
	site     string
	root     string // has the staged units, under the names that they have in the site
	replaced string // has the site's former units during commit
	units    []unit
}

type unit struct {
	name string   // slash-separated, and relative to the site
	was  snapshot // the site's unit when it was staged
}

// openStage cleans up after a Publish that was killed, and returns an empty stage. The caller holds the site's lock.
func openStage(site string) (*stage, error) {
	dir := filepath.Join(site, stageDir)
	t := &stage{site: site, root: filepath.Join(dir, "new"), replaced: filepath.Join(dir, "old")}
	if err := t.close(); err != nil {
		return nil, err
	}

	// A copy has its names until it is cleaned, so neither a web server nor git may take it.
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	err := errors.Join(
		os.WriteFile(filepath.Join(dir, ".gitignore"), []byte("*\n"), 0o600),
		os.Mkdir(t.root, 0o755),
		os.Mkdir(t.replaced, 0o755),
	)
	if err != nil {
		return nil, errors.Join(err, t.close())
	}
	return t, nil
}

// close puts back each unit that an incomplete commit took from the site, and deletes the stage.
func (t *stage) close() error {
	taken, err := os.ReadDir(t.replaced)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	for _, f := range taken {
		name, err := url.PathUnescape(f.Name())
		if err != nil || !filepath.IsLocal(name) || exists(filepath.Join(t.site, name)) {
			continue
		}
		if err := os.Rename(filepath.Join(t.replaced, f.Name()), filepath.Join(t.site, name)); err != nil {
			return err
		}
	}
	return os.RemoveAll(filepath.Join(t.site, stageDir))
}

func (t *stage) has(name string) bool {
	return slices.ContainsFunc(t.units, func(u unit) bool { return u.name == name })
}

// pathOf returns the path of the current version of a unit.
func (t *stage) pathOf(name string) string {
	if t.has(name) {
		return filepath.Join(t.root, name)
	}
	return filepath.Join(t.site, name)
}

// checkOut stages a unit, which need not exist, and returns the path at which to change it.
func (t *stage) checkOut(name string) (string, error) {
	from := filepath.Join(t.site, name)
	to := filepath.Join(t.root, name)
	if t.has(name) {
		return to, nil
	}

	was, err := snapshotOf(from)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(to), 0o755)
	}
	if err != nil {
		return "", err
	}

	for _, below := range slices.Sorted(maps.Keys(was)) { // a directory precedes its files
		if err := clone(from+below, to+below, was[below]); err != nil {
			return "", err
		}
	}
	t.units = append(t.units, unit{name, was})
	return to, nil
}

// clone recreates a directory without its files, or links a file.
func clone(from, to string, info fs.FileInfo) error {
	switch {
	case info.IsDir():
		return errors.Join(os.Mkdir(to, 0o700), keepMode(to, info))
	case info.Mode()&fs.ModeSymlink != 0:
		if target, err := os.Stat(from); err == nil && target.IsDir() { // a write through it would bypass the stage
			return fmt.Errorf("%s is a symbolic link to a directory, and %w: move it", from, outdir.ErrForeign)
		}
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	}

	if err := os.Link(from, to); err == nil || !info.Mode().IsRegular() {
		return err
	}
	return errors.Join(copyOf(from).create(to), keepMode(to, info)) // the file system may have no hard links
}

// keepMode calls chmod only if it must, because network and FAT mounts may refuse it.
func keepMode(path string, like fs.FileInfo) error {
	info, err := os.Stat(path)
	if err != nil || info.Mode() == like.Mode() {
		return err
	}
	return os.Chmod(path, like.Mode())
}

// commit puts the changed units into the site. After an error, close restores the site.
func (t *stage) commit() error {
	var changed []string
	for _, u := range t.units {
		now, errNow := snapshotOf(filepath.Join(t.site, u.name))
		staged, errStaged := snapshotOf(filepath.Join(t.root, u.name))
		switch err := errors.Join(errNow, errStaged); {
		case err != nil:
			return err
		case staged.equal(u.was):
		case !now.equal(u.was):
			return fmt.Errorf("another program changed %s during publish: run it again", filepath.Join(t.site, u.name))
		default:
			changed = append(changed, u.name)
		}
	}

	// The index and the checksums were staged first, and follow the pages that they refer to.
	slices.Reverse(changed)
	for i, name := range changed {
		if err := t.swap(name); err != nil {
			return errors.Join(err, t.withdraw(changed[:i]))
		}
	}

	if err := os.Rename(t.replaced, t.replaced+"-obsolete"); err != nil {
		return errors.Join(err, t.withdraw(changed))
	}
	return nil
}

// swap takes a unit from the site, and moves the staged one in. Either may be absent.
func (t *stage) swap(name string) error {
	path := filepath.Join(t.site, name)
	if exists(path) {
		if err := os.Rename(path, filepath.Join(t.replaced, url.PathEscape(name))); err != nil {
			return err
		}
	}

	staged := filepath.Join(t.root, name)
	if !exists(staged) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.Rename(staged, path)
}

// withdraw moves swapped units out of the site again, which makes room for their former versions.
func (t *stage) withdraw(names []string) (err error) {
	for _, name := range names {
		if path := filepath.Join(t.site, name); exists(path) {
			err = errors.Join(err, os.Rename(path, filepath.Join(t.root, name)))
		}
	}
	return err
}

// inSite returns a message with the paths of the site instead of the staged ones.
func (t *stage) inSite(message string) string {
	return strings.ReplaceAll(message, t.root, filepath.Clean(t.site))
}

// snapshot describes a unit. Its keys are what follows the unit's path in the path of each file and directory.
type snapshot map[string]fs.FileInfo

func snapshotOf(root string) (snapshot, error) {
	s := snapshot{}
	if !exists(root) {
		return s, nil
	}
	return s, filepath.WalkDir(root, func(path string, f fs.DirEntry, err error) error {
		if err == nil {
			s[strings.TrimPrefix(path, root)], err = f.Info()
		}
		return err
	})
}

func (s snapshot) equal(other snapshot) bool {
	return maps.EqualFunc(s, other, func(a, b fs.FileInfo) bool {
		return (a.IsDir() && b.IsDir()) || (os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime()))
	})
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
