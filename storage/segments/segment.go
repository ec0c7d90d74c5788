package segments

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/raftmark/raftmark/storage/internal/logkind"
	"github.com/raftmark/raftmark/storage/pebble"
)

// spareEnd is the file name suffix of segments that compaction has emptied.
const spareEnd = logkind.SpareEnd

// segment is a file of the log.
type segment struct {
	number uint64
	path   string
	used   int64 // offset of the end of its records
}

func newSegment(fsys vfs.FS, dir string, number uint64) *segment {
	return &segment{number: number, path: fsys.PathJoin(dir, fmt.Sprintf("%012d%s", number, logkind.SegmentEnd))}
}

// sparePath returns the segment's path after compaction has emptied it.
func (s *segment) sparePath() string {
	return strings.TrimSuffix(s.path, logkind.SegmentEnd) + spareEnd
}

// writing is a segment that is open for writing.
type writing struct {
	*segment
	file vfs.File
}

// list returns the segments in dir, in order, and the paths of spare ones.
func list(fsys vfs.FS, dir string) (log []*segment, spare []string, err error) {
	names, err := fsys.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	} else if err != nil {
		return nil, nil, fmt.Errorf("list segments: %w", err)
	}

	for _, name := range names {
		if strings.HasSuffix(name, spareEnd) {
			spare = append(spare, fsys.PathJoin(dir, name))
		}
		text, ok := strings.CutSuffix(name, logkind.SegmentEnd)
		if !ok {
			continue
		}
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, nil, corrupt("%s is not a valid segment name", fsys.PathJoin(dir, name))
		}
		log = append(log, newSegment(fsys, dir, n))
	}

	slices.SortFunc(log, func(a, b *segment) int { return strings.Compare(a.path, b.path) })
	slices.Sort(spare)
	for i, s := range log {
		if want := log[0].number + uint64(i); s.number != want {
			return nil, nil, corrupt("%s is missing", newSegment(fsys, dir, want).path)
		}
	}
	return log, spare, nil
}

// renamed durably renames a file.
func renamed(fsys vfs.FS, from, to string) error {
	if err := fsys.Rename(from, to); err != nil {
		return fmt.Errorf("rename segment: %w", err)
	}
	return pebble.SyncDir(fsys, fsys.PathDir(to))
}

// removed durably removes a segment, so that a power loss cannot leave a gap in the segment numbers.
func removed(fsys vfs.FS, path string) error {
	if err := fsys.Remove(path); err != nil {
		return fmt.Errorf("remove segment: %w", err)
	}
	return pebble.SyncDir(fsys, fsys.PathDir(path))
}

// renew replaces the segment with a durable copy, padded to at least the given size, and returns the open copy. After a
// failed fsync in an earlier process, the page cache may hold data that is marked clean but never reached the disk. An
// empty segment needs no copy, unless its file is hard-linked in the salvage directory and so must not be overwritten.
func (s *segment) renew(fsys vfs.FS, bytes int64, saved bool) (vfs.File, error) {
	if s.used == 0 && !saved {
		return fsys.OpenReadWrite(s.path, vfs.WriteCategoryUnspecified)
	}

	old, err := fsys.Open(s.path)
	if err != nil {
		return nil, err
	}

	temporary := fsys.PathJoin(fsys.PathDir(s.path), logkind.SegmentCopy)
	file, err := fsys.Create(temporary, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, errors.Join(err, old.Close())
	}

	buffer := make([]byte, loadBytes)
	for at := int64(0); at < max(s.used, bytes) && err == nil; at += int64(len(buffer)) {
		n := max(0, min(s.used-at, int64(len(buffer))))
		if _, err = old.ReadAt(buffer[:n], at); err == nil || errors.Is(err, io.EOF) {
			clear(buffer[n:])
			_, err = file.WriteAt(buffer[:min(int64(len(buffer)), max(s.used, bytes)-at)], at)
		}
	}

	if err = errors.Join(err, old.Close()); err == nil {
		err = errors.Join(file.SyncData(), renamed(fsys, temporary, s.path))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}
