package kv

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage"
)

// A blob file is a list of blocks and a footer. The format belongs to Pebble, and its numbers are little-endian:
//
//	block    data | compression (1 B) | checksum of both (4 B)
//	footer   checksum of the rest (4 B) | index and versions (18 B) | the number in the file's name (8 B) | magic (8 B)
//
// Pebble's blob.FileReader neither checks nor returns that number, so this file repeats the layout of the footer.
// TestBlobFooterMatchesPebble fails if an upgrade changes it.
const (
	blobSuffix       = ".blob"
	blobMagic        = "\xf0\x9f\xaa\xb3\xf0\x9f\xa6\x80"
	blobFooterBytes  = 38
	blobNumberOffset = 22
	blobSumBytes     = 4
)

func isBlobFile(name string) bool { return strings.HasSuffix(name, blobSuffix) }

// mayEndBlobFile reports whether p can be the last write to a blob file.
func mayEndBlobFile(p []byte) bool {
	return len(p) < len(blobMagic) || bytes.HasSuffix(p, []byte(blobMagic))
}

// hasBlobChecksum reports whether sum is Pebble's checksum of data.
func hasBlobChecksum(data, sum []byte) bool {
	last := len(data) - 1 // Pebble takes the last byte separately
	summer := block.Checksummer{Type: block.ChecksumTypeCRC32c}
	return last >= 0 && summer.Checksum(data[:last], data[last]) == binary.LittleEndian.Uint32(sum)
}

// checkedBlobFS finds lost, corrupt and misplaced blob files before Pebble does. Pebble panics in a background job if
// it finds one of the first two. From a valid file under the wrong name, it returns the values of other keys.
type checkedBlobFS struct {
	vfs.FS
	readFailed func(error) // called before a read of a block returns an error
}

// Unwrap implements vfs.FS.
func (fsys checkedBlobFS) Unwrap() vfs.FS { return fsys.FS }

// Open implements vfs.FS. For a blob file, it omits Pebble's advice that reads are random, so that the kernel reads
// ahead where they are sequential. A stream reads each of many files in order, but Pebble reads ahead in only a few.
func (fsys checkedBlobFS) Open(path string, opts ...vfs.OpenOption) (vfs.File, error) {
	if !isBlobFile(path) {
		return fsys.FS.Open(path, opts...)
	}

	file, err := fsys.FS.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, corruptBlob(path, "it is missing")
	} else if err != nil {
		return nil, err
	}

	blob := &checkedBlob{File: file, path: path, readFailed: fsys.readFailed}
	if err := blob.readFooter(strings.TrimSuffix(fsys.PathBase(path), blobSuffix)); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return blob, nil
}

func corruptBlob(path, format string, args ...any) error {
	return fmt.Errorf("state machine's blob file %s: %w: %s", path, storage.ErrCorrupt, fmt.Sprintf(format, args...))
}

// checkedBlob is an open blob file with a valid footer.
type checkedBlob struct {
	vfs.File
	path         string
	footer       [blobFooterBytes]byte
	footerOffset int64
	readFailed   func(error)
}

func (b *checkedBlob) readFooter(wantNumber string) error {
	info, err := b.Stat()
	if err != nil {
		return err
	}
	b.footerOffset = info.Size() - blobFooterBytes
	if b.footerOffset < 0 {
		return corruptBlob(b.path, "it has only %d bytes", info.Size())
	}
	if _, err := b.File.ReadAt(b.footer[:], b.footerOffset); err != nil {
		return err
	}

	if !hasBlobChecksum(b.footer[blobSumBytes:], b.footer[:blobSumBytes]) {
		return corruptBlob(b.path, "its footer has a wrong checksum")
	}
	number := binary.LittleEndian.Uint64(b.footer[blobNumberOffset:])
	if want, _ := strconv.ParseUint(wantNumber, 10, 64); number != want {
		return corruptBlob(b.path, "it was written as number %d", number)
	}
	return nil
}

// ReadAt implements vfs.File. Pebble reads either the footer or one block.
func (b *checkedBlob) ReadAt(p []byte, offset int64) (int, error) {
	if offset == b.footerOffset {
		return copy(p, b.footer[:]), nil
	}

	n, err := b.File.ReadAt(p, offset)
	switch dataBytes := n - blobSumBytes; {
	case errors.Is(err, io.EOF):
		err = corruptBlob(b.path, "it ends in the block at offset %d", offset)
	case err == nil && (dataBytes < 0 || !hasBlobChecksum(p[:dataBytes], p[dataBytes:])):
		err = corruptBlob(b.path, "the block at offset %d has a wrong checksum", offset)
	}
	if err != nil {
		b.readFailed(err)
		return 0, err
	}
	return n, nil
}

// checkBlobFiles checks the size of each blob file of db, which must be read-only. fsys must wrap a checkedBlobFS,
// which checks the footer. Pebble checks only the tables when it opens.
func checkBlobFiles(db *pebble.DB, fsys vfs.FS, dir string) error {
	for listed := range db.DebugCurrentVersion().BlobFiles.All() {
		path := fsys.PathJoin(dir, listed.Physical.FileNum.String()+blobSuffix)
		file, err := fsys.Open(path)
		if err != nil {
			return err
		}

		info, err := file.Stat()
		if err := errors.Join(err, file.Close()); err != nil {
			return err
		}
		if uint64(info.Size()) != listed.Physical.Size {
			return corruptBlob(path, "it has %d bytes, but the manifest has %d", info.Size(), listed.Physical.Size)
		}
	}
	return nil
}
