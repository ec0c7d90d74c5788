package site

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/raftmark/raftmark/bench/result"
	"github.com/raftmark/raftmark/internal/outdir"
)

// entry is a directory of the site that has a digest: a result, an overview or a comparison.
type entry struct {
	name       string // slash-separated, and relative to the site
	dir        string
	digestName string // relative to dir
	digest
	stored file  // the digest's own file; zero if it is missing or corrupt
	stale  bool  // the pages and the digest must be written again
	err    error // why the result is unreadable
}

// loadEntry reads the digest of a directory, if it has one.
func loadEntry(site, name, digestName string) *entry {
	e := &entry{name: name, dir: filepath.Join(site, name), digestName: digestName}
	data, err := os.ReadFile(e.digestPath())
	if err == nil {
		e.digest, _, err = decodeDigest(data)
	}
	if err == nil {
		e.stored = e.fileOf(data)
	}
	e.stale = len(e.Files) == 0
	return e
}

// loadData reads the digest of a result or an overview, and compares it with the names and sizes of the files. It does
// not use their modification times, which git does not keep.
func loadData(site, name string) *entry {
	e := loadEntry(site, name, path.Join(result.ReportDir, digestFile))
	if !e.stale {
		found, err := e.list()
		e.stale = err != nil ||
			!slices.EqualFunc(found, e.Files, func(a, b file) bool { return a.Name == b.Name && a.Size == b.Size })
		if e.stale && slices.ContainsFunc(found, e.cameWithOriginal) {
			e.Copy = false
		}
	}
	return e
}

// cameWithOriginal reports whether a file suggests that the user has put the original in place of the published copy.
func (e *entry) cameWithOriginal(f file) bool {
	measured := isRaw(f.Name) || f.Name == result.CheckpointFile || strings.HasPrefix(f.Name, result.LogsDir+"/")
	return measured && !slices.ContainsFunc(e.Files, func(known file) bool { return known.Name == f.Name })
}

func (e *entry) digestPath() string { return filepath.Join(e.dir, e.digestName) }

func (e *entry) fileOf(data []byte) file {
	return file{Name: e.digestName, Size: int64(len(data)), Sum: fmt.Sprintf("%x", sha256.Sum256(data))}
}

// started returns the start of the measurement, or the zero time for an unreadable result.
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

// invalidate precedes each change to the directory, so that the next Publish completes an interrupted change.
func (e *entry) invalidate() error {
	e.stale = true
	e.digest = digest{Copy: e.Copy, Deleting: e.Deleting, Pruned: e.Pruned, Parts: e.Parts}
	if err := outdir.Check(e.dir, e.digestName); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(e.digestPath()), 0o755); err != nil {
		return err
	}
	return e.store(nil)
}

func (e *entry) store(p *preview) error {
	data, err := encodeDigest(&e.digest, p)
	if err != nil {
		return err
	}
	e.stored = e.fileOf(data)
	return writeFile(e.digestPath(), data)
}

// seal records the checksums of a result or an overview, and stores its digest. An unreadable result gets none, so that
// each Publish tries it again.
func (e *entry) seal(p *preview) error {
	found, err := e.list()
	if err != nil {
		return err
	}

	var names []string
	for _, f := range found {
		names = append(names, f.Name)
	}
	if e.Files, err = hashFiles(e.dir, names); err != nil {
		return err
	}

	e.stale = false
	if e.err != nil {
		e.Result = nil
		return nil
	}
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
