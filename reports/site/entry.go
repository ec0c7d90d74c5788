package site

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/raftmark/raftmark/internal/outdir"
)

// entry is a directory of the site that has a digest: a result, an overview or a comparison.
type entry struct {
	name       string // slash-separated, and relative to the site
	dir        string // in the site, and in the stage after checkOut
	digestName string // relative to dir
	digest
	stage  *stage
	stored file // the digest's own file; zero if it is missing or corrupt
	stale  bool // the pages and the digest must be written again
	added  bool // this Publish copied the data
}

// loadEntry reads the digest of a directory, if it has one.
func loadEntry(t *stage, name, digestName string) *entry {
	e := &entry{name: name, dir: t.pathOf(name), digestName: digestName, stage: t}
	data, err := os.ReadFile(e.digestPath())
	if err == nil {
		e.digest, _, err = decodeDigest(data, digestVersion)
	}
	if err == nil {
		e.stored = e.fileOf(data)
	}
	e.stale = len(e.Files) == 0
	return e
}

// loadData reads the digest of a result or an overview, and compares it with the names and sizes of the files. It does
// not use their modification times, which git does not keep.
func loadData(t *stage, name string) *entry {
	e := loadEntry(t, name, dataDigest)
	if !e.stale {
		found, err := e.list()
		e.stale = err != nil ||
			!slices.EqualFunc(found, e.Files, func(a, b file) bool { return a.Name == b.Name && a.Size == b.Size })
	}
	return e
}

// unreadable returns the error for data that cannot be read or rendered.
func (e *entry) unreadable(cause error) error {
	if e.added {
		return fmt.Errorf("%w: %w", ErrSource, cause)
	}
	return fmt.Errorf("%w: %w: delete it from the site, and publish it again", ErrCorrupt, cause)
}

func (e *entry) digestPath() string { return filepath.Join(e.dir, e.digestName) }

func (e *entry) fileOf(data []byte) file {
	return file{Name: e.digestName, Size: int64(len(data)), Sum: fmt.Sprintf("%x", sha256.Sum256(data))}
}

// started returns the start of the measurement, or the zero time if it is not known yet.
func (e *entry) started() time.Time {
	if e.Result == nil {
		return time.Time{}
	}
	return e.Result.Started
}

// list returns the files of a result or an overview, except for the digest, without their checksums.
func (e *entry) list() (files []file, err error) {
	err = walkFiles(e.dir, func(name string, f fs.DirEntry) error {
		info, err := f.Info()
		if err == nil && name != e.digestName {
			files = append(files, file{Name: name, Size: info.Size()})
		}
		return err
	})
	return files, err
}

// hash returns the files of a result or an overview, except for the digest, with their checksums.
func (e *entry) hash() ([]file, error) {
	found, err := e.list()
	if err != nil {
		return nil, err
	}

	var names []string
	for _, f := range found {
		names = append(names, f.Name)
	}
	return hashFiles(e.dir, names)
}

func (e *entry) checkOut() error {
	dir, err := e.stage.checkOut(e.name)
	if err == nil {
		e.dir = dir
	}
	return err
}

// invalidate stages the directory, and discards what the digest says about its files. It precedes each change.
func (e *entry) invalidate() error {
	e.stale = true
	e.digest = digest{Pruned: e.Pruned, Parts: e.Parts}
	if err := e.checkOut(); err != nil {
		return err
	}
	return outdir.Check(e.dir, e.digestName)
}

func (e *entry) store(p *preview) error {
	data, err := encodeDigest(&e.digest, p)
	if err != nil {
		return err
	}
	e.stored = e.fileOf(data)
	return writeFile(e.digestPath(), data)
}

// seal records the checksums of a result or an overview, and stores its digest.
func (e *entry) seal(p *preview) (err error) {
	if e.Files, err = e.hash(); err != nil {
		return err
	}

	e.stale = false
	err = e.store(p)
	e.Words = ""
	return err
}

// inputsOf identifies the content of entries, which are nil if they are missing.
func inputsOf(entries ...*entry) string {
	sum := sha256.New()
	for _, e := range entries {
		if e != nil {
			sum.Write([]byte(e.stored.Sum))
		}
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// walkFiles calls visit for each file below dir that is not hidden, with its slash-separated path relative to dir.
func walkFiles(dir string, visit func(name string, f fs.DirEntry) error) error {
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() || hidden(name) {
			return err
		}
		if !f.Type().IsRegular() {
			return errors.New(filepath.Join(dir, name) + " is not a regular file")
		}
		return visit(name, f)
	})
}
