package result

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"path/filepath"

	"github.com/raftmark/raftmark/internal/atomicfile"
)

// atomicFile is a result file that becomes visible only on commit. It computes the checksum of its contents.
type atomicFile struct {
	path string
	file *atomicfile.File
	sum  hash.Hash
}

func createAtomic(dir, name string) (*atomicFile, error) {
	path := filepath.Join(dir, name)
	file, err := atomicfile.Create(path, atomicfile.Options{Mode: 0o644, Sync: atomicfile.SyncFile})
	if err != nil {
		return nil, fmt.Errorf("write %s: %w", name, err)
	}
	return &atomicFile{path: path, file: file, sum: sha256.New()}, nil
}

// Write implements io.Writer.
func (f *atomicFile) Write(p []byte) (int, error) {
	n, err := f.file.Write(p)
	f.sum.Write(p[:n])
	return n, err
}

// commit syncs the file, renames it to its final name, and returns its SHA-256 in hexadecimal.
func (f *atomicFile) commit() (string, error) {
	if err := f.file.Commit(); err != nil {
		return "", fmt.Errorf("write %s: %w", f.path, err)
	}
	return hex.EncodeToString(f.sum.Sum(nil)), nil
}

func (f *atomicFile) abort() { f.file.Abort() }
